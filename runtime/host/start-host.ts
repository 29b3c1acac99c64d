/**
 * Joins a host to the cluster: it maintains a lease, claims its share of the shards and serves them. The composition
 * root creates the components; this file connects them and orders their start and stop.
 */
import type { Bus } from '../../bus/bus.js';
import type { KindCatalog } from '../kinds/kind-catalog.js';
import type { Clock } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { HostMembership } from '../shards/host-membership.js';
import type { OwnedShards } from '../shards/owned-shards.js';
import type { Placement } from '../shards/placement.js';
import { ShardClaims } from '../shards/shard-claims.js';
import type { ShardServer } from '../shards/shard-server.js';
import type { SnapshotStore } from '../snapshots/snapshot-store.js';
import type { ResourceCaches } from '../views/resource-cache.js';
import type { ActorHost } from './actor-host.js';
import type { ControllerHost } from './controller-host.js';
import type { GroupCommit } from './group-commit.js';
import { HeadPublisher } from './head-publisher.js';
import { IndexKeeper } from './index-keeper.js';
import type { Markers } from './markers.js';
import type { ResourceHost } from './resource-host.js';
import { ResourceShards } from './resource-shards.js';

/** The components that serve a host's shards. Admin reports read them too. */
interface HostComponents {
  readonly membership: HostMembership;
  readonly shards: OwnedShards;
  readonly commits: GroupCommit;
  readonly resources: ResourceHost;
  /** Its actor types must already be defined. */
  readonly actors: ActorHost;
  readonly controllers: ControllerHost;
  readonly placement: Placement;
}

export interface StartHostDependencies extends HostComponents {
  readonly bus: Bus;
  readonly store: SnapshotStore;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly kinds: KindCatalog;
  /** This process's caches, whose entries the actors' states share. */
  readonly caches: ResourceCaches;
  readonly markers: Markers;
}

export interface RunningHost extends HostComponents {
  readonly claims: ShardClaims;
  /** Hands all shards over to other hosts, then releases the lease. No request is lost. */
  leave(): Promise<void>;
}

/**
 * Resolves once the host is running, which may be before it owns any shard. Rejects only for errors that a retry cannot
 * fix.
 */
export async function startHost(dependencies: StartHostDependencies): Promise<RunningHost> {
  const { membership, shards, commits, resources, actors, controllers, placement } = dependencies;
  const { bus, store, clock, logger, kinds, caches, markers } = dependencies;
  const resourceShards = new ResourceShards({
    store,
    shards,
    host: resources,
    clock,
    logger,
    kinds,
    caches,
    placement,
  });
  const servers: readonly ShardServer[] = [resourceShards, actors, controllers];
  const claims = new ShardClaims({ store, bus, clock, logger, membership, shards, servers, placement });
  kinds.onChange(() => claims.requestRound());
  const ownedTypes = () => resourceShards.types.filter((type) => shards.token(type, 0) !== undefined);
  const heads = new HeadPublisher({
    clock,
    store,
    bus,
    ownedTypes,
    onGenerationBumpNeeded: () => claims.requestGenerationBump(),
  });
  const namespacedTypes = () => ownedTypes().filter((type) => kinds.byType(type)?.namespaced);
  const indexes = new IndexKeeper({ store, clock, logger, ownedTypes: namespacedTypes });
  claims.onServed((type, slots) => {
    if (slots.includes(0) && resourceShards.types.includes(type)) void heads.publishNow([type]);
  });
  await membership.start();
  for (const component of [claims, heads, markers, indexes]) component.start();
  const leave = async () => {
    for (const component of [heads, markers, indexes]) component.stop();
    await claims.leave();
    for (const component of [actors, controllers]) component.stop();
    await membership.stop();
  };
  return { membership, shards, commits, resources, actors, controllers, placement, claims, leave };
}
