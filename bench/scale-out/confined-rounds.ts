/** Runs work while every process of a cluster is confined to a CPU quota, as if each had a small machine. */
import { CpuQuota } from '../../test/harness/cluster/cpu-quota.js';
import { cpuMs } from '../harness/process-facts.js';
import type { GrowingCluster } from './growing-cluster.js';

export type Tier = 'hosts' | 'gateways';

/** The quota of each process of the limiting tier, in cores. */
export const LIMITING_CORES = Number(process.env['BENCH_QUOTA'] ?? 0.1);
/** The other quotas are multiples of it: large enough not to limit four such processes, and 1.5 cores in all. */
const FACTORS = { otherTier: 5, nats: 2, redis: 2, agent: 2 };

export interface Round {
  readonly perSecond: number;
  /** The share of periods in which the busiest process of the limiting tier used up its quota. */
  readonly throttled: number;
  /** The same for the busiest of all other processes. */
  readonly othersThrottled: number;
  /** CPU time per unit of work in the busiest process of the limiting tier. */
  readonly busiestMicros: number;
  /** Other costs per unit of work, by description. */
  readonly perUnit?: Readonly<Record<string, number>>;
}

/** `work` resolves with how many units it has completed. Throws if a host loses its lease. */
export async function runConfined(cluster: GrowingCluster, tier: Tier, work: () => Promise<number>): Promise<Round> {
  const { nats, redis, nodes } = cluster.processes;
  const confine = (processes: readonly { readonly pid: number }[], factor: number) =>
    processes.map(({ pid }) => CpuQuota.confine([pid], factor * LIMITING_CORES));
  const limiting = confine(cluster[tier], 1);
  const others = [
    ...confine(cluster[tier === 'hosts' ? 'gateways' : 'hosts'], FACTORS.otherTier),
    ...confine([nats], FACTORS.nats),
    ...confine([redis], FACTORS.redis),
    ...confine(nodes, FACTORS.agent),
  ];
  try {
    const { lostLeases } = cluster;
    const cpuBefore = cluster[tier].map(({ pid }) => cpuMs(pid));
    const startedAt = performance.now();
    const done = await work();
    const perSecond = (done * 1000) / (performance.now() - startedAt);
    if (cluster.lostLeases > lostLeases) throw new Error('a host lost its lease; set a higher BENCH_QUOTA');
    const busiestMs = Math.max(...cluster[tier].map(({ pid }, i) => cpuMs(pid) - cpuBefore[i]!));
    const [throttled, othersThrottled] = [mostThrottled(limiting), mostThrottled(others)];
    return { perSecond, throttled, othersThrottled, busiestMicros: (busiestMs * 1000) / done };
  } finally {
    for (const quota of [...limiting, ...others]) quota.remove();
  }
}

const mostThrottled = (quotas: readonly CpuQuota[]): number =>
  Math.max(...quotas.map(({ periods: { all, throttled } }) => (all < 50 ? 0 : throttled / all)));
