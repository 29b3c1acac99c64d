/**
 * A gateway's `/readyz` checks, which keep load balancers from sending requests to a gateway that cannot serve them.
 */
import type { Bus } from '../../bus/bus.js';
import type { HealthCheck } from '../../gateway/discovery/health.js';
import { hostOf } from '../../runtime/snapshots/incarnation.js';
import type { RedisStore } from '../../runtime/snapshots/redis-store.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { slotsOf } from '../../runtime/snapshots/slots.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { HostAnnouncements } from './host-announcements.js';

/** Every cluster has this type, and it has few shards. */
const TYPE = 'namespaces';
/** With these, the shards of few types cover the hosts. They too always stay on the home server. */
const SAMPLED_TYPES = ['nodes', 'services'];

interface GatewayDependencies {
  readonly bus: Bus;
  readonly store: RedisStore;
  readonly caches: ResourceCaches;
  readonly hosts: HostAnnouncements;
}

export function gatewayChecks({ bus, store, caches, hosts }: GatewayDependencies): readonly HealthCheck[] {
  const readyz = ['readyz'] as const;
  return [
    { name: 'etcd', endpoints: readyz, failure: () => (store.connected ? undefined : 'Redis is unavailable') },
    { name: 'bus', endpoints: readyz, failure: () => (bus.isConnected() ? undefined : 'NATS is unavailable') },
    {
      name: 'store',
      endpoints: readyz,
      failure: () => checkStoreReadable(store, caches),
      warnings: () => store.writeWarnings(),
    },
    { name: 'hosts', endpoints: readyz, failure: () => checkHostRunning(store, hosts) },
    ...keyChecks(store),
  ];
}

/**
 * The check is called `etcd`, as in Kubernetes, because tools request it by name. The embedded store is healthy if a
 * type can be read.
 */
export function embeddedChecks(caches: ResourceCaches, store: SnapshotStore): readonly HealthCheck[] {
  const read = async () => {
    await (await caches.of(TYPE)).fresh();
    return undefined;
  };
  const warnings = (): readonly string[] => store.writeWarnings?.() ?? [];
  return [{ name: 'etcd', endpoints: ['readyz'], failure: read, warnings }, ...keyChecks(store)];
}

/** Named as in Kubernetes. A readiness check only: a restart would not help, since startup needs the KMS too. */
function keyChecks(store: SnapshotStore): readonly HealthCheck[] {
  return store.kmsError ? [{ name: 'kms-providers', endpoints: ['readyz'], failure: () => store.kmsError?.() }] : [];
}

/** A reply from Redis is not enough, because it may have lost the cluster's data. */
async function checkStoreReadable(store: RedisStore, caches: ResourceCaches): Promise<string | undefined> {
  if (!store.connected) return 'Redis is unavailable';
  await (await caches.of(TYPE)).fresh();
  return undefined;
}

/** One live host is enough, because it takes over the shards of the others. But each live host must be reachable. */
async function checkHostRunning(store: RedisStore, hosts: HostAnnouncements): Promise<string | undefined> {
  if (!store.connected) return undefined; // Reported by the `etcd` check.
  const [own, ...others] = await Promise.all([TYPE, ...SAMPLED_TYPES].map((type) => readLiveOwners(store, type)));
  if (own!.length === 0) return 'no host is running';
  return hosts.failure ?? hosts.findUnheard([...own!, ...others.flat()]);
}

async function readLiveOwners(store: RedisStore, type: string): Promise<string[]> {
  const owners = await Promise.all(Array.from({ length: slotsOf(type) }, (_, slot) => store.owner(type, slot)));
  return owners.flatMap(({ token, leaseExpired }) => (token && !leaseExpired ? hostOf(token.incarnation) : []));
}
