/**
 * How processes of a multi-process cluster stay in sync over NATS and Redis. This is the only part of their wiring that
 * differs from the embedded control plane.
 */
import { SharedHeartbeats } from '../../actors/node-links/shared-heartbeats.js';
import { createAskIdGenerator } from '../../runtime/actor/ask-ids.js';
import { ChangePublisher } from '../../runtime/host/change-publisher.js';
import type { CrdWatcher } from '../../runtime/kinds/crd-watcher.js';
import type { HostLeases } from '../../runtime/shards/host-leases.js';
import { HostMembership } from '../../runtime/shards/host-membership.js';
import type { LeaseThread } from '../../runtime/shards/shared-lease.js';
import type { ShardLayout } from '../../runtime/shards/shard-layout.js';
import { ROUTED_TYPES } from '../../runtime/views/pod-routes.js';
import { RoutedType } from '../../runtime/views/routed-type.js';
import { ChangeFeeds, type FeedPorts } from '../../runtime/views/change-feeds.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { mailbox } from '../../schemas/limits.js';
import type { Sharing } from '../wiring/wiring-ports.js';

export interface ReaderSharing extends Sharing {
  readonly feeds: ChangeFeeds;
}

export interface HostSharing extends ReaderSharing {
  readonly membership: HostMembership;
  readonly heartbeats: SharedHeartbeats;
}

/** For a gateway, which owns no shards. */
export function readerSharing(ports: FeedPorts, feeds = new ChangeFeeds(ports)): ReaderSharing {
  ports.bus.onGap(() => feeds.resync());
  const caches = { soleWriter: false, feeds, waitsForStore: true };
  return { feeds, caches, askOptions: { newId: createAskIdGenerator(ports.random) } };
}

/** Stops following CRDs and change feeds. */
export function stopFollowing(definitions: CrdWatcher, { feeds, caches }: ReaderSharing): void {
  definitions.stop();
  feeds.stop();
  caches.metadataFeeds?.stop();
}

export interface HostIdentity {
  /** Stable across restarts and unique in the cluster. Shards are assigned by this name. */
  readonly host: string;
  readonly leases: HostLeases;
  readonly leaseThread: LeaseThread;
  /** These two are announced. See HostAnnouncement. */
  readonly settings?: Readonly<Record<string, string>>;
  readonly lacksSubscriptions?: () => boolean;
  /** Whether API clients watch through this process. Only then do its caches keep past changes, and all pods. */
  readonly isWatched: boolean;
}

export function hostSharing(
  ports: FeedPorts & { readonly store: SnapshotStore; readonly layout?: ShardLayout | undefined },
  { isWatched, ...identity }: HostIdentity,
): HostSharing {
  const { bus, clock, logger, layout } = ports;
  const membership = new HostMembership({ ...ports, ...identity });
  // A gateway in the same process lists all pods.
  const routed = layout && !isWatched ? routedFeeds(ports, membership) : undefined;
  const { feeds, caches, askOptions } = readerSharing(ports, routed);
  const metadataFeeds = ChangeFeeds.ofMetadata(ports);
  bus.onGap(() => metadataFeeds.resync());
  return {
    feeds,
    caches: { ...caches, metadataFeeds, ...(isWatched ? {} : { windowChangesMax: 0, waitsForStore: false }) },
    askOptions: { ...askOptions, mayAct: () => membership.mayAct() },
    onCommits: new ChangePublisher(bus, logger, feeds, metadataFeeds, membership),
    heartbeats: new SharedHeartbeats(bus, clock),
    userMessagesMax: () => (membership.isBehind ? mailbox.behindUserMessagesMax : Number.POSITIVE_INFINITY),
    recordsClock: { monotonic: () => membership.runningMs() },
    membership,
  };
}

function routedFeeds(ports: FeedPorts, membership: HostMembership): ChangeFeeds {
  const route = (type: string): RoutedType =>
    new RoutedType({
      ...ports,
      host: membership.host,
      type,
      announce(routes) {
        membership.routes = { ...membership.routes, [type]: routes?.toString() };
        membership.announce();
      },
      isOnlyHost: () => membership.recentHosts().join() === membership.host,
      feed: () => feeds.routedFeed(type),
    });
  const feeds: ChangeFeeds = ChangeFeeds.withRoutes(ports, new Map(ROUTED_TYPES.map((type) => [type, route(type)])));
  return feeds;
}
