/** Root filesystems with packages of a newer Debian, for programs that must not be installed on this machine. */
import { execFile, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, linkSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Progress } from '../../../server/process/progress.js';
import { withPackages } from '../../../tools/debian-package.js';

const run = promisify(execFile);

/** Shared by all checkouts, and safe to delete. Deleting it fetches the newest versions. */
const CACHE_DIRECTORY = '/var/cache/troupe-tests';

/** What packages use without declaring it. */
const ESSENTIAL =
  'base-files base-passwd bash coreutils dash debianutils diffutils dpkg findutils grep gzip hostname init-system-helpers libc-bin mawk perl-base sed sysvinit-utils tar util-linux';

export interface DebianRoot {
  readonly suite: 'bookworm' | 'trixie' | 'sid';
  readonly packages: readonly string[];
  /** Also run the packages' installation scripts, which create users, alternatives and settings, and enable units. */
  readonly configure?: boolean;
}

/**
 * Returns a directory with the packages, all their dependencies and a shell, for `chroot` or an overlay. It is shared,
 * so do not write to it: mount an overlay or a tmpfs in a mount namespace of your own.
 */
export async function debianRoot(wanted: DebianRoot, progress: Progress): Promise<string> {
  const { suite, packages, configure = false } = wanted;
  const key = createHash('sha256').update(`${packages.join()} ${configure}`).digest('hex');
  const directory = await cachedDirectory(`${suite}-${packages[0]}-${key.slice(0, 8)}`, (into) =>
    progress.step(`Fetching ${packages.join(', ')} from Debian ${suite}`, () => fill(into, wanted)),
  );
  return path.join(directory, 'root');
}

/** Returns a directory in the cache. `make` fills it once, even if several processes ask at the same time. */
export async function cachedDirectory(name: string, make: (directory: string) => Promise<void>): Promise<string> {
  const directory = path.join(CACHE_DIRECTORY, name);
  const isComplete = path.join(directory, 'is-complete');
  if (existsSync(isComplete)) return directory;
  mkdirSync(CACHE_DIRECTORY, { recursive: true });
  // The lock is released when cat's input closes, so also if this process is killed.
  const lock = spawn('flock', [`${directory}.lock`, 'cat'], { stdio: ['pipe', 'pipe', 'inherit'] });
  try {
    lock.stdin.write('\n');
    await Promise.race([once(lock.stdout, 'data'), once(lock, 'exit')]);
    if (lock.exitCode !== null) throw new Error(`cannot lock ${directory}.lock`);
    if (existsSync(isComplete)) return directory;
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory);
    await make(directory);
    writeFileSync(isComplete, '');
    return directory;
  } finally {
    lock.stdin.end();
  }
}

async function fill(directory: string, { suite, packages, configure }: DebianRoot): Promise<void> {
  const root = path.join(directory, 'root');
  for (const name of ['bin', 'sbin', 'lib', 'lib64']) {
    mkdirSync(path.join(root, 'usr', name), { recursive: true });
    symlinkSync(`usr/${name}`, path.join(root, name));
  }
  for (const name of ['proc', 'sys', 'dev', 'run', 'tmp', 'debs']) mkdirSync(path.join(root, name));
  await withPackages(directory, { names: [...packages, ...ESSENTIAL.split(' ')], suite, has: '' }, async (archives) => {
    for (const archive of archives) {
      await run('sh', ['-c', 'dpkg-deb --fsys-tarfile "$0" | tar -x --keep-directory-symlink -C "$1"', archive, root]);
      linkSync(archive, path.join(root, 'debs', path.basename(archive)));
    }
  });
  if (configure) await runInstallationScripts(root);
  rmSync(path.join(root, 'debs'), { recursive: true });
}

/** In namespaces of their own, and with a policy that starts no service. */
async function runInstallationScripts(root: string): Promise<void> {
  const policy = path.join(root, 'usr/sbin/policy-rc.d');
  writeFileSync(policy, '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  const script = `
    for device in null:3 zero:5 random:8 urandom:9; do mknod -m 666 "/dev/\${device%:*}" c 1 "\${device#*:}"; done
    ln -s /proc/self/fd /dev/fd
    ln -s mawk /usr/bin/awk
    dpkg --force-depends --force-unsafe-io --install /debs/base-passwd_*
    rm /usr/bin/awk /debs/base-passwd_*
    dpkg --force-depends --force-unsafe-io --install /debs/mawk_*
    dpkg --force-depends --force-unsafe-io --force-confnew --unpack /debs/*
    dpkg --force-depends --force-unsafe-io --force-confnew --configure --pending`;
  const namespaces = ['--mount', '--net', '--uts', '--ipc', '--pid', '--fork'];
  const env = { PATH: '/usr/sbin:/usr/bin', DEBIAN_FRONTEND: 'noninteractive' };
  const outside = 'mount -t proc -o ro proc "$0/proc" && mount -t tmpfs tmpfs "$0/dev" && exec chroot "$0" sh -ec "$1"';
  await run('unshare', [...namespaces, 'sh', '-c', outside, root, script], { env, maxBuffer: 2 ** 24 });
  rmSync(policy);
}
