/**
 * Measures how throughput grows with the processes of the limiting tier, each of which has a CPU quota. The control
 * runs have as many processes, but give all work to one of them, and must stay flat. It shows neither network limits
 * nor independent disks.
 */
import { whyNoCluster } from '../../test/harness/cluster-processes.js';
import { median } from '../harness/distribution.js';
import { CpuQuota } from '../../test/harness/cpu-quota.js';
import { type Figure, perSecond } from '../harness/report.js';
import { H2Connection } from '../load/h2-connection.js';
import { ObjectCounter } from '../load/object-counter.js';
import { READY } from '../load/pod-counter.js';
import { post, remove } from '../load/request.js';
import { LIMITING_CORES, type Round, runConfined, type Tier } from '../scale-out/confined-rounds.js';
import { GrowingCluster } from '../scale-out/growing-cluster.js';
import { deployment } from './rollout.js';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 5);
const sizes = (process.env['BENCH_SIZES'] ?? '1,2,4').split(',').map(Number);
const parts = (process.env['BENCH_PARTS'] ?? 'hosts,gateways,rollouts').split(',');
/** At a tenth of a core, one full garbage collection can take several seconds. */
const CREATES_MS = 12_000;
const IN_FLIGHT_PER_PROCESS = 64;
/** Enough for the compiler, and for a new gateway to stop following ConfigMaps. */
const WARM_UP_CREATES = 32_000;
const [NAMESPACES, REPLICAS, NODES] = [50, 4, 10];

type Say = (text: string) => void;

export async function scaleOut(say: Say): Promise<readonly Figure[]> {
  const why = whyNoCluster();
  if (why !== undefined) {
    say(why);
    return [];
  }
  const figures: Figure[] = [];
  for (const part of parts) {
    if (part !== 'hosts' && part !== 'gateways' && part !== 'rollouts')
      throw new Error(`unknown part ${part} in BENCH_PARTS; valid parts are hosts, gateways and rollouts`);
    const cluster = await GrowingCluster.start(part === 'rollouts' ? NODES : 1);
    try {
      CpuQuota.confine([cluster.load.pid], 1); // For its weight, so that other work does not slow the load.
      figures.push(...(await (part === 'rollouts' ? rollouts(cluster, say) : creates(cluster, part, say))));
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

/** Pods per second, from creating one Deployment in each namespace until all pods are ready. */
async function rollouts(cluster: GrowingCluster, say: Say): Promise<Figure[]> {
  const connection = await H2Connection.open(cluster.targets[0]!);
  const names = Array.from({ length: NAMESPACES }, (_, i) => `team-${i}`);
  const inEach = (act: (name: string, path: string) => Promise<unknown>) =>
    Promise.all(names.map((name) => act(name, `/apis/apps/v1/namespaces/${name}/deployments`)));
  await inEach((name) => post(connection, '/api/v1/namespaces', { metadata: { name } }));
  const pods = new ObjectCounter(connection, '/api/v1/pods', [READY]);
  const rollOut = async () => {
    await inEach((name, path) => post(connection, path, deployment(name, REPLICAS)));
    await pods.until(NAMESPACES * REPLICAS);
    return NAMESPACES * REPLICAS;
  };
  const cleanUp = async () => {
    await inEach((name, path) => remove(connection, `${path}/${name}?propagationPolicy=Background`));
    await pods.until(0);
  };
  const series = new Series(say);
  for (const size of sizes) {
    await cluster.growTo(size, 1);
    for (let warmUp = 0; warmUp < size + 1; warmUp++) await rollOut().then(cleanUp);
    const round = async () => {
      const result = await runConfined(cluster, 'hosts', rollOut);
      await cleanUp();
      return result;
    };
    await series.measure(`Pods rolled out until ready with ${size} of the hosts`, round);
  }
  connection.close();
  return series.figures;
}

/** Medians over the rounds, each compared with the first of the series. */
class Series {
  readonly figures: Figure[] = [];
  #baseline: number | undefined;

  constructor(private readonly say: Say) {}

  async measure(name: string, runRound: () => Promise<Round>): Promise<void> {
    const all: Round[] = [];
    for (let round = 1; round <= rounds; round++) {
      all.push(await runRound());
      this.say(`${name}, round ${round}: ${perSecond(all.at(-1)!.perSecond)}, ${describe(all.slice(-1))}`);
    }
    const rate = median(all.map((round) => round.perSecond));
    this.#baseline ??= rate;
    const limit = `${perSecond(this.#baseline)} (${sizes[0]} at ${LIMITING_CORES} cores)`;
    this.figures.push({ name, value: perSecond(rate), limit, ratio: rate / this.#baseline, note: describe(all) });
  }
}

function describe(all: readonly Round[]): string {
  const of = (field: keyof Round) => median(all.map((round) => round[field]));
  const percent = (field: keyof Round) => `${Math.round(of(field) * 100)} %`;
  const warning = of('throttled') < 0.5 ? '; NOT LIMITED BY THIS TIER' : '';
  return `busiest: ${Math.round(of('busiestMicros'))} µs each, throttled ${percent('throttled')}; others ${percent('othersThrottled')}${warning}`;
}
