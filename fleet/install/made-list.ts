/** What `init` and `join` have made on this machine, written down before it is made: `reset` removes this and nothing else. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { makeFolder } from '../../runtime/process/make-folder.js';
import { entriesIn, isMountPoint } from './machine-directories.js';

export interface Made {
  /** Debian's, which stay. */
  readonly packages: readonly string[];
  readonly users: readonly string[];
  /** With all that is in them. */
  readonly folders: readonly string[];
  /** Files of systemd's units. */
  readonly units: readonly string[];
  /** Those of `folders` that were there before: they are emptied and stay. */
  readonly existing?: readonly string[];
  /** The mount point that each data directory was on. */
  readonly mounts?: Readonly<Record<string, string>>;
}

const nothing: Made = { packages: [], users: [], folders: [], units: [] };

export const MADE_FILE = 'made.json';

const fileIn = (folder: string): string => path.join(folder, MADE_FILE);

export function readMade(folder: string): Made | undefined {
  return existsSync(fileIn(folder)) ? JSON.parse(readFileSync(fileIn(folder), 'utf8')) : undefined;
}

/** The mount point that has the data directory's content, if the directory is empty because that is not mounted. */
export function missingMount(made: Made | undefined, data: string): string | undefined {
  const point = made?.mounts?.[data];
  return point !== undefined && point !== '/' && entriesIn(data).length === 0 && !isMountPoint(point)
    ? point
    : undefined;
}

/** Repeatable: what a start that failed has made stays in the list. */
export function noteMade(folder: string, made: Made): void {
  const before = readMade(folder) ?? nothing;
  const both = (name: Exclude<keyof Made, 'mounts'>) => [...new Set([...(before[name] ?? []), ...(made[name] ?? [])])];
  const all: Made = {
    packages: both('packages'),
    users: both('users'),
    folders: both('folders'),
    units: both('units'),
    existing: both('existing'),
    mounts: { ...before.mounts, ...made.mounts },
  };
  makeFolder(folder, 0o755);
  writeFileAtomicSync(fileIn(folder), `${JSON.stringify(all, undefined, 2)}\n`, 0o600);
}
