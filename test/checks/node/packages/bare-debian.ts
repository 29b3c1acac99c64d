/**
 * A fresh Debian 12 with systemd but no network, npm or compilers. It is built once with debootstrap and booted in its
 * own namespaces.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import type { Progress } from '../../../../server/process/progress.js';
import { debianMirror, withPackages } from '../../../../tools/debian-package.js';
import { cachedDirectory } from '../../../harness/platforms/debian-root.js';

const run = promisify(execFile);
export const SUITE = 'bookworm';
const outputMax = 64 * 1_048_576;

/** Returns the root filesystem, which all checkouts share. */
export async function minimalDebian(progress: Progress): Promise<string> {
  const directory = await cachedDirectory('bare-debian', async (into) => {
    const options = ['--variant=minbase', '--include=systemd-sysv', SUITE, `${into}/root`, await debianMirror()];
    await progress.step('Building a minimal Debian system', () =>
      run('debootstrap', options, { maxBuffer: outputMax }),
    );
  });
  return path.join(directory, 'root');
}

/** Returns the PID of the machine's init process, or undefined if the machine exits before reporting it. */
async function firstProcess(supply: ChildProcess): Promise<string | undefined> {
  for await (const line of createInterface(supply.stdout!)) {
    const [, pid] = /^on ([1-9]\d*)$/.exec(line) ?? [];
    if (pid !== undefined) return pid;
  }
  return undefined;
}

export class BareDebian {
  private constructor(
    /** The PID of its init process. */
    readonly pid: string,
    private readonly ended: Promise<unknown>,
    private readonly disk: string,
  ) {}

  /** Resolves when systemd has finished booting. `root` is not modified. */
  static async start(root: string): Promise<BareDebian> {
    const disk = mkdtempSync(`${root}-`);
    const script = path.resolve(import.meta.dirname, '../../../../../test/checks/node/packages/bare-debian.sh');
    const supply = spawn('sh', [script, root, disk], { stdio: ['ignore', 'pipe', 'inherit'] });
    const ended = once(supply, 'exit');
    const pid = await firstProcess(supply);
    if (pid === undefined) {
      await ended;
      rmSync(disk, { recursive: true, force: true });
      throw new Error('the bare Debian did not start; its message stands above');
    }
    const machine = new BareDebian(pid, ended, disk);
    const isUp = 'until [ -S /run/systemd/private ]; do sleep 0.1; done; systemctl is-system-running --wait';
    try {
      await machine.types(`${isUp} || systemctl --failed --no-pager`);
      return machine;
    } catch (error) {
      await machine.end();
      throw error;
    }
  }

  /** Returns the host path of a file in the machine. */
  fileIn(name: string): string {
    return path.join('/proc', this.pid, 'root', name);
  }

  copies(file: string, name: string): void {
    cpSync(file, this.fileIn(name), { recursive: true });
  }

  /** Installs Debian packages, which are downloaded on the host and copied in. */
  async installs(names: readonly string[]): Promise<void> {
    const has = readFileSync(this.fileIn('var/lib/dpkg/status'), 'utf8');
    await withPackages(this.disk, { names, suite: SUITE, has }, async (archives) => {
      for (const one of archives) this.copies(one, path.join('var/tmp/debs', path.basename(one)));
    });
    await this.types(
      'DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends /var/tmp/debs/*; rm -r /var/tmp/debs',
    );
  }

  /** Runs a shell script as root and returns its output. Rejects with the output if a command fails. */
  async types(script: string, onLine?: (line: string) => void): Promise<string> {
    const shell = [
      'env',
      '-i',
      'PATH=/usr/local/bin:/usr/sbin:/usr/bin',
      'HOME=/root',
      'sh',
      '-euc',
      `exec 2>&1\n${script}`,
    ];
    try {
      const running = run('nsenter', ['-a', '-t', this.pid, ...shell], { maxBuffer: outputMax });
      if (onLine) createInterface(running.child.stdout!).on('line', onLine);
      return (await running).stdout;
    } catch (error) {
      const { stdout, message } = error as { stdout?: string; message: string };
      throw new Error(`${script.trim()}\n\n${stdout ?? message}`);
    }
  }

  /** Runs a script from this directory with the given arguments. */
  does(script: string, ...words: readonly string[]): Promise<string> {
    const text = readFileSync(
      path.resolve(import.meta.dirname, '../../../../../test/checks/node/packages', script),
      'utf8',
    );
    return this.types(`set -- ${words.join(' ')}\n${text}`);
  }

  /** Stops the machine and deletes its disk. */
  async end(): Promise<void> {
    process.kill(Number(this.pid), 'SIGKILL');
    await this.ended;
    rmSync(this.disk, { recursive: true, force: true });
  }
}
