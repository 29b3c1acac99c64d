/**
 * Runs the upstream Kubernetes control plane on 127.0.0.1 from binaries on the PATH, with stand-in kubelets and a
 * temporary data directory.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { Subprocess } from '../harness/subprocess.js';
import type { Target } from '../harness/target.js';
import { newDataDirectory } from '../harness/troupe-server.js';
import { H2Connection } from '../load/h2-connection.js';
import { answerOf } from '../load/request.js';
import {
  envtestFlagsOf,
  etcdUrlOf,
  flagsOf,
  type KubernetesBinary,
  kubernetesBinaries,
  type Ports,
  prepareDirectory,
} from './kubernetes-flags.js';
import type { KubeletsRun } from './stand-in-kubelets.js';

const START_MAX_MS = 300_000;
const LOOK_MS = 500;
/** envtest's own interval. */
const ENVTEST_LOOK_MS = 100;

/** Returns the required binaries that are not on the PATH. */
export function missingBinaries(wanted: readonly KubernetesBinary[] = kubernetesBinaries): readonly string[] {
  const folders = (process.env['PATH'] ?? '').split(path.delimiter);
  return wanted.filter((name) => !folders.some((folder) => existsSync(path.join(folder, name))));
}

export class KubernetesCluster {
  readonly #children = new Map<KubernetesBinary, ChildProcess>();
  #kubelets: Subprocess | undefined;

  private constructor(
    private readonly folder: string,
    readonly target: Target,
    private readonly ports: Ports,
    private readonly flags: Readonly<Record<KubernetesBinary, readonly string[]>>,
  ) {}

  /**
   * Resolves once the scheduler has placed a pod, which shows that it knows the nodes. If a component exits first,
   * rejects with the tail of its log.
   */
  static start(nodes: number): Promise<KubernetesCluster> {
    return KubernetesCluster.#create(flagsOf, (cluster) => cluster.#start(nodes));
  }

  /** Runs only etcd and kube-apiserver, and waits for what envtest waits for. */
  static startAsEnvtest(): Promise<KubernetesCluster> {
    return KubernetesCluster.#create(envtestFlagsOf, async (cluster) => {
      cluster.#run('etcd');
      const health = `${etcdUrlOf(cluster.ports)}/health`;
      await cluster.#until(
        'healthy etcd',
        async () => (await fetch(health).catch(() => undefined))?.ok,
        ENVTEST_LOOK_MS,
      );
      cluster.#run('kube-apiserver');
      await cluster.#until('healthy API server', () => isHealthy(cluster.target), ENVTEST_LOOK_MS);
      await cluster.#untilThereIs('/api/v1/namespaces/default', ENVTEST_LOOK_MS);
    });
  }

  static async #create(
    flags: typeof flagsOf,
    start: (cluster: KubernetesCluster) => Promise<void>,
  ): Promise<KubernetesCluster> {
    const folder = newDataDirectory();
    const [api = 0, etcd = 0, peer = 0] = await freePorts(3);
    const ports = { api, etcd, peer };
    const cluster = new KubernetesCluster(folder, prepareDirectory(folder, api), ports, flags(folder, ports));
    try {
      await start(cluster);
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  /** Excludes the stand-in kubelets. */
  get pids(): readonly number[] {
    return [...this.#children.values()].map(({ pid }) => pid!);
  }

  async #start(nodes: number): Promise<void> {
    this.#run('etcd');
    this.#run('kube-apiserver');
    await this.#untilThereIs('/api/v1/namespaces/default');
    this.#run('kube-controller-manager');
    this.#run('kube-scheduler');
    await this.#untilThereIs('/api/v1/namespaces/default/serviceaccounts/default');
    this.#kubelets = Subprocess.start('kubernetes/stand-in-kubelets');
    const run: KubeletsRun = { target: this.target, nodes };
    await this.#kubelets.ask(run);
  }

  #run(name: KubernetesBinary): void {
    const log = openSync(this.#logOf(name), 'w');
    const child = spawn(name, this.flags[name], { stdio: ['ignore', log, log] });
    closeSync(log);
    const kill = () => child.kill('SIGKILL');
    process.once('exit', kill);
    child.once('exit', () => process.off('exit', kill));
    this.#children.set(name, child);
  }

  #logOf(name: KubernetesBinary): string {
    return path.join(this.folder, `${name}.log`);
  }

  #untilThereIs(object: string, lookMs = LOOK_MS): Promise<void> {
    return this.#until(object, () => exists(this.target, object), lookMs);
  }

  async #until(what: string, isReached: () => Promise<boolean | undefined>, lookMs: number): Promise<void> {
    const endMs = performance.now() + START_MAX_MS;
    while (!(await isReached())) {
      for (const [name, child] of this.#children)
        if (hasEnded(child)) throw new Error(`${name} exited: ${readFileSync(this.#logOf(name), 'utf8').slice(-600)}`);
      if (performance.now() > endMs) throw new Error(`Kubernetes has no ${what} after ${START_MAX_MS} ms`);
      await pause(lookMs);
    }
  }

  async stop(): Promise<void> {
    await this.#kubelets?.stop();
    const running = [...this.#children.values()].filter((child) => !hasEnded(child));
    for (const child of running) child.kill('SIGKILL');
    await Promise.all(running.map((child) => once(child, 'exit')));
    rmSync(this.folder, { recursive: true, force: true });
  }
}

const hasEnded = ({ exitCode, signalCode }: ChildProcess): boolean => exitCode !== null || signalCode !== null;

async function exists(target: Target, object: string): Promise<boolean> {
  const connection = await H2Connection.open(target).catch(() => undefined);
  if (!connection) return false;
  const answer = await answerOf(connection, object).catch(() => undefined);
  connection.close();
  return answer !== undefined;
}

async function isHealthy(target: Target): Promise<boolean> {
  const connection = await H2Connection.open(target).catch(() => undefined);
  if (!connection) return false;
  let body = '';
  await new Promise<void>((end) => connection.get('/healthz', { data: (bytes) => (body += bytes.toString()), end }));
  connection.close();
  return body === 'ok';
}

async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const addresses = servers.map((server) => server.address());
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return addresses.map((address) => (typeof address === 'object' && address ? address.port : 0));
}
