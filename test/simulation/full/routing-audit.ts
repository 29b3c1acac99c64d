/** Checks routed caches of pods and sharded controllers against the store. */
import { CONTROLLERS } from '../../../runtime/shards/shard-layout.js';
import { controllerType, namespaceShard } from '../../../runtime/snapshots/slots.js';
import { isSummary } from '../../../schemas/messages/pod-summary.js';
import { namespaceRoute, type Routes, SUMMARIES } from '../../../runtime/views/pod-routes.js';
import type { ResourceCache } from '../../../runtime/views/resource-cache.js';
import type { Pod } from '../../../schemas/meta/object.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { FullUser } from './full-user.js';
import type { FullWorld } from './full-world.js';

const REPLICA_SETS = controllerType('replicaset-controller');
const RESHARD_MS = 3_000;
const SETTLE_MS = 1_000;
const followed = new WeakSet<ResourceCache>();

/**
 * A cache that has reached a pod's last change has that state, if it has the pod at all. It must have the whole pod
 * if the host serves its node.
 */
export function checkRoutedCaches(cluster: FullWorld): void {
  const { server, audit, world } = cluster;
  for (const host of cluster.hosts.values()) {
    const cache = host.caches?.loaded('pods');
    if (!cache || !host.running || !server.isCurrent(cache.storeGeneration)) continue;
    if (!followed.has(cache))
      cache.subscribe((changes) => {
        const leaked = changes.find(({ entry }) => entry && isSummary(entry.bytes));
        if (leaked) world.fail(new Error(`no summary is taken for a pod: ${host.name} reported ${leaked.key}`));
      });
    followed.add(cache);
    for (const [key, { log, object }] of audit.history.current('pods')) {
      if (log.revision > cache.revision) continue;
      const whole = cache.get(key);
      if (whole && isSummary(whole.bytes)) world.broken('no summary is taken for a pod', `${host.name}: ${key}`);
      const isNeeded = host.servedNodes.has((object as Pod).spec.nodeName ?? '');
      const entry = isNeeded ? whole : cache.withSummaries!.get(key);
      if (entry ? entry.revision !== log.revision : isNeeded) world.broken(...outdated(host.name, cache, key));
    }
  }
}

const outdated = (host: string, cache: ResourceCache, key: string) =>
  ['a routed cache has every change on its routes', `${host} at ${cache.revision}: ${key}`] as const;

/** Valid only while there are no faults. */
export function checkPlacement(cluster: FullWorld): void {
  const layout = cluster.server.layout!.current;
  const type = 'replicasets.apps';
  for (const { name, running } of cluster.hosts.values())
    for (const namespace of ['default', 'shop', 'kube-system']) {
      const hasController = running!.controllers
        .slots(REPLICA_SETS)
        .includes(namespaceShard(namespace, layout.controllerShards));
      if (hasController && !running!.shards.token(type, layout.slotOf(type, `${namespace}/web`)))
        cluster.world.broken("a namespace's workloads are on its controllers' host", `${name}: ${namespace}`);
    }
}

/** Changes the controllers' shard count while there are no faults. No two counts may be in use at once. */
export async function reshardControllers(cluster: FullWorld, chance: SeededRandom): Promise<void> {
  const { counts } = cluster.server.layout!;
  const before = cluster.server.layout!.current.controllerShards;
  counts.set(CONTROLLERS, chance.pick([1, 2, 4, 8].filter((count) => count !== before)));
  for (const untilMs = cluster.world.elapsedMs + RESHARD_MS; cluster.world.elapsedMs < untilMs;) {
    await cluster.sleep(20);
    const inUse = [...cluster.hosts.values()].flatMap(({ running }) =>
      running?.controllers.slots(REPLICA_SETS).length ? [running.placement.slotsOf(REPLICA_SETS)] : [],
    );
    if (new Set(inUse).size > 1)
      cluster.world.broken('controllers run under one shard count', `counts in use: ${inUse.join(', ')}`);
  }
}

/** Every host starts to read a namespace's pods whole, while the others still send it their summaries. */
export async function widenRoutes(cluster: FullWorld, user: FullUser): Promise<void> {
  const borrowOnAllHosts = async (routes: Routes) => {
    const loans = [...cluster.hosts.values()].map(({ caches }) => caches!.borrow('pods', routes));
    return Promise.all(loans.map(async ({ cache, release }) => ({ cache: await cache, release })));
  };
  const summaries = await borrowOnAllHosts(SUMMARIES);
  await cluster.sleep(SETTLE_MS);
  cluster.faults.loseAnnouncements(SETTLE_MS);
  const whole = await borrowOnAllHosts(namespaceRoute('default'));
  const names = await user.burst(3);
  await cluster.sleep(SETTLE_MS / 2);
  for (const [key, { log }] of cluster.audit.history.current('pods'))
    if (key.startsWith('default/') && whole.some(({ cache }) => log.revision <= cache.revision && !cache.get(key)))
      cluster.world.broken('a reader has the pods on its routes whole', key);
  for (const { release } of [...summaries, ...whole]) release();
  await user.delete(names);
}
