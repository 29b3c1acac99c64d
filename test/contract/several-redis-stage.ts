/** A cluster of two real Redis servers with the users of `troupe permissions`, and its administrator's commands. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import type { ExecutionContext } from 'ava';
import { serverUserLines, storeUserLine } from '../../fleet/permissions/redis-users.js';
import type { StoreOptions } from '../../fleet/store/store-access.js';
import { addServer } from '../../fleet/store/store-servers.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { routeRedis } from '../../runtime/snapshots/redis/redis-server.js';
import { RedisStore, type RedisStoreOptions } from '../../runtime/snapshots/redis-store.js';
import { routeWhenNeeded } from '../../runtime/snapshots/servers/route-when-needed.js';
import type { OwnerToken, SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { waitFor } from '../harness/deadlines.js';
import type { RedisServer } from '../harness/cluster/redis-server.js';
import { startRedis } from './redis-stage.js';
import { TYPE } from './store-entries.js';

export const CLUSTER = 'test';
export const SERVER_USERS = serverUserLines({ admin: 'admin-secret', replica: 'replica-secret' });
const CLUSTER_USERS = (['host', 'gateway'] as const).map((role) => storeUserLine(CLUSTER, role, role, 'secret'));

export const adminUrl = ({ port }: RedisServer): string => `redis://troupe.admin:admin-secret@127.0.0.1:${port}`;

export function adminFlags({ port, directory }: RedisServer): StoreOptions {
  const storePasswordFile = path.join(directory, 'password');
  writeFileSync(storePasswordFile, 'admin-secret', { mode: 0o600 });
  return { fleet: directory, store: `redis://troupe.admin@127.0.0.1:${port}`, storePasswordFile, cluster: CLUSTER };
}

export interface SeveralServers {
  readonly home: RedisServer;
  readonly second: RedisServer;
  readonly flags: StoreOptions;
  /** A host's store, which was opened before the second server was added. */
  readonly host: RedisStore;
}

export async function startSeveral(t: ExecutionContext): Promise<SeveralServers> {
  const [home, second] = await Promise.all([
    startRedis(t, { acl: [...SERVER_USERS, ...CLUSTER_USERS] }),
    startRedis(t, { acl: SERVER_USERS }),
  ]);
  const host = await openAs(t, home, 'host');
  const flags = adminFlags(home);
  await addServer('second', second.url, flags);
  return { home, second, flags, host };
}

/** Opens the store as a host or gateway does. It is closed with the test. */
export async function openAs(
  t: ExecutionContext,
  home: RedisServer,
  role: 'host' | 'gateway',
  more: Partial<RedisStoreOptions> = {},
): Promise<RedisStore> {
  const options: RedisStoreOptions = {
    url: home.url,
    username: `${CLUSTER}.${role}`,
    password: 'secret',
    cluster: CLUSTER,
    incarnation: `${role}~1`,
    readOnly: role === 'gateway',
    durability: { level: 'fsync' },
    clock: new SystemClock(),
    random: new SystemRandom(),
    logger: silentLogger,
    ...more,
  };
  const opened = await RedisStore.open(options);
  const store = await routeWhenNeeded(opened, () => routeRedis(opened, options), options.clock);
  t.teardown(() => store.close());
  return store;
}

/** Bumps and claims slot 0 until that succeeds, as a host does. */
export async function reclaim(store: SnapshotStore, type = TYPE): Promise<OwnerToken> {
  let token: OwnerToken | undefined;
  await waitFor(async () => {
    await store.bumpGeneration([type, 'bidder'], 0).catch(() => {});
    token = (await store.claim(type, [0], 'host~1').catch(() => undefined))?.get(0);
    return token !== undefined;
  });
  return token!;
}
