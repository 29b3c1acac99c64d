/**
 * Measures how throughput grows with the processes of the limiting tier, each of which has a CPU quota. The control
 * runs have as many processes, but give all work to one of them, and must stay flat. It shows neither network limits
 * nor independent disks.
 */
import { whyNoCluster } from '../../test/harness/cluster/cluster-processes.js';
import { CpuQuota } from '../../test/harness/cluster/cpu-quota.js';
import type { Figure } from '../harness/report.js';
import { runConfined, type Tier } from '../scale-out/confined-rounds.js';
import { GrowingCluster } from '../scale-out/growing-cluster.js';
import { ROLLOUT_VARIANTS, rollouts } from '../scale-out/rollouts.js';
import { Series, sizes } from '../scale-out/series.js';

const PARTS = ['hosts', 'gateways', ...ROLLOUT_VARIANTS] as const;
const parts = process.env['BENCH_PARTS']?.split(',') ?? PARTS;
/** At a tenth of a core, one full garbage collection can take several seconds. */
const CREATES_MS = 12_000;
const IN_FLIGHT_PER_PROCESS = 64;
/** Enough for the compiler, and for a new gateway to stop following ConfigMaps. */
const WARM_UP_CREATES = 32_000;

type Say = (text: string) => void;

export async function scaleOut(say: Say): Promise<readonly Figure[]> {
  const why = whyNoCluster();
  if (why !== undefined) {
    say(why);
    return [];
  }
  const figures: Figure[] = [];
  for (const name of parts) {
    const part = PARTS.find((known) => known === name);
    if (!part) throw new Error(`unknown part ${name} in BENCH_PARTS; valid parts are ${PARTS.join(', ')}`);
    if (part !== 'hosts' && part !== 'gateways') {
      figures.push(...(await rollouts(part, say)));
      continue;
    }
    const cluster = await GrowingCluster.start();
    try {
      CpuQuota.confine([cluster.load.pid], 1); // For its weight, so that other work does not slow the load.
      figures.push(...(await creates(cluster, part, say)));
    } finally {
      await cluster.stop();
    }
  }
  return figures;
}

async function creates(cluster: GrowingCluster, tier: Tier, say: Say): Promise<Figure[]> {
  const series = new Series(say);
  const measure = (name: string, run: Parameters<GrowingCluster['create']>[0], targets = cluster.targets) => {
    const work = async () => (await cluster.create({ ...run, durationMs: CREATES_MS }, targets)).created;
    return series.measure(name, () => runConfined(cluster, tier, work));
  };
  for (const size of sizes) {
    await (tier === 'hosts' ? cluster.growTo(size, 1) : cluster.growTo(1, size));
    const inFlight = IN_FLIGHT_PER_PROCESS * size;
    await cluster.create({ inFlight, countMax: WARM_UP_CREATES });
    await measure(`Creates with ${size} of the ${tier}`, { inFlight });
  }
  const [size, inFlight] = [sizes.at(-1)!, IN_FLIGHT_PER_PROCESS];
  if (tier === 'hosts') await measure(`Control: ${size} hosts, all in one shard`, { inFlight, isOneShard: true });
  else await measure(`Control: ${size} gateways, all through one`, { inFlight }, cluster.targets.slice(0, 1));
  return series.figures;
}
