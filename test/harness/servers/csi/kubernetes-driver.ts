/**
 * Runs the CSI driver of Kubernetes' own tests and the standard registrar, as built by `npm run check -- csi`. Tests
 * can stop it before or after any call.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { DriverHooks } from './directory-driver.js';

export const KUBERNETES_DRIVER = 'mock.example.com';

/** The directory of the built binaries, or undefined if they were not built. */
export const csiBinariesDirectory = process.env['TROUPE_CSI_PROGRAMS'];

export class KubernetesDriver {
  readonly hooks: DriverHooks = {};
  readonly calls: string[] = [];
  readonly #programs: ChildProcess[] = [];

  /** `root` is the kubelet's directory. `data` holds the volumes, named after their PersistentVolumes. */
  constructor(
    private readonly root: string,
    private readonly data: string,
  ) {}

  get socket(): string {
    return join(this.root, 'plugins', KUBERNETES_DRIVER, 'csi.sock');
  }

  /** With `unattached`, the driver mounts volumes that were not attached to a node. */
  serve(...flags: 'unattached'[]): void {
    mkdirSync(join(this.root, 'plugins', KUBERNETES_DRIVER), { recursive: true });
    const driver = this.#run('driver', [this.socket, this.data, KUBERNETES_DRIVER, ...flags]);
    createInterface(driver.stdout!).on('line', (line) => void this.#comesTo(line, driver));
  }

  async #comesTo(line: string, driver: ChildProcess): Promise<void> {
    const [number, step, when] = line.split(' ');
    if (when === 'before') this.calls.push(step!);
    await this.hooks.at?.(`${step} ${when}`);
    driver.stdin!.write(`${number}\n`);
  }

  async start(): Promise<void> {
    this.serve('unattached');
    const folder = join(this.root, 'plugins_registry');
    mkdirSync(folder, { recursive: true });
    this.#run('csi-node-driver-registrar', [
      `--csi-address=${this.socket}`,
      `--kubelet-registration-path=${this.socket}`,
      `--plugin-registration-path=${folder}`,
    ]);
  }

  stop(): void {
    for (const program of this.#programs) program.kill();
  }

  #run(name: string, args: readonly string[]): ChildProcess {
    const program = spawn(join(csiBinariesDirectory!, name), args, { stdio: ['pipe', 'pipe', 'ignore'] });
    program.stdin!.on('error', () => {}); // It may have been stopped.
    this.#programs.push(program);
    return program;
  }
}
