/** Runs Troupe as users do: the bundle in a separate process, with a temporary data directory. */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { targetOf } from './kubeconfig.js';
import type { Target } from './target.js';

const program = fileURLToPath(new URL('../../bundle/main.js', import.meta.url));

/** The `troupe` launcher sets environment variables that tune the C library. */
const launcher = readFileSync(new URL('../../../cli/troupe.sh', import.meta.url), 'utf8');
export const ofLauncher = Object.fromEntries(
  Array.from(launcher.matchAll(/^export (\w+)=(\d+)$/gm), ([, name, value]) => [name, value]),
);

export interface ServerOptions {
  readonly runtime?: 'docker' | 'containerd' | 'simulated';
  readonly nodes?: number;
  /** An existing data directory, which is not deleted on stop. */
  readonly data?: string;
  /** Node.js flags in addition to the defaults. */
  readonly nodeFlags?: readonly string[];
  /** Additional flags for `troupe up`. */
  readonly upFlags?: readonly string[];
}

export class TroupeServer {
  #output = '';
  /** Time from process start to the ready line. */
  readyMs = 0;

  private constructor(
    readonly dataDirectory: string,
    private readonly isOurs: boolean,
    private readonly child: ChildProcess,
  ) {}

  /** Resolves when the server is ready. Rejects with its output if it exits first. */
  static async start({
    runtime = 'simulated',
    nodes = 1,
    data,
    nodeFlags: more = [],
    upFlags = [],
  }: ServerOptions = {}): Promise<TroupeServer> {
    if (!existsSync(program)) throw new Error(`${program} is missing; run npm run build`);
    const folder = data ?? newDataDirectory();
    const flags = [
      '--data',
      folder,
      '--api',
      '127.0.0.1:0',
      '--runtime',
      runtime,
      ...(runtime !== 'simulated' ? [] : ['--nodes', String(nodes)]),
      ...upFlags,
    ];
    const profiled = process.env['BENCH_PROFILE'] ? ['--cpu-prof', '--cpu-prof-dir', process.env['BENCH_PROFILE']] : [];
    // bootstrap.cjs starts the benchmark with the same Node.js flags as a server.
    const nodeFlags = process.execArgv;
    const startedAt = performance.now();
    const child = spawn(process.execPath, [...nodeFlags, ...more, ...profiled, program, 'up', ...flags], {
      env: { ...process.env, ...ofLauncher },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const kill = () => child.kill('SIGKILL');
    process.once('exit', kill);
    child.once('exit', () => process.off('exit', kill));
    const server = new TroupeServer(folder, data === undefined, child);
    await server.#ready(startedAt);
    return server;
  }

  /** The server's output so far. */
  get output(): string {
    return this.#output;
  }

  get pid(): number {
    return this.child.pid!;
  }

  get kubeconfig(): string {
    return path.join(this.dataDirectory, 'admin.kubeconfig');
  }

  /** The server's address and admin credentials. */
  get target(): Target {
    return targetOf(this.kubeconfig);
  }

  #ready(startedAt: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const gone = () => reject(new Error(`Troupe did not become ready: ${this.#output.slice(-600)}`));
      this.child.once('exit', gone);
      for (const stream of [this.child.stdout!, this.child.stderr!]) {
        stream.on('data', (chunk) => {
          this.#output += chunk;
          if (this.readyMs || !this.#output.includes('Troupe is ready')) return;
          this.readyMs = performance.now() - startedAt;
          this.child.off('exit', gone);
          resolve();
        });
      }
    });
  }

  /** Stops the server gracefully. */
  async stop(): Promise<void> {
    if (this.child.exitCode === null) {
      const ended = new Promise((resolve) => this.child.once('exit', resolve));
      this.child.kill('SIGTERM');
      await ended;
    }
    if (this.isOurs) rmSync(this.dataDirectory, { recursive: true, force: true });
  }
}

export function newDataDirectory(): string {
  return mkdtempSync(path.join(tmpdir(), 'troupe-bench-'));
}
