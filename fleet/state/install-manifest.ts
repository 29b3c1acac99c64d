/**
 * Records what `init` and `join` create on this machine, before they create it. `reset` removes exactly these things.
 */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { entriesIn, isMountPoint } from '../../server/process/machine-directories.js';

export interface InstallManifest {
  /** The distribution's packages. `reset` leaves them installed. */
  readonly packages: readonly string[];
  readonly users: readonly string[];
  /** Directories, which are removed with their contents. */
  readonly folders: readonly string[];
  /** Systemd unit files. */
  readonly units: readonly string[];
  /** The entries of `folders` that already existed. `reset` only empties them. */
  readonly existing?: readonly string[];
  /** The mount point that each data directory was on. */
  readonly mounts?: Readonly<Record<string, string>>;
  /** The paths of servers that a search of the PATH might not find again, by dependency. */
  readonly programs?: Readonly<Partial<Record<string, string>>>;
}

const emptyManifest: InstallManifest = { packages: [], users: [], folders: [], units: [] };

export const INSTALL_MANIFEST_FILE = 'made.json';

const fileIn = (directory: string): string => path.join(directory, INSTALL_MANIFEST_FILE);

export function readInstallManifest(directory: string): InstallManifest | undefined {
  return existsSync(fileIn(directory)) ? JSON.parse(readFileSync(fileIn(directory), 'utf8')) : undefined;
}

/**
 * Returns the data directory's recorded mount point if the directory is empty because that file system is not mounted.
 */
export function missingMount(made: InstallManifest | undefined, data: string): string | undefined {
  const point = made?.mounts?.[data];
  return point !== undefined && point !== '/' && entriesIn(data).length === 0 && !isMountPoint(point)
    ? point
    : undefined;
}

/** Merges with the existing manifest, so that whatever a failed attempt created stays listed. */
export function updateInstallManifest(directory: string, made: InstallManifest): void {
  const before = readInstallManifest(directory) ?? emptyManifest;
  const both = (name: Exclude<keyof InstallManifest, 'mounts' | 'programs'>) => [
    ...new Set([...(before[name] ?? []), ...(made[name] ?? [])]),
  ];
  const all: InstallManifest = {
    packages: both('packages'),
    users: both('users'),
    folders: both('folders'),
    units: both('units'),
    existing: both('existing'),
    mounts: { ...before.mounts, ...made.mounts },
    programs: made.programs ?? {},
  };
  ensureDirectory(directory, 0o755);
  writeFileAtomicSync(fileIn(directory), `${JSON.stringify(all, undefined, 2)}\n`, 0o600);
}
