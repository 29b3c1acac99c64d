/** Records how `troupe up` was started, so that a backup can include its flags and the files that they name. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { LAST_START_FILE } from './machine-directories.js';

interface LastStart {
  readonly cwd: string;
  readonly args: readonly string[];
}

export function saveLastStart(dataDirectory: string, args: readonly string[]): void {
  const start: LastStart = { cwd: process.cwd(), args };
  writeFileAtomicSync(path.join(dataDirectory, LAST_START_FILE), `${JSON.stringify(start)}\n`, 0o600);
}

/** Undefined if an older version started the cluster. */
export function readLastStart(dataDirectory: string): LastStart | undefined {
  const file = path.join(dataDirectory, LAST_START_FILE);
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
}
