/**
 * `npm run check -- fan-out` counts, on real processes, what one write costs from 1 to 8 hosts and gateways: the bytes
 * that NATS delivers, and the scripts that Redis runs. Both include all background work. It fails if the bytes grow by
 * more than 30 %, or if commits are not batched.
 */
import { cache as limits } from '../../schemas/limits.js';
import { Progress } from '../../server/process/progress.js';
import { pathOf } from '../load/bodies.js';
import { H2Connection } from '../load/h2-connection.js';
import { answerOf } from '../load/request.js';
import { GrowingCluster } from './growing-cluster.js';

const SIZES = [1, 8];
const WRITES = 4_000;
const IN_FLIGHT_PER_GATEWAY = 64;
const GROWTH_MAX = 1.3;
const SCRIPTS_PER_WRITE_MAX = 0.25;

const progress = new Progress();

interface Counts {
  readonly bytes: number;
  readonly scripts: number;
}

async function count(cluster: GrowingCluster): Promise<Counts> {
  const before = await cluster.counters();
  const inFlight = IN_FLIGHT_PER_GATEWAY * cluster.gateways.length;
  const { created } = await cluster.create({ inFlight, countMax: WRITES });
  const after = await cluster.counters();
  return { bytes: (after.bytes - before.bytes) / created, scripts: (after.scripts - before.scripts) / created };
}

/** Counts while one client watches all ConfigMaps of the namespace through the first gateway. */
async function countWatched(cluster: GrowingCluster): Promise<Counts> {
  const connection = await H2Connection.open(cluster.targets[0]!);
  const list = (await answerOf(connection, `${pathOf.configmap}?limit=1`)) as { metadata: { resourceVersion: string } };
  const watch = `${pathOf.configmap}?watch=1&resourceVersion=${list.metadata.resourceVersion}`;
  connection.get(watch, { data() {}, end() {} });
  return count(cluster).finally(() => connection.close());
}

async function measure(size: number): Promise<Record<'unwatched' | 'watched', Counts>> {
  const cluster = await progress.step('Starting a cluster', () => GrowingCluster.start());
  try {
    await progress.step(`Growing to ${size} hosts and gateways`, () => cluster.growTo(size, size));
    // A gateway follows ConfigMaps from its start, until this many have changed.
    await cluster.create({ inFlight: 64, countMax: 2 * limits.unreadChangesMin });
    const unwatched = await progress.step(`Counting ${WRITES} writes without a watch`, () => count(cluster));
    const watched = await progress.step(`Counting ${WRITES} writes with a watch`, () => countWatched(cluster));
    return { unwatched, watched };
  } finally {
    await cluster.stop();
  }
}

let first: Awaited<ReturnType<typeof measure>> | undefined;
for (const size of SIZES) {
  const counts = await measure(size);
  first ??= counts;
  for (const load of ['unwatched', 'watched'] as const) {
    const { bytes, scripts } = counts[load];
    const growth = bytes / first[load].bytes;
    const isWithinLimits = growth <= GROWTH_MAX && scripts <= SCRIPTS_PER_WRITE_MAX;
    const figures = `${Math.round(bytes)} bytes (× ${growth.toFixed(2)}) and ${scripts.toFixed(3)} scripts per write`;
    process.stdout.write(`${isWithinLimits ? 'ok' : 'FAILED'}  ${size} hosts and gateways, ${load}: ${figures}\n`);
    if (!isWithinLimits) process.exitCode = 1;
  }
}
