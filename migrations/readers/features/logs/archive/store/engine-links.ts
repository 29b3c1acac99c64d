/** Earlier releases made links to Docker's log files at the kubelet's paths, instead of writing files there. */
import { rmSync } from 'node:fs';
import path from 'node:path';
import {
  containerLinksIn,
  namesIn,
  targetOf,
} from '../../../../../../features/logs/archive/store/collector-entries.js';

/** Removes the links whose container is gone, and the directories that become empty. */
export function removeDeadEngineLinks(root: string): void {
  for (const { link, file, pod } of containerLinksIn(root)) {
    const engineFile = targetOf(file);
    if (!engineFile?.endsWith('-json.log') || namesIn(path.dirname(engineFile)).length > 0) continue;
    rmSync(link, { force: true });
    rmSync(file, { force: true });
    for (const directory of [path.dirname(file), pod])
      if (namesIn(directory).length === 0) rmSync(directory, { recursive: true, force: true });
  }
}
