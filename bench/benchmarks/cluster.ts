/**
 * Measures a multi-process cluster on real nats-server and redis-server, with every commit flushed: creates through 1,
 * 2 and 3 hosts, and how long a client waits when a host is killed. The baselines are a single process, and batched
 * Redis commits alone.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { ClusterProcesses, whyNoCluster } from '../../test/harness/cluster/cluster-processes.js';
import { distributionOf, median } from '../harness/distribution.js';
import { targetOf } from '../harness/kubeconfig.js';
import { cpuMs } from '../harness/process-facts.js';
import { Subprocess } from '../harness/subprocess.js';
import { type Figure, ms, perSecond } from '../harness/report.js';
import type { Target } from '../harness/target.js';
import { TroupeServer } from '../harness/troupe-server.js';
import type { CreateResult, CreateRun } from '../load/create-load.js';
import type { RedisCommitsResult, RedisCommitsRun } from '../bare/redis-commits.js';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 3);
const kills = Number(process.env['BENCH_KILLS'] ?? 10);
const hostCounts = [1, 2, 3];
const bodyBytes = 2_048;
const run = { kind: 'configmap', inFlight: 128, warmUpCount: 2_000, measuredMs: 4_000 } as const;
const afterJoinMs = 6_000;
const afterKillMs = 6_000;

export async function cluster(say: (text: string) => void): Promise<readonly Figure[]> {
  const why = whyNoCluster();
  if (why !== undefined) {
    say(why);
    return [];
  }
  const load = Subprocess.start('load/create-load');
  const bare = Subprocess.start('bare/redis-commits');
  const embedded = await TroupeServer.start();
  const processes = await ClusterProcesses.start({ hosts: 1 });
  try {
    const target = targetOf(processes.kubeconfig);
    const figures: Figure[] = [];
    for (const hosts of hostCounts) {
      await joined(processes, hosts);
      const [ours, own, limits]: [number[], number[], number[]] = [[], [], []];
      const latencies: number[] = [];
      for (let round = 1; round <= rounds; round++) {
        const before = cpuOf(processes);
        const result = await creates(load, target);
        const cpu = cpuOf(processes).map((spent, i) => Math.round(((spent - before[i]!) * 1000) / result.all));
        for (const latency of result.latenciesMs) latencies.push(latency);
        ours.push(result.perSecond);
        own.push((await creates(load, embedded.target)).perSecond);
        const commits: RedisCommitsRun = {
          port: processes.redis.port,
          bodyBytes,
          inFlight: run.inFlight,
          measuredMs: 2_000,
        };
        limits.push((await bare.ask<RedisCommitsResult>(commits)).perSecond);
        say(
          `${hosts} hosts, round ${round}: ${perSecond(ours.at(-1)!)}, single process ${perSecond(own.at(-1)!)}, Redis alone ${perSecond(limits.at(-1)!)}; CPU per create in µs (gateway, NATS, Redis, hosts): ${cpu.join(', ')}`,
        );
      }
      figures.push(...figuresOf(hosts, ours, own, limits, latencies));
    }
    figures.push(await failOver(processes, load, target, say));
    return figures;
  } finally {
    await Promise.all([load.stop(), bare.stop(), embedded.stop(), processes.stop()]);
  }
}

/** Scales the cluster to `hosts` hosts and waits for the shards to rebalance. */
async function joined(processes: ClusterProcesses, hosts: number): Promise<void> {
  while (processes.hosts.length < hosts)
    processes.hosts.push(processes.role('host', `host-${processes.hosts.length + 1}`));
  await processes.ready();
  await pause(afterJoinMs);
}

function cpuOf({ gateway, nats, redis, hosts }: ClusterProcesses): number[] {
  return [gateway, nats, redis, ...hosts].map(({ pid }) => cpuMs(pid));
}

async function creates(load: Subprocess, target: Target): Promise<CreateResult> {
  const result = await load.ask<CreateResult>({ target, ...run } satisfies CreateRun);
  if (result.failed > 0) throw new Error(`${result.failed} creates were rejected`);
  return result;
}

function figuresOf(hosts: number, ours: number[], own: number[], limits: number[], latencies: number[]): Figure[] {
  const { p50, p99 } = distributionOf(latencies);
  const name = `Creates of a 2 kB ConfigMap through ${hosts} ${hosts === 1 ? 'host' : 'hosts'}`;
  const ratioTo = (others: readonly number[]) => median(ours.map((value, i) => value / others[i]!));
  const value = perSecond(median(ours));
  return [
    {
      name,
      value,
      limit: `${perSecond(median(own))} (single process)`,
      ratio: ratioTo(own),
      p50: ms(p50),
      p99: ms(p99),
    },
    {
      name: `${name}, compared with the store alone`,
      value,
      limit: `${perSecond(median(limits))} (Redis commits)`,
      ratio: ratioTo(limits),
    },
  ];
}

/**
 * For each kill, measures the longest wait of 16 concurrent creates. The baseline is the lease duration: a shard cannot
 * be claimed until its lease expires.
 */
async function failOver(
  processes: ClusterProcesses,
  load: Subprocess,
  target: Target,
  say: (text: string) => void,
): Promise<Figure> {
  const longest: number[] = [];
  for (let kill = 0; kill < kills; kill++) {
    const victim = processes.hosts[kill % processes.hosts.length]!;
    const loading = load.ask<CreateResult>({ ...run, target, inFlight: 16, warmUpCount: 0, measuredMs: afterKillMs });
    await pause(1_000);
    victim.signal('SIGKILL');
    const result = await loading;
    longest.push(result.latenciesMs.reduce((most, latency) => Math.max(most, latency), 0));
    say(
      `host kill ${kill + 1} of ${kills}: the slowest create took ${ms(longest.at(-1)!)}, ${result.failed} were rejected`,
    );
    await victim.stop('SIGKILL');
    victim.start();
    await processes.ready();
    await pause(afterJoinMs);
  }
  const { p50, p99 } = distributionOf(longest);
  return {
    name: 'Slowest create after one of 3 hosts is killed',
    value: ms(median(longest)),
    limit: '2,000 ms (lease duration)',
    ratio: median(longest) / 2_000,
    p50: ms(p50),
    p99: ms(p99),
    note: `${kills} kills`,
  };
}
