/** Builds the demo image from Debian's static busybox and a web page, locally, so that no registry is needed. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { DEPENDENCIES } from '../dependencies/dependency-table.js';
import { findPackageManager } from '../dependencies/package-manager.js';
import { installCommand } from '../dependencies/plan-dependencies.js';
import type { ImageStore } from './runtimes/image-store.js';
import { installDebianPackages } from '../process/debian-install.js';
import { exampleFile } from '../process/installation.js';
import type { Progress } from '../process/progress.js';
import { confirm, isInteractive } from '../process/prompt.js';

export const DEMO_IMAGE = 'troupe.local/hello:1';
const busyboxPaths = ['/bin/busybox', '/usr/bin/busybox', '/usr/sbin/busybox'];

interface InstallOptions {
  /** Install missing packages without asking. */
  readonly yes: boolean;
  readonly progress: Progress;
}

/** Throws a one-line Error if no static busybox exists and none may be installed. */
export async function buildDemoImage(store: ImageStore, options: InstallOptions): Promise<void> {
  const directory = exampleFile('hello');
  const busybox = await staticBusybox(options);
  const file = (name: string, executable = false) => ({
    content: readFileSync(path.join(directory, name), 'utf8'),
    executable,
  });
  const files = {
    '/page.html': file('page.html'),
    '/bin/serve': file('serve.sh', true),
    '/www/healthz': { content: 'ok\n' },
    '/www/cgi-bin/index.cgi': file('index.cgi', true),
    '/www/cgi-bin/who': file('who.cgi', true),
  };
  await store.putBusyboxImage(DEMO_IMAGE, { busybox, files }, { command: ['/bin/serve'], port: 8080 });
}

async function staticBusybox({ yes, progress }: InstallOptions): Promise<string> {
  const found = await firstStatic();
  if (found) return found;
  const missing = `the demo image requires a static busybox: ${installCommand('busybox')}`;
  const manager = findPackageManager();
  if (process.getuid?.() !== 0 || !manager) throw new Error(missing);
  const [name] = DEPENDENCIES.busybox.packages[manager.tool] as [string];
  if (!yes && !isInteractive()) throw new Error(`${missing} (or pass --yes to install it)`);
  if (!yes && !(await confirm(`The demo image requires the package ${name}. Install it?`, true)))
    throw new Error(missing);
  // Debian's busybox-static replaces its busybox, which `manager.install` would refuse.
  await (manager.tool === 'apt-get' ? installDebianPackages([name], progress) : manager.install([name], progress));
  const installed = await firstStatic();
  if (!installed) throw new Error(`${name} was installed, but its busybox is not static`);
  return installed;
}

/** Debian's plain `busybox` package installs to the same path, but its binary needs libraries that the image lacks. */
async function firstStatic(): Promise<string | undefined> {
  return busyboxPaths.find((candidate) => existsSync(candidate) && !isDynamic(readFileSync(candidate)));
}

/** Whether the ELF file has an interpreter (PT_INTERP). */
export function isDynamic(elf: Buffer): boolean {
  if (elf.readUInt32BE(0) !== 0x7f454c46) return true;
  const is64 = elf[4] === 2;
  const start = is64 ? Number(elf.readBigUInt64LE(32)) : elf.readUInt32LE(28);
  const [size, count] = [elf.readUInt16LE(is64 ? 54 : 42), elf.readUInt16LE(is64 ? 56 : 44)];
  return Array.from({ length: count }, (_, i) => elf.readUInt32LE(start + i * size)).includes(3);
}
