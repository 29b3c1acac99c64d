/** Mounts and unmounts with mount(8) and umount(8), and reads the mount table from /proc. */
import { readFile, realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { runProgram } from '../../runtime/programs/run-program.js';

const UNMOUNT_MS = 10_000;

const unescapePath = (path: string) =>
  path.replace(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8)));

/** Returns the mount points in a mountinfo text in stacking order: the last is on top. */
export function mountPoints(mountinfo: string): string[] {
  return mountinfo.split('\n').flatMap((line) => {
    const point = line.split(' ')[4];
    return point ? [unescapePath(point)] : [];
  });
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
  const lines = (await readFile('/proc/self/mountinfo', 'utf8')).split('\n').filter(Boolean);
  const around = lines
    .map((line) => ({ line, point: mountPoints(line)[0] ?? '' }))
    .filter(({ point }) => isIn(real, point));
  const longest = Math.max(...around.map(({ point }) => point.length));
  const top = around.findLast(({ point }) => point.length === longest);
  return / shared:\d+ .*- /.test(top?.line ?? '');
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
