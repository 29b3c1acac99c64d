/** Debian's kernel, and the few modules that it needs to mount the root filesystem. */
import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, globSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { machineSuite, unpackPackage } from '../../../../tools/debian-package.js';
import type { Progress } from '../../../../server/process/progress.js';

const MODULES = ['virtio_pci', '9pnet_virtio', '9p', 'overlay'];

export interface Kernel {
  readonly image: string;
  /** Path of the initramfs. */
  readonly firstDisk: string;
}

/** Idempotent: reuses a kernel that was already downloaded to the directory. */
export async function debianKernel(folder: string, firstSteps: string, progress: Progress): Promise<Kernel> {
  const suite = machineSuite();
  if (suite === undefined)
    throw new Error("the virtual machine uses Debian's kernel, so this check requires a Debian host");
  const found = () => globSync(path.join(folder, 'boot', 'vmlinuz-*')).at(-1);
  const wanted = { name: 'linux-image-amd64', suite, withDependencies: true };
  if (found() === undefined)
    await progress.step(`Fetching the kernel of Debian ${suite}`, () => unpackPackage(folder, wanted));
  const image = found()!;
  const version = path.basename(image).replace('vmlinuz-', '');
  return { image, firstDisk: firstDisk(folder, version, firstSteps) };
}

function firstDisk(folder: string, version: string, firstSteps: string): string {
  const [modules, disk] = [path.join(folder, 'lib', 'modules', version), path.join(folder, 'first-disk')];
  execFileSync('depmod', ['-b', folder, version]);
  rmSync(disk, { recursive: true, force: true });
  for (const name of ['bin', 'modules', 'dev', 'machine', 'layer', 'disk'])
    mkdirSync(path.join(disk, name), { recursive: true });
  copyFileSync('/bin/busybox', path.join(disk, 'bin', 'busybox'));
  copyFileSync(firstSteps, path.join(disk, 'init'));
  chmodSync(path.join(disk, 'init'), 0o755);
  for (const [i, module] of inOrder(readFileSync(path.join(modules, 'modules.dep'), 'utf8')).entries())
    copyFileSync(path.join(modules, module), path.join(disk, 'modules', `${10 + i}-${path.basename(module)}`));
  execFileSync('sh', ['-c', 'find . | busybox cpio -o -H newc > ../first-disk.cpio'], { cwd: disk, stdio: 'ignore' });
  return `${disk}.cpio`;
}

/** Sorts modules so that each follows its dependencies, which modules.dep lists in reverse load order. */
function inOrder(dependencies: string): readonly string[] {
  const lines = dependencies.split('\n').map((line) => line.replace(':', '').trim().split(' '));
  const needed = MODULES.flatMap((name) => lines.find(([file]) => file!.endsWith(`/${name}.ko`)) ?? []);
  const after = (file: string): string[] => {
    const [, ...others] = lines.find(([one]) => one === file) ?? [];
    return [...others.toReversed().flatMap(after), file];
  };
  return [...new Set(needed.flatMap(after))];
}
