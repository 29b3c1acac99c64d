/** Runs real Redis servers, each on a free loopback port with its own directory. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { deadlineFor } from '../deadlines.js';
import { findServer } from '../programs/debian-binary.js';
import { freeze } from '../freeze.js';
import { freePort } from './nats-server.js';
import { removeAtExit } from './remove-at-exit.js';

export interface RedisServerOptions {
  /** The fsync policy of the append-only file. `none` disables the file. */
  readonly appendFsync?: 'always' | 'everysec' | 'no' | 'none';
  readonly password?: string;
  /** Lines of an ACL file, `user host on >secret ~* +@all`. Replaces `password`. */
  readonly acl?: readonly string[];
  /** Settings of redis.conf, such as `maxmemory: '64mb'`. */
  readonly settings?: Readonly<Record<string, string>>;
  readonly replicaOf?: { readonly port: number };
}

/** Returns the reason to skip a test if redis-server is missing. */
export function whyNoRedis(): string | undefined {
  const found = findServer('redis-server');
  return found.binary === undefined ? found.why : undefined;
}

/** Killed at exit, so that an aborted test leaves no process behind. */
const running = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

export class RedisServer {
  #process: ChildProcess | undefined;
  #control: Redis | undefined;

  static async start(options: RedisServerOptions = {}): Promise<RedisServer> {
    for (let tries = 1; ; tries++) {
      const directory = removeAtExit(mkdtempSync(join(tmpdir(), 'troupe-redis-')));
      const server = new RedisServer(options, directory, await freePort());
      try {
        await server.start();
        return server;
      } catch (error) {
        await server.end();
        if (tries >= 5) throw error; // Retry, since another process may have taken the port.
      }
    }
  }

  private constructor(
    private readonly options: RedisServerOptions,
    readonly directory: string,
    readonly port: number,
  ) {}

  get url(): string {
    const { password } = this.options;
    return `redis://${password === undefined ? '' : `:${password}@`}127.0.0.1:${this.port}`;
  }

  get pid(): number {
    return this.#process?.pid ?? 0;
  }

  /** A connection for the test, separate from the store's. */
  get control(): Redis {
    if (!this.#control) {
      this.#control = new Redis(this.url, { protocol: 2, retryStrategy: () => 50, disableClientInfo: true });
      this.#control.on('error', () => {});
    }
    return this.#control;
  }

  async start(): Promise<void> {
    const found = findServer('redis-server');
    if (found.binary === undefined) throw new Error(found.why);
    writeFileSync(join(this.directory, 'redis.conf'), this.#config());
    const child = spawn(found.binary, ['redis.conf'], { cwd: this.directory, stdio: 'ignore' });
    this.#process = child;
    running.add(child);
    child.once('exit', () => running.delete(child));
    const ended = once(child, 'exit').then(([code]) => {
      throw new Error(`redis-server ended with ${code}; see ${this.directory}/log`);
    });
    ended.catch(() => {});
    await Promise.race([this.#answers(), ended]);
  }

  #config(): string {
    const { appendFsync = 'always', password, acl, settings, replicaOf } = this.options;
    if (acl) writeFileSync(join(this.directory, 'users.acl'), `${acl.join('\n')}\n`);
    const lines: Record<string, string> = {
      bind: '127.0.0.1',
      port: String(this.port),
      dir: this.directory,
      logfile: 'log',
      save: '""',
      appendonly: appendFsync === 'none' ? 'no' : 'yes',
      ...(appendFsync === 'none' ? {} : { appendfsync: appendFsync }),
      'aof-use-rdb-preamble': 'yes',
      'maxmemory-policy': 'noeviction',
      'repl-diskless-sync-delay': '0',
      'repl-ping-replica-period': '1',
      ...(acl
        ? { aclfile: 'users.acl' }
        : password === undefined
          ? {}
          : { requirepass: password, masterauth: password }),
      ...(replicaOf ? { replicaof: `127.0.0.1 ${replicaOf.port}` } : {}),
      ...settings,
    };
    return Object.entries(lines)
      .map(([name, value]) => `${name} ${value}\n`)
      .join('');
  }

  /** Waits until the server accepts commands. An authentication error counts as ready; LOADING does not. */
  async #answers(): Promise<void> {
    for (const end = Date.now() + deadlineFor(); ;) {
      const probe = new Redis(this.url, {
        protocol: 2,
        lazyConnect: true,
        retryStrategy: null,
        enableReadyCheck: false,
      });
      probe.on('error', () => {});
      try {
        await probe.connect();
        const pid = /process_id:(\d+)/.exec(await probe.info('server'))?.[1];
        if (Number(pid) !== this.pid) throw new Error(`port ${this.port} is another server's`);
        return;
      } catch (error) {
        if (/NOAUTH|WRONGPASS/.test((error as Error).message)) return;
        if (Date.now() > end || /another server/.test((error as Error).message)) throw error;
        await new Promise((resolve) => setTimeout(resolve, 10));
      } finally {
        probe.disconnect();
      }
    }
  }

  /** Simulates a crash. The directory is kept. */
  async kill(): Promise<void> {
    const child = this.#process;
    this.#process = undefined;
    if (!child || child.exitCode !== null || child.signalCode !== null) return;
    const gone = once(child, 'exit');
    child.kill('SIGKILL');
    await gone;
  }

  async restart(): Promise<void> {
    await this.kill();
    await this.start();
  }

  freeze(): void {
    freeze(this.#process!.pid!);
  }

  thaw(): void {
    this.#process?.kill('SIGCONT');
  }

  /** The current part of the append-only file, which grows with each write. */
  get appendFile(): string {
    return join(this.directory, 'appendonlydir', 'appendonly.aof.1.incr.aof');
  }

  appendedBytes(): number {
    return statSync(this.appendFile).size;
  }

  /** Truncates the append-only file to lose later writes. The server must be stopped. */
  cutAppendFile(bytes: number): void {
    truncateSync(this.appendFile, bytes);
  }

  /** Copies the server's data on disk. */
  backup(): string {
    const copy = mkdtempSync(join(tmpdir(), 'troupe-redis-backup-'));
    cpSync(join(this.directory, 'appendonlydir'), copy, { recursive: true });
    return copy;
  }

  /** Replaces the data on disk with a backup. The server must be stopped. */
  restore(backup: string): void {
    const folder = join(this.directory, 'appendonlydir');
    rmSync(folder, { recursive: true, force: true });
    cpSync(backup, folder, { recursive: true });
  }

  /** Stops the server and deletes its directory. */
  async end(): Promise<void> {
    this.#control?.disconnect();
    await this.kill();
    // A child process that rewrites the append-only file can still create files for a moment.
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 10 });
  }
}
