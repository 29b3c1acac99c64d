/** Connects a host or a gateway to Redis. Agents do not load this file, and so not the Redis client. */
import { FollowedFile } from '../../runtime/process/followed-file.js';
import { RedisHostLeases } from '../../runtime/shards/redis-host-leases.js';
import { type ShardCounts, ShardLayout } from '../../runtime/shards/shard-layout.js';
import { WorkerLeaseThread } from '../../runtime/shards/worker-lease-thread.js';
import type { EncryptionPorts } from '../../runtime/snapshots/encryption/open-encryption.js';
import { RedisStore } from '../../runtime/snapshots/redis-store.js';
import type { StoreRoute } from '../../runtime/snapshots/redis/store-route.js';
import { routeWhenNeeded } from '../../runtime/snapshots/servers/route-when-needed.js';
import { StoreUnavailableError, StoreUnusableError } from '../../runtime/snapshots/snapshot-store.js';
import { loadEncryption } from '../control-plane/encryption.js';
import { STORE_ROUTE_FILE } from '../process/machine-directories.js';
import type { ProcessContext, ProcessPorts } from '../process/process-ports.js';
import { retryUntilAvailable } from './connections.js';
import { type ClusterOptions, findFollowedFile, storeSettings } from './settings.js';
import { findProcessStoreKey, isOfEmbeddedStore } from '../control-plane/store-key-file.js';
import { adoptKeyIfNew } from './store-key-adoption.js';
import { keepKeyOnceAdopted } from './keep-adopted-key.js';
import { forgetFingerprint } from '../control-plane/keep-store-key.js';

export interface OpenedStore {
  readonly store: RedisStore;
  /** The same store without its encryption. */
  readonly raw: RedisStore;
  /** The store key, if the store may adopt it. */
  readonly offeredKey: Buffer | undefined;
}

/** Throws StoreUnusableError or SettingsError. A read-only store waits until a host has created the cluster. */
export async function openStore(
  options: ClusterOptions,
  context: { readonly incarnation: string; readonly readOnly?: boolean },
  ports: ProcessContext,
  findPeerKeys?: EncryptionPorts['findPeerKeys'],
): Promise<OpenedStore> {
  const settings = storeSettings(options);
  const { clock, random, logger } = ports;
  const storeKey = findProcessStoreKey({ ...options, data: ports.dataDirectory });
  const encryption = await loadEncryption(options);
  const { limits } = encryption;
  const { cluster } = options;
  const opening = {
    ...settings,
    ...context,
    route: followRoute(options, ports),
    limits,
    cluster,
    clock,
    random,
    logger,
  };
  const home = await retryUntilAvailable(ports, () => RedisStore.open(opening));
  const route = async () => (await import('../../runtime/snapshots/redis/redis-server.js')).routeRedis(home, opening);
  const { readOnly = false } = context;
  let raw = home;
  try {
    raw = await retryUntilAvailable(ports, () => routeWhenNeeded(home, route, clock));
    // Nobody chose the key of an embedded store for this one, so nobody would keep it when that store is deleted.
    const offeredKey = readOnly || isOfEmbeddedStore(storeKey) ? undefined : storeKey.secret;
    if (offeredKey) await retryUntilAvailable(ports, () => adoptKeyIfNew(raw, offeredKey));
    const store = await retryUntilAvailable(ports, () =>
      encryption.wrap(raw, { clock, random, logger, readOnly, findPeerKeys, storeKey }),
    );
    void keepKeyOnceAdopted(raw, storeKey, ports);
    return { store, raw, offeredKey };
  } catch (error) {
    // Otherwise a supervisor would prefer this key to the one that an administrator brings.
    if (error instanceof StoreUnusableError) forgetFingerprint(storeKey.file);
    await raw.close();
    throw error;
  }
}

/** Reads the cluster's shard counts, and follows them until the process stops. */
export async function followLayout(store: RedisStore, context: ProcessContext): Promise<ShardLayout> {
  const read = async (): Promise<ShardCounts> => {
    const [format, counts] = await Promise.all([store.format(), store.shardCounts()]);
    // Otherwise a server that has lost the cluster would reset all counts.
    if (format === 0) throw new StoreUnavailableError('the store has no such cluster');
    return counts;
  };
  const layout = new ShardLayout(await retryUntilAvailable(context, read), read);
  layout.follow(context.clock);
  context.cleanups.push(() => layout.stop());
  return layout;
}

export function openLeases(options: ClusterOptions, ports: ProcessPorts): Promise<RedisHostLeases> {
  const { url, username, password, ca } = storeSettings(options);
  const { clock, random, logger } = ports;
  const route = followRoute(options, ports);
  return retryUntilAvailable(ports, () =>
    RedisHostLeases.open({ url, route, username, password, ca, cluster: options.cluster, clock, random, logger }),
  );
}

export function startLeaseThread(options: ClusterOptions, { clock, logger }: ProcessPorts): WorkerLeaseThread {
  const { url, username, password, ca } = storeSettings(options);
  const routeFile = findFollowedFile(options, STORE_ROUTE_FILE);
  const { cluster, storeCaFile: caFile } = options;
  return new WorkerLeaseThread({ url, routeFile, username, password, ca: ca?.(), caFile, cluster }, clock, logger);
}

export function followRoute(options: ClusterOptions, { clock }: ProcessPorts): FollowedFile<StoreRoute> | undefined {
  const file = findFollowedFile(options, STORE_ROUTE_FILE);
  return file === undefined ? undefined : new FollowedFile(file, clock);
}
