/** Installs the arm64 .deb on an arm64 Debian 12, all of whose programs QEMU emulates, and runs the main job there. */
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Progress } from '../../../../server/process/progress.js';
import { unpackPackage, withPackages } from '../../../../tools/debian-package.js';
import { cachedDirectory } from '../../../harness/platforms/debian-root.js';
import { SUITE } from './bare-debian.js';

const run = promisify(execFile);
const scripts = path.resolve(import.meta.dirname, '../../../../../test/checks/node/packages');
const PACKAGES =
  'base-files bash coreutils dash diffutils dpkg grep libatomic1 libc-bin libstdc++6 sed tar util-linux'.split(' ');

export async function checkArm64(archive: string, progress: Progress): Promise<void> {
  const cache = await cachedDirectory('arm64-debian', (directory) =>
    progress.step('Fetching an arm64 Debian and QEMU', () => fetchSystem(directory)),
  );
  const root = mkdtempSync(`${cache}-`);
  try {
    await run('cp', ['-a', `${cache}/root/.`, root]);
    cpSync(archive, path.join(root, 'troupe.deb'));
    cpSync(path.join(scripts, 'main-job.sh'), path.join(root, 'main-job.sh'));
    // A user namespace has binfmt handlers of its own since Linux 6.7. An earlier kernel refuses the mount.
    const namespaces = ['--user', '--map-root-user', '--mount', '--net', '--pid', '--fork', '--kill-child'];
    const command = ['sh', path.join(scripts, 'arm64.sh'), root, path.join(cache, 'qemu/usr/bin/qemu-aarch64')];
    const { stdout } = await progress
      .step('arm64: installing, and main-job.sh', () => run('unshare', [...namespaces, ...command]))
      .catch((error: Error & { stdout?: string }) => {
        throw new Error(`${error.message}\n${error.stdout ?? ''}`);
      });
    progress.print(stdout.trimEnd());
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

async function fetchSystem(directory: string): Promise<void> {
  const root = path.join(directory, 'root');
  for (const name of ['bin', 'sbin', 'lib']) {
    mkdirSync(path.join(root, 'usr', name), { recursive: true });
    symlinkSync(`usr/${name}`, path.join(root, name));
  }
  await withPackages(directory, { names: PACKAGES, suite: SUITE, has: '', architecture: 'arm64' }, async (archives) => {
    const unpack = 'dpkg-deb --fsys-tarfile "$0" | tar -x --no-same-owner --keep-directory-symlink -C "$1"';
    for (const archive of archives) await run('sh', ['-c', unpack, archive, root]);
  });
  // Debian 13's QEMU is linked statically, so it needs nothing from the chroot.
  await unpackPackage(path.join(directory, 'qemu'), { name: 'qemu-user', suite: 'trixie', withDependencies: false });
}
