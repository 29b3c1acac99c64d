/**
 * A multi-process cluster as users run it: hosts, real nats-server and redis-server (flushing every commit), a gateway,
 * and an agent with simulated nodes.
 */
import { rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { RoleProcess } from '../../test/harness/cluster/cluster-processes.js';
import { freePort, NatsServer } from '../../test/harness/cluster/nats-server.js';
import { RedisServer } from '../../test/harness/cluster/redis-server.js';
import { newDataDirectory } from '../../test/harness/cluster/troupe-process.js';
import { targetOf } from '../harness/kubeconfig.js';
import { cpuMs } from '../harness/process-facts.js';
import { Subprocess } from '../harness/subprocess.js';
import { H2Connection } from '../load/h2-connection.js';
import { lineSplitter } from '../load/lines.js';
import { objectName } from '../load/object-name.js';
import type { PodResult, PodRun } from '../load/pod-load.js';
import { serverFlags } from './options.js';
import { podOf } from './templates.js';

export const NODES = 200;
const IN_FLIGHT = 128;
const AFTER_JOIN_MS = 8_000;

export type Component = 'hosts' | 'gateway' | 'agent' | 'NATS' | 'Redis';

export interface Round {
  readonly perSecond: number;
  /** Messages through NATS, per pod. */
  readonly messages: number;
  /**
   * CPU time per pod until it runs, summed over the processes of each component. It is more reliable than the rate on a
   * busy machine.
   */
  readonly cpuMs: Readonly<Record<Component, number>>;
}

export class ClusterSetting {
  readonly #folder = newDataDirectory();
  readonly #load = Subprocess.start('load/pod-load');
  readonly #boundAtMs = new Map<string, number>();
  #hosts: readonly RoleProcess[] = [];
  #gateway!: RoleProcess;
  #agent!: RoleProcess;
  #watch: H2Connection | undefined;

  private constructor(
    private readonly nats: NatsServer,
    private readonly redis: RedisServer,
    private readonly monitorPort: number,
  ) {}

  /** Resolves once the hosts have balanced their shards. */
  static async start(hosts: number): Promise<ClusterSetting> {
    const monitorPort = await freePort();
    const nats = await NatsServer.start({ config: `http: "127.0.0.1:${monitorPort}"` });
    const setting = new ClusterSetting(nats, await RedisServer.start(), monitorPort);
    await setting.#begin(hosts);
    return setting;
  }

  async #begin(hosts: number): Promise<void> {
    this.#hosts = Array.from({ length: hosts }, (_, i) => this.#role('host', `host-${i + 1}`));
    this.#gateway = this.#role('gateway', 'gateway', ['--api', `127.0.0.1:${await freePort()}`]);
    this.#agent = this.#role('node', 'node', ['--runtime', 'simulated', '--nodes', String(NODES)]);
    await Promise.all([...this.#hosts, this.#agent].map((one) => one.prints(/ ready after/)));
    await this.#gateway.prints(/kubeconfig +\S+/);
    this.#watch = await H2Connection.open(this.#target);
    const data = lineSplitter((line) => this.#seen(line));
    this.#watch.get('/api/v1/namespaces/default/pods?watch=1', { data, end: () => undefined });
    await pause(AFTER_JOIN_MS);
  }

  #role(role: 'host' | 'gateway' | 'node', name: string, flags: readonly string[] = []): RoleProcess {
    const store = role === 'node' ? [] : ['--store', this.redis.url];
    const all = ['--bus', this.nats.url, ...store, '--name', name, ...flags];
    return new RoleProcess(role, path.join(this.#folder, name), all, serverFlags());
  }

  get #target() {
    return targetOf(path.join(this.#gateway.dataDirectory, 'admin.kubeconfig'));
  }

  #seen(line: Buffer): void {
    if (!line.includes('"nodeName":"')) return;
    const name = objectName(line);
    if (name && !this.#boundAtMs.has(name)) this.#boundAtMs.set(name, performance.timeOrigin + performance.now());
  }

  /**
   * Creates the pods and waits until a watch shows all of them bound. They are not deleted: the nodes have capacity for
   * all rounds.
   */
  async round(prefix: string, count: number): Promise<Round> {
    this.#boundAtMs.clear();
    const messages = await this.#messages();
    const beforeMs = this.#cpuMs();
    const template = JSON.stringify(podOf('light', 'default', 'NAME'));
    const pace = { inFlight: IN_FLIGHT };
    const run: PodRun = { target: this.#target, namespace: 'default', prefix, count, template, pace };
    const { sentAtMs, failed } = await this.#load.ask<PodResult>(run);
    if (failed > 0) throw new Error(`${failed} creates were rejected`);
    const tookMs = (await this.#lastBoundMs(`${prefix}-`, count)) - sentAtMs[0]!;
    await pause(2_000); // Lets the pods start.
    const afterMs = this.#cpuMs();
    const perPod = Object.entries(afterMs).map(([part, ms]) => [part, (ms - beforeMs[part as Component]) / count]);
    return {
      perSecond: (count / tookMs) * 1_000,
      messages: ((await this.#messages()) - messages) / count,
      cpuMs: Object.fromEntries(perPod) as Record<Component, number>,
    };
  }

  async #lastBoundMs(prefix: string, count: number): Promise<number> {
    for (const until = Date.now() + 120_000; ; await pause(20)) {
      const ends = [...this.#boundAtMs].filter(([name]) => name.startsWith(prefix)).map(([, atMs]) => atMs);
      if (ends.length >= count) return Math.max(...ends);
      if (Date.now() > until) throw new Error(`${ends.length} of ${count} pods were bound`);
    }
  }

  #cpuMs(): Record<Component, number> {
    return {
      hosts: this.#hosts.reduce((sum, { pid }) => sum + cpuMs(pid), 0),
      gateway: cpuMs(this.#gateway.pid),
      agent: cpuMs(this.#agent.pid),
      NATS: cpuMs(this.nats.pid),
      Redis: cpuMs(this.redis.pid),
    };
  }

  async #messages(): Promise<number> {
    const answer = await fetch(`http://127.0.0.1:${this.monitorPort}/varz`);
    return ((await answer.json()) as { in_msgs: number }).in_msgs;
  }

  async stop(): Promise<void> {
    this.#watch?.close();
    await this.#load.stop();
    await Promise.all([this.#gateway, this.#agent, ...this.#hosts].map((one) => one.stop()));
    await Promise.all([this.nats.remove(), this.redis.end()]);
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
