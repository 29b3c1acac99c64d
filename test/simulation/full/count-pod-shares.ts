/** Rolls out a Deployment in each of 100 namespaces, and counts each host's share of the pods and the bus's bytes. */
import { encode } from '../../../bus/codec.js';
import type { FullWorld } from './full-world.js';
import { NAMESPACES, REPLICAS, rollOut, runWithoutFaults } from './many-namespaces.js';

const IDLE_MS = 2_000;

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

export const countPodShares = (hosts: number): Promise<RolloutCounts> => runWithoutFaults(hosts, story);

async function story(cluster: FullWorld): Promise<RolloutCounts> {
  const { history } = cluster.audit;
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
