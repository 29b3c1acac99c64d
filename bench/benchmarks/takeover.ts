/** Measures what the death of one of four hosts costs, and the first list of a namespace on a new gateway. */
import { setTimeout as pause } from 'node:timers/promises';
import { hostOf } from '../../runtime/snapshots/incarnation.js';
import { typeTag } from '../../runtime/snapshots/redis/redis-keys.js';
import { parseClaim } from '../../runtime/snapshots/redis/redis-rows.js';
import type { RoleProcess } from '../../test/harness/cluster/cluster-processes.js';
import { median } from '../harness/distribution.js';
import { type Benchmark, type Figure, ms } from '../harness/report.js';
import { H2Connection } from '../load/h2-connection.js';
import { answerOf } from '../load/request.js';
import { GrowingCluster } from '../scale-out/growing-cluster.js';
import { createNamespaces, NAMESPACES, rollOut } from '../scale-out/large-pods.js';

type Say = (text: string) => void;

interface Cost {
  readonly ms: number;
  readonly bytes: number;
}

const ROUNDS = Number(process.env['BENCH_ROUNDS'] ?? 3);
const PODS_PER_NODE = 100;
/** Hosts drop the routes that they no longer need after 10 s. */
const SETTLE_MS = 12_000;
const FIRST_NAMESPACE = `/api/v1/namespaces/${NAMESPACES[0]}/pods`;

export const takeover: Benchmark = (say) => measure(Number(process.env['BENCH_PODS'] ?? 10_000), say);
export const largeTakeover: Benchmark = (say) => measure(100_000, say);

async function measure(pods: number, say: Say): Promise<readonly Figure[]> {
  const cluster = await GrowingCluster.start(Math.ceil(pods / PODS_PER_NODE) + 4 * ROUNDS);
  try {
    await cluster.growTo(4, 1);
    return [...(await measureTakeovers(cluster, pods, say)), await measureFirstList(cluster, pods)];
  } finally {
    await cluster.stop();
  }
}

async function measureTakeovers(cluster: GrowingCluster, pods: number, say: Say): Promise<Figure[]> {
  const connection = await H2Connection.open(cluster.targets[0]!);
  try {
    say(`starting ${pods} pods`);
    await createNamespaces(connection);
    await rollOut(connection, 'base', Math.ceil(pods / NAMESPACES.length));
    await cluster.untilEventsWritten();
    const podBytes = JSON.stringify(await answerOf(connection, FIRST_NAMESPACE)).length * NAMESPACES.length;
    const costs = { calm: [] as Cost[], pods: [] as Cost[], bidder: [] as Cost[] };
    // The calm rounds come first. A large cluster is still busy after a host's return, which would hide the delay.
    for (const kind of ['calm', 'pods', 'bidder'] as const)
      for (let round = 1; round <= ROUNDS; round++) {
        const victim = kind === 'calm' ? undefined : await findOwner(cluster, kind);
        costs[kind].push(await measureRollout(cluster, connection, `${kind}-${round}`, victim));
        say(`round ${round}, ${kind}: ${JSON.stringify(costs[kind].at(-1))}`);
      }
    const figuresOf = (victim: string, killed: readonly Cost[]): Figure[] => {
      const extra = (field: keyof Cost): number => medianOf(killed, field) - medianOf(costs.calm, field);
      const name = `${pods} pods, and ${victim} dies`;
      const limit = `${ms(medianOf(costs.calm, 'ms'))} (the rollout without a kill)`;
      return [
        { name: `${name}: delay of a rollout`, value: ms(extra('ms')), limit },
        { name: `${name}: bytes read`, value: `${(extra('bytes') / podBytes).toFixed(2)} of all pods` },
      ];
    };
    return [...figuresOf('the host with most', costs.pods), ...figuresOf("the scheduler's host", costs.bidder)];
  } finally {
    connection.close();
  }
}

const medianOf = (costs: readonly Cost[], field: keyof Cost): number => median(costs.map((cost) => cost[field]));

/** Returns the host with the most shards of the type. */
async function findOwner({ processes, hosts }: GrowingCluster, type: string): Promise<RoleProcess> {
  const claims = await processes.redis.control.hvals(`${typeTag('troupe', type)}:claims`);
  const owners = claims.map((claim) => hostOf(parseClaim(claim)!.token.incarnation));
  const countOf = (host: RoleProcess): number => owners.filter((name) => host.dataDirectory.endsWith(name)).length;
  return hosts.reduce((most, host) => (countOf(host) > countOf(most) ? host : most));
}

/** Starts one pod in each namespace, right after killing the victim. The victim is running again afterwards. */
async function measureRollout(
  cluster: GrowingCluster,
  connection: H2Connection,
  name: string,
  victim: RoleProcess | undefined,
): Promise<Cost> {
  const bytesBefore = await cluster.bytesSent();
  const startMs = performance.now();
  victim?.signal('SIGKILL');
  await rollOut(connection, name, 1);
  const tookMs = Math.round(performance.now() - startMs);
  await pause(SETTLE_MS);
  const bytes = (await cluster.bytesSent()) - bytesBefore;
  if (victim) await cluster.restartHost(victim);
  return { ms: tookMs, bytes };
}

async function measureFirstList(cluster: GrowingCluster, pods: number): Promise<Figure> {
  const timeFirst = async (path: string): Promise<number> => {
    await cluster.processes.restartGateway();
    const connection = await H2Connection.open(cluster.targets[0]!);
    const startMs = performance.now();
    await answerOf(connection, path).finally(() => connection.close());
    return performance.now() - startMs;
  };
  const times: number[] = [];
  for (let round = 1; round <= ROUNDS; round++) times.push(await timeFirst(FIRST_NAMESPACE));
  const allMs = await timeFirst('/api/v1/pods?limit=1');
  return {
    name: `First list of one namespace among ${pods} pods`,
    value: ms(median(times)),
    limit: `${ms(allMs)} (a page of all pods, which loads them)`,
    ratio: median(times) / allMs,
  };
}
