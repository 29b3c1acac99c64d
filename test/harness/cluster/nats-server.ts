/** Runs a real nats-server on a free loopback port, with a temporary directory. */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { waitForOutput } from '../deadlines.js';
import { findServer } from '../programs/debian-binary.js';
import { freeze } from '../freeze.js';
import { removeAtExit } from './remove-at-exit.js';

export interface NatsServerOptions {
  /** Additional configuration, such as `max_payload: 70000` or `authorization { … }`. */
  readonly config?: string;
  /** The user and password for the URL, as defined in `config`. */
  readonly user?: string;
  readonly password?: string;
  readonly port?: number;
}

const triesMax = 5;

export class NatsServer {
  #child: ChildProcess | undefined;
  #log = '';
  readonly #killAtExit = () => void this.#child?.kill('SIGKILL');

  private constructor(
    readonly port: number,
    private readonly binary: string,
    private readonly folder: string,
    private readonly options: NatsServerOptions,
  ) {}

  /** Throws if nats-server is missing, so call `findServer` first. */
  static async start(options: NatsServerOptions = {}): Promise<NatsServer> {
    const found = findServer('nats-server');
    if (found.binary === undefined) throw new Error(found.why);
    const folder = removeAtExit(mkdtempSync(path.join(tmpdir(), 'troupe-nats-')));
    for (let tries = 1; ; tries++) {
      const server = new NatsServer(options.port ?? (await freePort()), found.binary, folder, options);
      try {
        await server.startAgain();
        return server;
      } catch (error) {
        // Another test may have taken the port first.
        if (options.port !== undefined || tries === triesMax || !/address already in use/.test(server.log)) throw error;
      }
    }
  }

  get url(): string {
    const { user, password } = this.options;
    return `nats://${user ? `${user}:${password ?? ''}@` : ''}127.0.0.1:${this.port}`;
  }

  get pid(): number {
    return this.#child!.pid!;
  }

  /** The server's output. */
  get log(): string {
    return this.#log;
  }

  /** Restarts on the same port, optionally with another configuration. */
  async startAgain(config = this.options.config ?? ''): Promise<void> {
    const file = this.#configure(config);
    const child = spawn(this.binary, ['-c', file], { stdio: ['ignore', 'pipe', 'pipe'] });
    this.#child = child;
    this.#log = '';
    process.removeListener('exit', this.#killAtExit);
    for (const output of [child.stdout, child.stderr]) output.on('data', (bytes: Buffer) => this.#keep(bytes));
    process.prependOnceListener('exit', this.#killAtExit); // An aborted test must leave no process behind.
    // The log is checked instead of the port, where another process may be listening.
    await waitForOutput(() => this.#log.includes('Server is ready'), {
      hasEnded: () => child.exitCode !== null,
      describe: () => `nats-server did not start: ${this.#log}`,
    });
  }

  /** Reloads the configuration without a restart. */
  reload(config: string): void {
    this.#configure(config);
    this.#child!.kill('SIGHUP');
  }

  #configure(config: string): string {
    const file = path.join(this.folder, 'nats.conf');
    const own = `listen: "127.0.0.1:${this.port}"\npid_file: "${path.join(this.folder, 'nats.pid')}"\n`;
    writeFileSync(file, `${own}${config}\n`);
    return file;
  }

  /** Stops the server immediately, without lame duck mode. */
  stop(): Promise<void> {
    return this.#end('SIGTERM');
  }

  kill(): Promise<void> {
    return this.#end('SIGKILL');
  }

  /** The kernel still accepts connections, but the server does not respond. */
  freeze(): void {
    freeze(this.#child!.pid!);
  }

  thaw(): void {
    this.#child!.kill('SIGCONT');
  }

  /** Enters lame duck mode, which disconnects the clients. Resolves when the server has exited. */
  async lameDuck(): Promise<void> {
    const child = this.#child!;
    const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()));
    child.kill('SIGUSR2');
    await ended;
  }

  /** Stops the server and deletes its directory. */
  async remove(): Promise<void> {
    await this.kill();
    process.removeListener('exit', this.#killAtExit);
    rmSync(this.folder, { recursive: true, force: true });
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const child = this.#child;
    if (!child || child.exitCode !== null || child.signalCode !== null) return;
    const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()));
    child.kill(signal);
    await ended;
  }

  #keep(bytes: Buffer): void {
    this.#log = (this.#log + bytes.toString()).slice(-64 * 1024);
  }
}

/**
 * Returns an unused port. It is random and below Linux's ephemeral range, so it is unlikely to be taken before the
 * caller listens on it.
 */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = randomInt(10_000, 30_000);
    if (await isFree(port)) return port;
  }
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
