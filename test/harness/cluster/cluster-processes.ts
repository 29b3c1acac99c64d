/** Runs Troupe as separate processes: nats-server, redis-server, hosts, gateways and agents. */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { deadlineFor, waitForOutput } from '../deadlines.js';
import { findServer } from '../programs/debian-binary.js';
import { KubectlSession } from './kubectl-session.js';
import { freePort, NatsServer } from './nats-server.js';
import { RedisServer } from './redis-server.js';
import { newDataDirectory, noUpstream, runTroupe, troupeEntryPoint, type TroupeOptions } from './troupe-process.js';
import { removeAtExit } from './remove-at-exit.js';

const readyDeadlineMs = 240_000;
const stopDeadlineMs = deadlineFor();

export type RoleName = 'host' | 'gateway' | 'node';

/** Killed at exit, so that an aborted test leaves no process behind. */
const running = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

/** One process of a cluster. */
export class RoleProcess {
  #child: ChildProcess | undefined;
  #ended: Promise<number | null> = Promise.resolve(null);
  #output = '';

  constructor(
    readonly role: RoleName,
    readonly dataDirectory: string,
    private readonly flags: readonly string[],
    /** Flags for Node itself. */
    private readonly nodeFlags: readonly string[] = [],
  ) {
    mkdirSync(dataDirectory, { recursive: true });
    this.start();
  }

  get pid(): number {
    return this.#child!.pid!;
  }

  /** The output since the last start. */
  get output(): string {
    return this.#output;
  }

