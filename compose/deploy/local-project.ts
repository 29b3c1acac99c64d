/** Tells a service's node which project its bind mounts are in, so that it notices when the project has moved. Pure. */
import { LOCAL_PROJECT, localProjectOf } from '../../schemas/stacks/pod-settings.js';
import type { Manifest } from '../convert/conversion.js';
import { nodeOf } from './other-projects.js';
import { templateOf } from './stamp-workloads.js';

/** Empty for another node, where the project never existed, and missing directories are created. */
export function localProjectRecordOf(
  workload: Manifest,
  directory: string,
  localNode: string | undefined,
): Record<string, string> {
  if (localNode === undefined || nodeOf(workload) !== localNode) return {};
  const annotations = { [LOCAL_PROJECT]: directory };
  const hostPaths = (templateOf(workload).spec?.volumes ?? []).flatMap(({ hostPath }) => hostPath?.path ?? []);
  return hostPaths.some((path) => localProjectOf({ metadata: { annotations } }, path)) ? annotations : {};
}
