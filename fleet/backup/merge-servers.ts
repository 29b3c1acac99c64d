/**
 * Copies a cluster from all its Redis servers, as of one moment, into the RDB file of a single server. Each type is
 * copied while it changes. Writes are then paused just long enough to read every type's revision, and each copy follows
 * its log up to that revision.
 */
import { once } from 'node:events';
import { chmodSync, renameSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import { Pending, waitFor } from '../../client/wait-for.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { RedisStore } from '../../runtime/snapshots/redis-store.js';
import { clusterTag } from '../../runtime/snapshots/redis/redis-keys.js';
import { RedisServer } from '../../runtime/snapshots/redis/redis-server.js';
import { RedisTypeCopy } from '../../runtime/snapshots/redis/redis-type-copy.js';
import { STORE_MAP_RECORD } from '../../runtime/snapshots/servers/route-when-needed.js';
import { HOME, readMap, serverOf } from '../../runtime/snapshots/servers/store-map.js';
import type { Newest } from '../../runtime/snapshots/snapshot-store.js';
import { programPath } from '../../server/dependencies/inspect-dependency.js';
import { dependencyProblem } from '../../server/dependencies/plan-dependencies.js';
import { storeAccess, type StoreOptions } from '../store/store-access.js';
import { type StoreSession, withStoreSession } from '../store/store-session.js';
import { withTemporaryRedis } from '../store/temporary-redis.js';

/** A quarter of a host's lease. Redis ends the pause by itself if this process dies. */
const PAUSE_MAX_MS = 500;
const PAUSE_TRIES_MAX = 5;
const PAGES_MAX = 20_000;
const POLL_MS = 100;
const UNMARKED = { move: 0, state: 'serving' } as const;
const INCOMING = { move: 1, state: 'incoming' } as const;

type Holders = ReadonlyMap<RedisServer, readonly string[]>;

/** `file` must be in a private directory. Needs as much memory as all servers use for the cluster. */
export function mergeServers(flags: StoreOptions, file: string, home?: RedisStore): Promise<void> {
  const merge = async (session: StoreSession): Promise<void> => {
    const { map, options } = session;
    if (map.move) throw new Error(`${map.move.type} is being moved to ${map.move.to}: try again when that has ended`);
    const problem = dependencyProblem('redis');
    if (problem) throw new Error(`cannot write the file on this machine. ${problem.cause}: ${problem.fix}`);
    const executable = programPath('redis');
    const [directory, database] = [path.dirname(file), Number(new URL(options.url).pathname.slice(1))];
    const redis = { executable, directory, database, port: await findFreePort(), cluster: options.cluster };
    await withTemporaryRedis({ ...redis, durability: 'memory' }, async (store) => {
      const target = new RedisServer(store, options.cluster);
      await copyTypes(session, target);
      await copyRecords(session.home, target);
      await save(target, options.clock);
    });
    chmodSync(path.join(directory, 'dump.rdb'), 0o600);
    renameSync(path.join(directory, 'dump.rdb'), file);
  };
  return withStoreSession(flags, merge, { readOnly: true, home });
}

/** Like `mergeServers`, but takes the types of the home server from the file `dump.rdb` in `directory`. */
export async function mergeWithSavedHome(flags: StoreOptions, directory: string, file: string): Promise<void> {
  const { cluster } = storeAccess(flags);
  const redis = { executable: programPath('redis'), directory, port: await findFreePort(), cluster };
  await withTemporaryRedis({ ...redis, durability: 'memory' }, (home) => mergeServers(flags, file, home));
}

async function listHolders({ home, map, server }: StoreSession): Promise<Holders> {
  const types = new Set([...(await home.store.types()), ...map.types.map(([type]) => type)]);
  return new Map([[server(HOME), []], ...Map.groupBy(types, (type) => server(serverOf(map, type)))]);
}

async function copyTypes(session: StoreSession, target: RedisServer): Promise<void> {
  const holders = await listHolders(session);
  const before = await readNewest(holders);
  const copies = new Map<string, RedisTypeCopy>();
  for (const [source, types] of holders)
    for (const type of types) {
      const { revision } = (await source.store.newest([type])).get(type)!;
      const copy = new RedisTypeCopy(source, target, { type, number: INCOMING.move }, revision);
      await target.swapMark(type, UNMARKED, INCOMING);
      for await (const _ of copy.copyObjects());
      await catchUp(copy);
      copies.set(type, copy);
    }
  // Guards are read before the pause: a later one could close a namespace that the file shows as active.
  for (const copy of copies.values()) await Promise.all([catchUp(copy), copy.copyFences()]);
  const cut = await readWhilePaused(holders, session.options.clock);
  const typesNow = [...(await listHolders(session)).values()].flat();
  for (const [type, copy] of copies) {
    copy.upTo = cut.get(type)!.revision;
    await catchUp(copy);
    await copy.copyMeta();
    await target.swapMark(type, INCOMING, UNMARKED);
  }
  const after = await readNewest(holders);
  const isSame = (type: string): boolean =>
    before.get(type)?.runId === after.get(type)?.runId &&
    before.get(type)?.storeGeneration === after.get(type)?.storeGeneration &&
    copies.has(type);
  if (!typesNow.every(isSame) || (await readMap(session.home)).lastMove !== session.map.lastMove)
    throw new Error(
      'a Redis server was restarted, or a type was added or moved, while the store was copied: try again',
    );
}

async function catchUp(copy: RedisTypeCopy): Promise<void> {
  for (let pages = 0; !(await copy.copyChanges()); pages++)
    if (pages === PAGES_MAX) throw new Error('the store changes faster than it can be copied: retry under less load');
}

async function readNewest(holders: Holders): Promise<ReadonlyMap<string, Newest>> {
  const parts = await Promise.all([...holders].map(([server, types]) => server.store.newest(types)));
  return new Map(parts.flatMap((part) => [...part]));
}

async function readWhilePaused(holders: Holders, clock: Clock): Promise<ReadonlyMap<string, Newest>> {
  const links = await Promise.all([...holders.keys()].map(({ store }) => store.reader()));
  let tries = 0;
  return waitFor({ deadlineMs: Infinity, intervalMs: PAUSE_MAX_MS, clock }, async () => {
    const startMs = clock.monotonic();
    try {
      await Promise.all(links.map((link) => link.call('CLIENT', 'PAUSE', PAUSE_MAX_MS, 'WRITE')));
      const cut = await readNewest(holders);
      if (clock.monotonic() - startMs < PAUSE_MAX_MS) return cut;
    } finally {
      await Promise.allSettled(links.map((link) => link.call('CLIENT', 'UNPAUSE')));
    }
    if (++tries < PAUSE_TRIES_MAX) return new Pending();
    throw new Error(`the Redis servers did not respond within ${PAUSE_MAX_MS} ms: retry under less load`);
  });
}

/** Without the map, the restored cluster has all types on its home server. */
async function copyRecords(home: RedisServer, target: RedisServer): Promise<void> {
  const [from, to] = [await home.store.reader(), await target.store.reader()];
  const tag = clusterTag(home.cluster);
  for (const key of [`${tag}:records`, `${tag}:cluster`, `${tag}:shards`]) {
    const fields = (await from.callBuffer('HGETALL', key)) as Buffer[];
    await to.call('DEL', key);
    if (fields.length > 0) await to.call('HSET', key, ...fields);
  }
  await to.call('HDEL', `${tag}:records`, STORE_MAP_RECORD);
}

/** Saves in the background, because a large file takes longer than a reply may. */
async function save({ store }: RedisServer, clock: Clock): Promise<void> {
  const link = await store.reader();
  await link.call('BGSAVE');
  const info = await waitFor({ deadlineMs: Infinity, intervalMs: POLL_MS, clock }, async () => {
    const text = (await link.call('INFO', 'persistence')) as string;
    return text.includes('rdb_bgsave_in_progress:1') ? new Pending() : text;
  });
  if (!info.includes('rdb_last_bgsave_status:ok'))
    throw new Error('Redis failed to write the copy of the store: check the free disk space');
}

async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}
