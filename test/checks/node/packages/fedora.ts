/** Imitates Fedora with Debian's dnf and rpm, and a local repository that has Fedora's package names. */
import { execFile } from 'node:child_process';
import { realpathSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Progress } from '../../../../server/process/progress.js';
import { unpackPackage } from '../../../../tools/debian-package.js';
import { cachedDirectory, debianRoot } from '../../../harness/platforms/debian-root.js';
import { type BareDebian, SUITE } from './bare-debian.js';

const PACKAGES = ['dnf', 'rpm', 'createrepo-c', 'rpmlint', 'systemd-sysv', 'passwd', 'iproute2', 'libatomic1'];
const VALKEY_PROGRAMS = ['valkey-server', 'valkey-cli', 'valkey-check-rdb'];

export const fedoraRoot = (progress: Progress): Promise<string> =>
  debianRoot({ suite: SUITE, packages: PACKAGES, configure: true }, progress);

export async function imitateFedora(machine: BareDebian, progress: Progress): Promise<void> {
  const valkey = await debianRoot({ suite: 'trixie', packages: ['valkey-server'] }, progress);
  const programs = VALKEY_PROGRAMS.map((name) => `/usr/bin/${name}`);
  const { stdout } = await promisify(execFile)('chroot', [valkey, 'ldd', ...programs]);
  const libraries = [...new Set(stdout.match(/\/\S+(?= \(0x)/g))];
  for (const [directory, files] of Object.entries({ bin: programs, lib: libraries }))
    for (const file of files)
      machine.copies(realpathSync(path.join(valkey, file)), `opt/valkey/${directory}/${path.basename(file)}`);
  const nats = await cachedDirectory(`${SUITE}-nats-server`, (directory) =>
    unpackPackage(directory, { name: 'nats-server', suite: SUITE, withDependencies: false }),
  );
  machine.copies(path.join(nats, 'usr/sbin/nats-server'), 'srv/files/nats-server/usr/sbin/nats-server');
  await machine.does('fedora.sh');
}
