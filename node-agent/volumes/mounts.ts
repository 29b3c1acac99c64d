/** Mounts and unmounts with mount(8) and umount(8), and reads the mount table from /proc. */
import { readFile, realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { runProgram } from '../../runtime/programs/run-program.js';

const UNMOUNT_MS = 10_000;

const unescapePath = (path: string) =>
  path.replace(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8)));

export interface Mount {
  readonly device: string;
  /** The mounted directory or file, as a path in the device's file system. */
  readonly root: string;
  readonly point: string;
  readonly isShared: boolean;
}

/** Returns the mounts in a mountinfo text in stacking order: the last is on top. */
export function parseMounts(mountinfo: string): Mount[] {
  return mountinfo.split('\n').flatMap((line) => {
    const [device = '', root = '', point] = line.split(' ').slice(2);
    const isShared = / shared:\d+ .*- /.test(line);
    return point ? { device, root: unescapePath(root), point: unescapePath(point), isShared } : [];
  });
}

export const mountPoints = (mountinfo: string): string[] => parseMounts(mountinfo).map(({ point }) => point);

/** Returns the mount that holds a real path. */
export function findMountOf(path: string, mounts: readonly Mount[]): Mount | undefined {
  const around = mounts.filter(({ point }) => isIn(path, point));
  const longest = Math.max(...around.map(({ point }) => point.length));
  return around.findLast(({ point }) => point.length === longest);
}

/** Returns the mount points at or below a directory, innermost first, or none on a system without /proc. */
export async function mountsBelow(path: string): Promise<string[]> {
  const directory = await realpath(path).catch(() => path); // The kernel lists real paths.
  const text = await readFile('/proc/self/mountinfo', 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return '';
    throw error; // A caller that took this for "no mounts" would delete through them.
  });
  return mountPoints(text)
    .filter((point) => point === directory || point.startsWith(`${directory}/`))
    .sort((a, b) => b.length - a.length);
}

/** Whether mounts in a directory propagate to other mount namespaces, such as those of containers. */
export async function isShared(path: string): Promise<boolean> {
  const real = await realpath(path);
  return findMountOf(real, parseMounts(await readFile('/proc/self/mountinfo', 'utf8')))?.isShared ?? false;
}

const isIn = (path: string, directory: string) =>
  path === directory || path.startsWith(directory === '/' ? '/' : `${directory}/`);

/**
 * Whether the path is a mount point. Checks through the parent directory first, because accessing the mount itself can
 * hang if its server is unavailable.
 */
export async function isMounted(path: string): Promise<boolean> {
  const directory = await realpath(dirname(path)).catch(() => undefined);
  const location = directory && join(directory, basename(path));
  if (location && (await mountsBelow(directory)).includes(location)) return true;
  const real = await realpath(path).catch(() => undefined);
  return real !== undefined && (await mountsBelow(real)).includes(real);
}

/** The sticky bit is set, as with the kubelet and in `/tmp`. */
export async function mountTmpfs(
  path: string,
  sizeBytes: number | undefined,
  flags: readonly string[] = [],
): Promise<void> {
  const options = ['mode=1777', ...flags, ...(sizeBytes === undefined ? [] : [`size=${sizeBytes}`])];
  await runProgram('mount', ['-t', 'tmpfs', '-o', options.join(','), 'tmpfs', path]);
}

export async function mountHugePages(path: string, pageBytes: number): Promise<void> {
  await runProgram('mount', ['-t', 'hugetlbfs', '-o', `mode=0777,pagesize=${pageBytes}`, 'nodev', path]);
}

/** `source` is used literally (`/proc/…/fd/…`) and is not resolved again. */
export async function mountBind(source: string, path: string): Promise<void> {
  await runProgram('mount', ['--no-canonicalize', '--bind', source, path]);
}

/**
 * Mounts and unmounts below a bind mount no longer propagate from or to its source. It is shared, because Docker
 * refuses `HostToContainer` propagation for a private mount.
 */
export async function makeOwnPeerGroup(path: string): Promise<void> {
  await runProgram('mount', ['--make-private', path]);
  await runProgram('mount', ['--make-shared', path]);
}

/**
 * Falls back to a lazy unmount if the mount is busy or its server is unavailable. The kernel then releases it after its
 * last user.
 */
export async function unmount(path: string): Promise<void> {
  const limited = { deadlineMs: UNMOUNT_MS, killSignal: 'SIGKILL' } as const;
  await runProgram('umount', [path], limited).catch(() => runProgram('umount', ['--no-canonicalize', '--lazy', path]));
}

/**
 * Unmounts everything in a directory before its deletion. Throws if a mount remains, since deleting through it would
 * destroy data that belongs elsewhere.
 */
export async function unmountBelow(directory: string): Promise<void> {
  for (const mounted of await mountsBelow(directory)) await unmount(mounted);
  const left = await mountsBelow(directory);
  if (left.length) throw new Error(`cannot unmount ${left.join(', ')}`);
}
