/** Writes the scenarios and manifests of public operators. JSON is also YAML. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../../../harness/source-rules.js';

export const DIRECTORY = path.join(root, 'build/operator-faults/scenarios');

/** Returns the file's path. */
export function writeJson(name: string, content: object): string {
  mkdirSync(DIRECTORY, { recursive: true });
  writeFileSync(path.join(DIRECTORY, name), JSON.stringify(content));
  return path.join(DIRECTORY, name);
}
