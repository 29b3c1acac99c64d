/** A real S3 server (SeaweedFS) that requires credentials. It can be killed, and started again with its data. */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { freePort } from '../cluster/nats-server.js';
import { provideWeed } from './backup-programs.js';

export interface S3Options {
  /** The S3 API's address: the loopback address, or one in the network namespace that `entering` enters. */
  readonly address?: string;
  /** A command prefix that does not fork. */
  readonly entering?: readonly string[];
}

const PORT_FLAGS = ['s3', 'master', 'volume', 'filer'].flatMap((part) => [`-${part}.port`, `-${part}.port.grpc`]);

export class S3Server {
  readonly credentials = {
    AWS_ACCESS_KEY_ID: randomBytes(10).toString('hex'),
    AWS_SECRET_ACCESS_KEY: randomBytes(20).toString('hex'),
  };
  readonly url: string;
  /** restic creates the bucket. */
  readonly target: string;
  readonly #directory = mkdtempSync(path.join(tmpdir(), 'troupe-s3-'));
  #child: ChildProcess | undefined;

  private constructor(
    private readonly options: Required<S3Options>,
    private readonly ports: readonly number[],
  ) {
    this.url = `http://${options.address}:${ports[0]}`;
    this.target = `s3:${this.url}/backups`;
    this.#allow(this.credentials.AWS_ACCESS_KEY_ID, this.credentials.AWS_SECRET_ACCESS_KEY);
  }

  #allow(accessKey: string, secretKey: string): void {
    const identity = {
      name: 'backups',
      credentials: [{ accessKey, secretKey }],
      actions: ['Admin', 'Read', 'Write', 'List'],
    };
    writeFileSync(path.join(this.#directory, 's3.json'), JSON.stringify({ identities: [identity] }));
  }

  static async start({ address = '127.0.0.1', entering = [] }: S3Options = {}): Promise<S3Server> {
    const ports = new Set<number>();
    while (ports.size < PORT_FLAGS.length) ports.add(await freePort());
    const server = new S3Server({ address, entering }, [...ports]);
    await server.restart();
    return server;
  }

  /** The content of a file for `--env-file`. */
  get envFile(): string {
    return Object.entries(this.credentials)
      .map(([key, value]) => `${key}=${value}\n`)
      .join('');
  }

  /** `entering` can name another network that has the same address. */
  async restart(entering = this.options.entering): Promise<void> {
    await this.kill();
    const directory = this.#directory;
    const [file, ...args] = [
      entering,
      ['setpriv', '--pdeathsig', 'KILL', provideWeed(), '-logtostderr', 'server', '-master.telemetry=false'],
      ['-ip=127.0.0.1', '-ip.bind=127.0.0.1', `-s3.ip.bind=${this.options.address}`, '-s3.port.iceberg=0'],
      ['-s3', `-s3.config=${directory}/s3.json`, `-dir=${directory}`],
      [`-s3.localSocket=${directory}/s3.sock`, `-filer.localSocket=${directory}/filer.sock`],
      ['-volume.max=100', '-volume.minFreeSpace=100MiB', '-master.volumeSizeLimitMB=1024'],
      PORT_FLAGS.map((flag, index) => `${flag}=${this.ports[index]}`),
    ].flat();
    const env = { PATH: process.env['PATH'], HOME: directory, AWS_EC2_METADATA_DISABLED: 'true' };
    const child = (this.#child = spawn(file!, args, { cwd: directory, env, stdio: ['ignore', 'ignore', 'pipe'] }));
    const awaited = new Set(['Start Seaweed S3 API Server', 'added volume server']);
    let log = '';
    await new Promise<void>((resolve, reject) => {
      child.once('error', reject).once('exit', () => reject(new Error(`SeaweedFS exited: ${log}`)));
      child.stderr.on('data', (chunk: Buffer) => {
        log = log.slice(-2_000) + chunk.toString();
        for (const line of awaited) if (log.includes(line)) awaited.delete(line);
        if (awaited.size === 0) resolve();
      });
    });
  }

  /** Restarts the server, which then refuses `credentials`. */
  revokeCredentials(): Promise<void> {
    this.#allow(randomBytes(10).toString('hex'), randomBytes(20).toString('hex'));
    return this.restart();
  }

  /** The server accepts connections, but answers nothing. */
  freeze(): void {
    this.#child?.kill('SIGSTOP');
  }

  async kill(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child?.kill('SIGKILL')) await once(child, 'exit');
  }

  /** Also deletes the data. */
  async stop(): Promise<void> {
    await this.kill();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
