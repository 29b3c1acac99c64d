/** A machine's data and configuration directories, each of which may be a mount point or a symbolic link. */
import { existsSync, lstatSync, readdirSync, readFileSync, realpathSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { mountPoints } from '../../node-agent/volumes/mounts.js';

/** A new ext4 file system has this directory, and fsck needs it. */
export const LOST_AND_FOUND = 'lost+found';

/** The administrator's directory of manifests, which may be filled before the first start. */
export const MANIFESTS_DIRECTORY = 'manifests';

/** Has the state of backups and restores that no backup contains. */
export const BACKUP_STATE_DIRECTORY = 'cluster-backup';
/** In that directory: the flags of the last restored backup, as a file for `--config`. */
export const RESTORED_CONFIG_FILE = 'up.yaml';
/** Has the key that encrypts the store's Secrets. */
export const STORE_KEY_FILE = 'store.key';
/** In a cluster's data directory: the local snapshots of its store. */
export const SNAPSHOTS_DIRECTORY = 'store-snapshots';
/** In the data directory of `troupe up`: the arguments of its last start. */
export const LAST_START_FILE = 'last-start.json';
/** In the agent's directory on a voting control-plane node: the path of the fleet file. */
export const FLEET_POINTER_FILE = 'fleet-file';
/** In the directory of a fleet's process: the store's route and the URLs of NATS, which override its flags. */
export const STORE_ROUTE_FILE = 'store-route.json';
export const BUS_URLS_FILE = 'bus-urls.json';

export const dashboardLoginsDirectory = 'dashboard-logins';

/** Lists a directory without `lost+found`. Returns nothing if it does not exist. */
export const entriesIn = (directory: string): readonly string[] =>
  existsSync(directory) ? readdirSync(directory).filter((name) => name !== LOST_AND_FOUND) : [];

const mountTable = (): string =>
  existsSync('/proc/self/mountinfo') ? readFileSync('/proc/self/mountinfo', 'utf8') : '';

export const isWithin = (inner: string, outer: string): boolean =>
  inner === outer || inner.startsWith(outer === '/' ? outer : `${outer}/`);

/** The real path of a directory, or of its nearest ancestor that exists. */
export const nearestReal = (directory: string): string =>
  existsSync(directory) ? realpathSync(directory) : nearestReal(path.dirname(directory));

/** The mount that a directory is on, or would be created on. */
export function mountOf(directory: string, table = mountTable()): { point: string; options: readonly string[] } {
  const real = nearestReal(directory);
  const mounts = table.split('\n').map((line) => ({ point: mountPoints(line)[0], options: line.split(' ')[5] ?? '' }));
  const around = mounts.filter(({ point }) => point !== undefined && isWithin(real, point));
  const { point = '/', options = '' } = around.toSorted((a, b) => a.point!.length - b.point!.length).at(-1) ?? {};
  return { point, options: options.split(',') };
}

/** Returns why a directory cannot be used as the data directory, or undefined if it can. */
export function dataDirectoryProblem(data: string, isControlPlane: boolean, table = mountTable()): string | undefined {
  const other = 'or choose another directory with --data';
  if (/[\s"'\\$%#]/.test(data))
    return `the data directory ${JSON.stringify(data)} has a space or one of "'\\$%# in its path: rename it, ${other}`;
  if (!existsSync(data) && isLink(data)) return `${data} is a dangling symbolic link: create its target, ${other}`;
  const real = nearestReal(data);
  if (!statSync(real).isDirectory()) return `${real} is not a directory: remove it, ${other}`;
  const entry = entriesIn(data).find((name) => name !== MANIFESTS_DIRECTORY);
  if (entry !== undefined) return `the data directory ${data} is not empty (it has ${entry}): empty it, ${other}`;
  const { point, options } = mountOf(data, table);
  const option = ['ro', 'noexec'].find((candidate) => options.includes(candidate));
  if (option !== undefined)
    return `${point} is mounted with ${option}, but Troupe writes to ${data} and runs executables from it: remount it, ${other}`;
  const closed = isControlPlane ? closedAncestor(existsSync(data) ? path.dirname(real) : real) : undefined;
  return closed && `the control plane's service users cannot access ${closed}: run \`chmod o+x ${closed}\`, ${other}`;
}

function closedAncestor(directory: string): string | undefined {
  if ((statSync(directory).mode & 0o001) === 0) return directory;
  return directory === '/' ? undefined : closedAncestor(path.dirname(directory));
}

function isLink(file: string): boolean {
  try {
    return lstatSync(file).isSymbolicLink();
  } catch {
    return false;
  }
}

export const isMountPoint = (directory: string): boolean => mountPoints(mountTable()).includes(directory);

/**
 * Deletes the entries of a directory, except `lost+found` and those in `keep`. Never descends into a mount, which may
 * be a pod's NFS volume. Continues after a failure, and returns one line for each entry that remains.
 */
export function emptyDirectory(directory: string, keep: readonly string[] = [], table = mountTable()): string[] {
  if (!existsSync(directory)) return [];
  const real = realpathSync(directory);
  const mounts = mountPoints(table).filter((point) => point !== real && isWithin(point, real));
  const remove = (file: string): string[] => {
    if (mounts.includes(file)) return [`${file} is still mounted: unmount it`];
    try {
      if (mounts.some((point) => isWithin(point, file)))
        return readdirSync(file).flatMap((name) => remove(path.join(file, name)));
      rmSync(file, { recursive: true, force: true });
      return [];
    } catch (error) {
      return [`failed to delete ${file}: ${(error as Error).message}`];
    }
  };
  return entriesIn(real).flatMap((name) => (keep.includes(name) ? [] : remove(path.join(real, name))));
}
