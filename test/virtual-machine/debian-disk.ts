/** A disk image of a Debian 13 server: systemd, networkd, Docker, and the servers that `troupe init` would download. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, globSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Progress } from '../../server/process/progress.js';
import { withPackages } from '../../tools/debian-package.js';
import { cachedDirectory, commandIn, debianRoot } from '../platforms/debian-root.js';

const run = promisify(execFile);
const suite = 'trixie';
const PACKAGES =
  'systemd-sysv udev dbus kmod passwd procps apt busybox-static docker.io docker-cli iptables nftables iproute2 ipvsadm redis-server nats-server haproxy';
/** This flavor has NVMe and ext4 built in, so it boots without an initramfs. */
const KERNEL = 'linux-image-cloud-amd64';
const settings = path.resolve(import.meta.dirname, '../../../test/virtual-machine/server-settings.sh');

export interface DebianDisk {
  /** The command that runs the QEMU of Debian 13, which emulates faster than that of Debian 12. */
  readonly qemu: readonly string[];
  readonly kernel: string;
  /** A raw image that is shared, so boot a copy. */
  readonly disk: string;
}

/** Idempotent: the image is cached until its packages or settings change. */
export async function debianDisk(progress: Progress): Promise<DebianDisk> {
  const key = createHash('sha256').update(`${PACKAGES} ${KERNEL}`).update(readFileSync(settings)).digest('hex');
  const filesIn = (directory: string) => ({
    kernel: path.join(directory, 'vmlinuz'),
    disk: path.join(directory, 'disk.raw'),
  });
  const directory = await cachedDirectory(`virtual-machine-${key.slice(0, 8)}`, async (into) => {
    const root = await debianRoot({ suite, packages: PACKAGES.split(' '), configure: true }, progress);
    await progress.step('Building the disk image', () => build(root, path.join(into, 'root'), filesIn(into)));
  });
  const emulator = await debianRoot({ suite, packages: ['qemu-system-x86'] }, progress);
  const firmware = ['qemu', 'seabios'].flatMap((name) => ['-L', path.join(emulator, 'usr/share', name)]);
  return { ...filesIn(directory), qemu: [...commandIn(emulator, 'usr/bin/qemu-system-x86_64'), ...firmware] };
}

async function build(shared: string, root: string, { kernel, disk }: Omit<DebianDisk, 'qemu'>): Promise<void> {
  await run('cp', ['-a', shared, root]);
  const has = readFileSync(path.join(root, 'var/lib/dpkg/status'), 'utf8');
  await withPackages(path.dirname(root), { names: [KERNEL], suite, has }, async (archives) => {
    for (const archive of archives.filter((file) => path.basename(file).startsWith('linux-')))
      await run('sh', ['-c', 'dpkg-deb --fsys-tarfile "$0" | tar -x --keep-directory-symlink -C "$1"', archive, root]);
  });
  const [image] = globSync(path.join(root, 'boot/vmlinuz-*'));
  if (image === undefined) throw new Error(`${KERNEL} of Debian ${suite} has no kernel in /boot`);
  copyFileSync(image, kernel);
  const version = path.basename(image).replace('vmlinuz-', '');
  await run('unshare', [
    '--mount',
    '--net',
    'chroot',
    root,
    'sh',
    '-euc',
    readFileSync(settings, 'utf8'),
    'sh',
    version,
  ]);
  await run('mke2fs', ['-q', '-t', 'ext4', '-E', 'lazy_itable_init=0,lazy_journal_init=0', '-d', root, disk, '8G']);
  rmSync(root, { recursive: true });
}
