import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { StackCli } from './stack-cli.js';
import type { TroupeProcess } from './troupe-process.js';

/** Writes a Compose file into a directory with the relative path `name`, and runs commands there. */
export function aProject(
  troupe: Pick<TroupeProcess, 'dataDirectory' | 'kubeconfig'>,
  name: string,
  file: object,
): { stack: StackCli; directory: string } {
  const directory = path.join(troupe.dataDirectory, 'projects', name);
  mkdirSync(directory, { recursive: true });
  writeFileSync(path.join(directory, 'compose.yaml'), JSON.stringify(file));
  return { stack: new StackCli(troupe.kubeconfig, directory), directory };
}
