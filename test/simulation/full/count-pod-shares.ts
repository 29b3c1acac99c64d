/** Rolls out a Deployment in each of 100 namespaces, and counts each host's share of the pods and the bus's bytes. */
import { encode } from '../../../bus/codec.js';
import type { Deployment } from '../../../schemas/meta/object.js';
import { World } from '../../../simulator/world/world.js';
import { FullWorld } from './full-world.js';

const NAMESPACES = Array.from({ length: 100 }, (_, i) => `team-${i}`);
const IDLE_MS = 2_000;
const REPLICAS = 1;
/** Enough for the old and the new pods at once. */
const MACHINES = 24;

/** Fractions of all pod changes, and of all pods. */
export interface PodShare {
  readonly host: string;
  readonly hasAuctioneer: boolean;
  /** The changes that reached the host's cache with their object. */
  readonly followed: number;
  /** The changes that the host followed or, as the owner of the pod's shard, committed. */
  readonly followedOrCommitted: number;
  readonly cached: number;
  /** The pods that the host has whole or as summaries. */
  readonly known: number;
}

export interface RolloutCounts {
  readonly shares: readonly PodShare[];
  /** All that the bus delivers, less what it delivers to an idle cluster in the same time. */
  readonly bytesPerPod: number;
}

export async function countPodShares(hosts: number): Promise<RolloutCounts> {
  const world = new World(1);
  const cluster = new FullWorld(world, { hosts, gateways: 1, machines: MACHINES });
  let shares: RolloutCounts | undefined;
  story(cluster).then(
    (counted) => (shares = counted),
    (error: Error) => world.fail(error),
  );
  await world.run(() => shares !== undefined);
  if (!shares || world.failure) throw world.failure ?? new Error('the simulation stopped early');
  return shares;
}

async function story(cluster: FullWorld): Promise<RolloutCounts> {
  const { history } = cluster.audit;
  cluster.faults.isQuiet = true;
  cluster.startAll();
  await until(cluster, async () => history.current('nodes').size === MACHINES && !(await cluster.misplaced()).length);
  await inEachNamespace(cluster, (name) => ['POST', '/api/v1/namespaces', { metadata: { name } }]);
  await cluster.sleep(11_000); // Hosts keep the routes of shards that they have handed over for 10 s.
  const hosts = [...cluster.hosts.values()].map((host) => {
    const followed = new Set<number>();
    host.caches!.loaded('pods')!.subscribe((changes) => {
      for (const { kind, revision } of changes) if (kind !== 'marker') followed.add(revision);
    });
    return { host, followed };
  });
  const keys = new Map<number, string>();
  const auctioneer = hosts.find(({ host }) => host.running!.actors.names('auctioneer').length > 0)!.host;
  auctioneer.caches!.loaded('pods')!.withSummaries!.subscribe((changes) => {
    for (const { revision, key } of changes) keys.set(revision, key);
  });
  let bytes = 0;
  cluster.bus.onDelivery = (_, message) => (bytes += encode(message).length);
  await cluster.sleep(IDLE_MS);
  const idleBytesPerMs = bytes / IDLE_MS;
  const startMs = cluster.world.elapsedMs - IDLE_MS;
  await rollOut(cluster, 'POST', 1);
  await rollOut(cluster, 'PUT', 2);
  const bytesPerPod =
    (bytes - idleBytesPerMs * (cluster.world.elapsedMs - startMs)) / (2 * REPLICAS * NAMESPACES.length);
  const shares = hosts.map(({ host, followed }) => {
    const isOwn = (key: string) =>
      host.running!.shards.token('pods', host.running!.placement.slotOf('pods', key)) !== undefined;
    return {
      host: host.name,
      hasAuctioneer: host === auctioneer,
      followed: followed.size / keys.size,
      followedOrCommitted: [...keys].filter(([at, key]) => followed.has(at) || isOwn(key)).length / keys.size,
      cached: host.caches!.loaded('pods')!.list().length / history.current('pods').size,
      known: host.caches!.loaded('pods')!.size / history.current('pods').size,
    };
  });
  return { shares, bytesPerPod };
}

async function rollOut(cluster: FullWorld, method: 'POST' | 'PUT', version: number): Promise<void> {
  const labels = { app: 'web' };
  const containers = [{ name: 'main', image: 'demo:1', env: [{ name: 'VERSION', value: String(version) }] }];
  const template = { metadata: { labels }, spec: { containers, terminationGracePeriodSeconds: 1 } };
  const body = { metadata: { name: 'web' }, spec: { replicas: REPLICAS, selector: { matchLabels: labels }, template } };
  const path = (namespace: string) => `/apis/apps/v1/namespaces/${namespace}/deployments`;
  await inEachNamespace(cluster, (name) => [method, method === 'PUT' ? `${path(name)}/web` : path(name), body]);
  const { history } = cluster.audit;
  const isComplete = ({ status }: Deployment) =>
    status?.observedGeneration === version && status.updatedReplicas === REPLICAS && status.readyReplicas === REPLICAS;
  await until(
    cluster,
    () =>
      [...history.current('deployments.apps').values()].every(({ object }) => isComplete(object as Deployment)) &&
      history.current('pods').size === REPLICAS * NAMESPACES.length,
  );
}

async function inEachNamespace(cluster: FullWorld, request: (name: string) => [string, string, object]) {
  for (const answer of await Promise.all(NAMESPACES.map((name) => cluster.gateways[0]!.request(...request(name)))))
    if (answer.kind !== 'answered' || answer.code >= 300) throw new Error(`request failed: ${JSON.stringify(answer)}`);
}

async function until(cluster: FullWorld, isTrue: () => boolean | Promise<boolean>): Promise<void> {
  for (let waitedMs = 0; !(await isTrue()); waitedMs += 500) {
    if (waitedMs > 60_000) throw new Error(`not within 60 s: ${String(isTrue)}`);
    await cluster.sleep(500);
  }
}
