/** What `init` and `join` have made on this machine, written down before it is made: `reset` removes this and nothing else. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { makeFolder } from '../../runtime/process/make-folder.js';

export interface Made {
  /** Debian's, which stay. */
  readonly packages: readonly string[];
  readonly users: readonly string[];
  /** With all that is in them. */
  readonly folders: readonly string[];
  /** Files of systemd's units. */
  readonly units: readonly string[];
}

const nothing: Made = { packages: [], users: [], folders: [], units: [] };

const fileIn = (folder: string): string => path.join(folder, 'made.json');

export function readMade(folder: string): Made | undefined {
  return existsSync(fileIn(folder)) ? JSON.parse(readFileSync(fileIn(folder), 'utf8')) : undefined;
}

/** Repeatable: what a start that failed has made stays in the list. */
export function noteMade(folder: string, made: Made): void {
  const before = readMade(folder) ?? nothing;
  const both = (name: keyof Made) => [...new Set([...before[name], ...made[name]])];
  const all: Made = {
    packages: both('packages'),
    users: both('users'),
    folders: both('folders'),
    units: both('units'),
  };
  makeFolder(folder, 0o755);
  writeFileAtomicSync(fileIn(folder), `${JSON.stringify(all, undefined, 2)}\n`, 0o600);
}
