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
import type { Homes } from '../shards/ranking.js';
import { ShardClaims } from '../shards/shard-claims.js';
import type { ShardServer } from '../shards/shard-server.js';
import type { SnapshotStore } from '../snapshots/snapshot-store.js';
import type { ResourceCaches } from '../views/resource-cache.js';
import type { ActorHost } from './actor-host.js';
import type { ControllerHost } from './controller-host.js';
import type { GroupCommit } from './group-commit.js';
import { Heads } from './heads.js';
import type { Markers } from './markers.js';
import type { ResourceHost } from './resource-host.js';
import { ResourceShards } from './resource-shards.js';

/** The components that serve a host's shards. Admin reports read them too. */
interface HostParts {
  readonly membership: HostMembership;
  readonly shards: OwnedShards;
  readonly commits: GroupCommit;
  readonly resources: ResourceHost;
  /** Its actor types must already be defined. */
  readonly actors: ActorHost;
  readonly controllers: ControllerHost;
  readonly homes: Homes;
}

export interface StartedWith extends HostParts {
  readonly bus: Bus;
  readonly store: SnapshotStore;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly kinds: KindCatalog;
  /** This process's caches, whose entries the actors' states share. */
  readonly caches: ResourceCaches;
  readonly markers: Markers;
}

export interface RunningHost extends HostParts {
  readonly claims: ShardClaims;
  /** Hands all shards over to other hosts, then releases the lease. No request is lost. */
  leave(): Promise<void>;
}

/**
 * Resolves once the host is running, which may be before it owns any shard. Rejects only for errors that a retry cannot
 * fix.
 */
export async function startHost(parts: StartedWith): Promise<RunningHost> {
  const { membership, shards, commits, resources, actors, controllers, homes } = parts;
  const { bus, store, clock, logger, kinds, caches, markers } = parts;
  const resourceShards = new ResourceShards({ store, shards, host: resources, logger, kinds, caches });
  const servers: readonly ShardServer[] = [resourceShards, actors, controllers];
  const claims = new ShardClaims({ store, bus, clock, logger, membership, shards, servers, homes });
  kinds.onChange(() => claims.round());
  const ownedTypes = () => resourceShards.types.filter((type) => shards.token(type, 0) !== undefined);
  const heads = new Heads({ clock, store, bus, ownedTypes, onRaiseDue: () => claims.raise() });
  claims.onServed((type, slots) => {
    if (slots.includes(0) && resourceShards.types.includes(type)) void heads.claimed([type]);
  });
  await membership.start();
  for (const part of [claims, heads, markers]) part.start();
  const leave = async () => {
    for (const part of [heads, markers]) part.stop();
    await claims.leave();
    for (const part of [actors, controllers]) part.stop();
    await membership.stop();
  };
  return { membership, shards, commits, resources, actors, controllers, homes, claims, leave };
}
