/** A cluster of real processes to which hosts and gateways are added, with the counters of its NATS and Redis. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { ClusterProcesses, type RoleProcess } from '../../test/harness/cluster/cluster-processes.js';
import { freePort } from '../../test/harness/cluster/nats-server.js';
import { targetOf } from '../harness/kubeconfig.js';
import { Subprocess } from '../harness/subprocess.js';
import type { Target } from '../harness/target.js';
import type { SpreadResult, SpreadRun } from '../load/spread-creates.js';

/** New hosts claim nothing for 2 s, and then take over their shards in groups. */
const REBALANCE_MS = 8_000;
/** Hosts keep the routes of the shards that they have handed over for this long. */
const UNUSED_ROUTES_MS = 10_000;
/** The writer of Events pauses for at most 5 s. */
const EVENTS_QUIET_MS = 6_000;

export class GrowingCluster {
  readonly gateways: RoleProcess[];
  readonly load = Subprocess.start('load/spread-creates');

  private constructor(
    readonly processes: ClusterProcesses,
    private readonly monitorPort: number,
  ) {
    this.gateways = [processes.gateway];
  }

  /** Starts one host, one gateway and one agent process with that many simulated nodes. */
  static async start(nodes = 1, moreNodeFlags: readonly string[] = []): Promise<GrowingCluster> {
    const monitorPort = await freePort();
    const natsConfig = `http: "127.0.0.1:${monitorPort}"`;
    // bootstrap.cjs starts the benchmark with the same Node.js flags as a server.
    const execArgv = [...process.execArgv, ...moreNodeFlags];
    return new GrowingCluster(await ClusterProcesses.start({ hosts: 1, nodes, natsConfig, execArgv }), monitorPort);
  }

  get hosts(): readonly RoleProcess[] {
    return this.processes.hosts;
  }

  get targets(): Target[] {
    return this.gateways.map(({ dataDirectory }) => targetOf(path.join(dataDirectory, 'admin.kubeconfig')));
  }

  /** Starts the missing processes one by one, so that a small machine keeps its leases meanwhile. */
  async growTo(hosts: number, gateways: number): Promise<void> {
    const { processes } = this;
    const isRebalancing = processes.hosts.length < hosts;
    while (processes.hosts.length < hosts) {
      processes.hosts.push(processes.role('host', `host-${processes.hosts.length + 1}`));
      await processes.ready();
    }
    while (this.gateways.length < gateways) {
      const flags = ['--api', `127.0.0.1:${await freePort()}`];
      this.gateways.push(processes.role('gateway', `gateway-${this.gateways.length + 1}`, flags));
      await this.gateways.at(-1)!.prints(/kubeconfig +\S+/);
    }
    if (isRebalancing) await pause(REBALANCE_MS);
  }

  /** Starts a killed host again, and waits until it has its shards back. */
  async restartHost(host: RoleProcess): Promise<void> {
    host.start();
    await host.prints(/ ready after/);
    await pause(REBALANCE_MS + UNUSED_ROUTES_MS);
  }

  create(run: Omit<SpreadRun, 'targets'>, targets = this.targets): Promise<SpreadResult> {
    return this.load.ask<SpreadResult>({ ...run, targets } satisfies SpreadRun);
  }

  /** The payload bytes that NATS has delivered, and the scripts of any kind that Redis has run. */
  async counters(): Promise<{ bytes: number; scripts: number }> {
    const varz = (await (await fetch(`http://127.0.0.1:${this.monitorPort}/varz`)).json()) as { out_bytes: number };
    const commands = await this.processes.redis.control.info('commandstats');
    const calls = [...commands.matchAll(/^cmdstat_eval\w*:calls=(\d+)/gm)].map(([, count]) => Number(count));
    return { bytes: varz.out_bytes, scripts: calls.reduce((sum, count) => sum + count, 0) };
  }

  /** Read from Redis, because a list would make the gateway follow all Events. */
  async commitsOfEvents(): Promise<number> {
    return Number(await this.processes.redis.control.hget('{troupe//events}:meta', 'rev'));
  }

  async untilEventsWritten(): Promise<void> {
    for (let before = -1, now = await this.commitsOfEvents(); now !== before; now = await this.commitsOfEvents()) {
      before = now;
      await pause(EVENTS_QUIET_MS);
    }
  }

  /** What Redis and NATS have sent together. */
  async bytesSent(): Promise<number> {
    const stats = await this.processes.redis.control.info('stats');
    return Number(/total_net_output_bytes:(\d+)/.exec(stats)![1]) + (await this.counters()).bytes;
  }

  get lostLeases(): number {
    const logs = this.hosts.map(({ dataDirectory }) => readFileSync(path.join(dataDirectory, 'host.log'), 'utf8'));
    return logs.join().split('the host lease expired').length - 1;
  }

  async stop(): Promise<void> {
    await Promise.all([this.load.stop(), ...this.gateways.slice(1).map((gateway) => gateway.stop())]);
    await this.processes.stop();
  }
}
