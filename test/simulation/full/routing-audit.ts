/** Checks routed caches of pods and sharded controllers against the store. */
import { CONTROLLERS } from '../../../runtime/shards/shard-layout.js';
import { controllerType } from '../../../runtime/snapshots/slots.js';
import type { ResourceCache } from '../../../runtime/views/resource-cache.js';
import type { Pod } from '../../../schemas/meta/object.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { FullWorld } from './full-world.js';

const REPLICA_SETS = controllerType('replicaset-controller');
const RESHARD_MS = 3_000;

/**
 * A cache that has reached a pod's last change has that state, if it has the pod at all. It must have the pod if the
 * host serves its node.
 */
export function checkRoutedCaches(cluster: FullWorld): void {
  const { server, audit, world } = cluster;
  for (const host of cluster.hosts.values()) {
    const cache = host.caches?.loaded('pods');
    if (!cache || !host.running || !server.isCurrent(cache.storeGeneration)) continue;
    for (const [key, { log, object }] of audit.history.current('pods')) {
      if (log.revision > cache.revision) continue;
      const entry = cache.get(key);
      const isNeeded = host.servedNodes.has((object as Pod).spec.nodeName ?? '');
      if (entry ? entry.revision !== log.revision : isNeeded) world.broken(...outdated(host.name, cache, key));
    }
  }
}

const outdated = (host: string, cache: ResourceCache, key: string) =>
  ['a routed cache has every change on its routes', `${host} at ${cache.revision}: ${key}`] as const;

/** Changes the controllers' shard count while there are no faults. No two counts may be in use at once. */
export async function reshardControllers(cluster: FullWorld, chance: SeededRandom): Promise<void> {
  const { counts } = cluster.server.layout!;
  const before = counts.get(CONTROLLERS) ?? 8;
  counts.set(CONTROLLERS, chance.pick([1, 2, 4, 8].filter((count) => count !== before)));
  for (const untilMs = cluster.world.elapsedMs + RESHARD_MS; cluster.world.elapsedMs < untilMs; ) {
    await cluster.sleep(20);
    const inUse = [...cluster.hosts.values()].flatMap(({ running }) =>
      running?.controllers.slots(REPLICA_SETS).length ? [running.placement.slotsOf(REPLICA_SETS)] : [],
    );
    if (new Set(inUse).size > 1)
      cluster.world.broken('controllers run under one shard count', `counts in use: ${inUse.join(', ')}`);
  }
}