  /** Also restarts it after an exit, with the same name and data directory. */
  start(): void {
    this.#output = '';
    const line = [...this.nodeFlags, troupeEntryPoint, this.role, '--data', this.dataDirectory, ...this.flags];
    const child = spawn(process.execPath, line, { stdio: ['ignore', 'pipe', 'pipe'] });
    this.#child = child;
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (this.#output += chunk));
    running.add(child);
    this.#ended = new Promise((resolve) => child.once('close', resolve));
    void this.#ended.then(() => running.delete(child));
  }

  /** Resolves once the output matches. Rejects with the output if the process exits first. */
  async prints(pattern: RegExp): Promise<RegExpExecArray> {
    const child = this.#child!;
    // The exit code can arrive before the last output.
    const hasEnded = () => !running.has(child);
    const describe = () =>
      `troupe ${this.role} (exit: ${child.exitCode ?? child.signalCode}) did not print ${pattern}, ` +
      `but: ${this.#output}\n${this.log()}`;
    return waitForOutput(() => pattern.exec(this.#output), { hasEnded, describe }, readyDeadlineMs);
  }

  /** Returns the end of the log file. */
  log(): string {
    try {
      return readFileSync(path.join(this.dataDirectory, `${this.role}.log`), 'utf8').slice(-4_000);
    } catch {
      return '';
    }
  }

  signal(signal: NodeJS.Signals): void {
    this.#child!.kill(signal);
  }

  /** Resolves with the exit code, or null after a signal. */
  ended(): Promise<number | null> {
    return this.#ended;
  }

  /** Idempotent. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    const child = this.#child!;
    child.kill(signal);
    const late = setTimeout(() => child.kill('SIGKILL'), stopDeadlineMs);
    const code = await this.#ended;
    clearTimeout(late);
    return code;
  }
}

export interface ClusterOptions extends TroupeOptions {
  readonly hosts?: number;
  /** Additional configuration of nats-server. */
  readonly natsConfig?: string;
  /** Flags for Node.js itself, in every process. */
  readonly execArgv?: readonly string[];
  /** Additional flags for Node.js in the agents. */
  readonly nodeExecArgv?: readonly string[];
  /** Additional flags for the hosts. */
  readonly hostFlags?: readonly string[];
  /** Additional flags for the gateway. */
  readonly gatewayFlags?: readonly string[];
  /** Additional flags for the agent. */
  readonly nodeFlags?: readonly string[];
  /** Additional flags for the processes that use the store: hosts and gateways. */
  readonly storeFlags?: readonly string[];
  /** Gives the first hosts and the gateway a store key, as `troupe permissions` does. */
  readonly hasStoreKey?: boolean;
}

/** Returns the reason to skip a test if nats-server or redis-server is missing. */
export function whyNoCluster(): string | undefined {
  for (const program of ['nats-server', 'redis-server'] as const) {
    const found = findServer(program);
    if (found.binary === undefined) return found.why;
  }
  return undefined;
}

export class ClusterProcesses {
  readonly dataDirectory = newDataDirectory();
  readonly hosts: RoleProcess[] = [];
  readonly nodes: RoleProcess[] = [];
  gateway!: RoleProcess;

  private constructor(
    readonly nats: NatsServer,
    readonly redis: RedisServer,
    private readonly flags: readonly string[],
    private readonly storeFlags: readonly string[],
    private readonly execArgv: readonly string[],
    private readonly nodeExecArgv: readonly string[],
  ) {}

  /** Starts all processes at once. Resolves when each is ready. */
  static async start(options: ClusterOptions = {}): Promise<ClusterProcesses> {
    const nats = await NatsServer.start({ config: options.natsConfig ?? '' });
    const redis = await RedisServer.start().catch(async (error: unknown) => {
      await nats.stop();
      throw error;
    });
    const cluster = new ClusterProcesses(
      nats,
      redis,
      options.flags ?? [],
      options.storeFlags ?? [],
      options.execArgv ?? [],
      options.nodeExecArgv ?? [],
    );
    try {
      await cluster.#begin(options);
    } catch (error) {
      await cluster.stop();
      throw error;
    }
    return cluster;
  }

  async #begin(options: ClusterOptions): Promise<void> {
    const { runtime = 'simulated', nodes = 1, hosts = 2, gatewayFlags = [], nodeFlags = [] } = options;
    if (runtime === 'simulated') removeAtExit(this.dataDirectory); // Real pods have mounts in it.
    const hostNames = Array.from({ length: hosts }, (_, i) => `host-${i + 1}`);
    if (options.hasStoreKey) for (const name of [...hostNames, 'gateway']) this.#writeStoreKey(name);
    for (const name of hostNames) this.hosts.push(this.role('host', name, options.hostFlags));
    this.gateway = this.role('gateway', 'gateway', ['--api', `127.0.0.1:${await freePort()}`, ...gatewayFlags]);
    this.nodes.push(
      this.role('node', 'node', ['--runtime', runtime, '--nodes', String(nodes), ...noUpstream, ...nodeFlags]),
    );
    await this.ready();
  }

  #writeStoreKey(name: string): void {
    mkdirSync(path.join(this.dataDirectory, name), { recursive: true });
    writeFileSync(path.join(this.dataDirectory, name, 'store.key'), Buffer.alloc(32, 7).toString('base64'));
  }

  /** Starts another process. Wait for it with `ready` or `prints`. */
  role(role: RoleName, name: string, flags: readonly string[] = []): RoleProcess {
    const store = role === 'node' ? [] : ['--store', this.redis.url, ...this.storeFlags];
    const own = ['--bus', this.nats.url, ...store, '--name', name, ...this.flags, ...flags];
    const execArgv = role === 'node' ? [...this.execArgv, ...this.nodeExecArgv] : this.execArgv;
    return new RoleProcess(role, path.join(this.dataDirectory, name), own, execArgv);
  }

  async ready(): Promise<void> {
    await Promise.all([...this.hosts, ...this.nodes].map((one) => one.prints(/ ready after/)));
    await this.gateway.prints(/kubeconfig +\S+/);
  }

  /** The hosts keep running. */
  async restartGateway(): Promise<void> {
    await this.gateway.stop();
    this.gateway.start();
    await this.gateway.prints(/kubeconfig +\S+/);
  }

  get url(): string {
    return /API\s+(https:\S+)/.exec(this.gateway.output)![1]!;
  }

  get kubeconfig(): string {
    return path.join(this.gateway.dataDirectory, 'admin.kubeconfig');
  }

  get kubectl(): KubectlSession {
    return new KubectlSession(this.kubeconfig);
  }

  /** Removes all processes, containers and directories. Idempotent. */
  async stop(): Promise<void> {
    const gateways = this.gateway ? [this.gateway] : [];
    await Promise.all([...this.nodes, ...gateways].map((one) => one.stop()));
    await Promise.all(this.hosts.map((host) => host.stop()));
    for (const { dataDirectory } of this.nodes)
      await runTroupe(['down', '--purge', '--data', dataDirectory]).catch(() => undefined);
    await Promise.all([this.nats.remove(), this.redis.end()]);
    rmSync(this.dataDirectory, { recursive: true, force: true });
  }
}
