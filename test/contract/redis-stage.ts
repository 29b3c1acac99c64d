/**
 * A Redis store with its own server, for contract tests. `reopen` kills the server with SIGKILL and restarts it from
 * the append-only file. The first client then bumps the generation.
 */
import type { ExecutionContext } from 'ava';
import type { Redis } from 'ioredis';
import { silentLogger } from '../../runtime/process/logger.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { HEAD_MARK } from '../../runtime/snapshots/redis/commit-script.js';
import { type RedisStoreOptions, RedisStore } from '../../runtime/snapshots/redis-store.js';
import { waitFor } from '../harness/deadlines.js';
import { RedisServer, type RedisServerOptions } from '../harness/cluster/redis-server.js';
import type { OpenStage, StoreStage } from './snapshot-store.js';

export function openRedisStore(server: { url: string }, options: Partial<RedisStoreOptions> = {}): Promise<RedisStore> {
  return RedisStore.open({
    url: server.url,
    cluster: 'test',
    incarnation: 'test~1',
    durability: { level: 'fsync' },
    clock: new SystemClock(),
    random: new SystemRandom(),
    logger: silentLogger,
    ...options,
  });
}

/** The server stops with the test. */
export async function startRedis(t: ExecutionContext, options?: RedisServerOptions): Promise<RedisServer> {
  const server = await RedisServer.start(options);
  t.teardown(() => server.end());
  return server;
}

/** The store is closed with the test. */
export async function openStore(
  t: ExecutionContext,
  server: { url: string },
  options: Partial<RedisStoreOptions> = {},
): Promise<RedisStore> {
  const store = await openRedisStore(server, options);
  t.teardown(() => store.close());
  return store;
}

export const openRedis: OpenStage = async (limits) => {
  const server = await RedisServer.start();
  const opened: RedisStore[] = [];
  const stage = async (life: number, raised: boolean): Promise<StoreStage> => {
    const incarnation = `life-${life}`;
    const store = await openRedisStore(server, { incarnation, limits });
    opened.push(store);
    if (raised) await store.bumpGeneration(await store.types(), 0);
    return {
      store,
      incarnation,
      runId: /run_id:(\w+)/.exec(await server.control.info('server'))?.[1] ?? '',
      reopen: () => reopen(life + 1, true),
      reopenUnraised: () => reopen(life + 1, false),
      advance: (ms) => age(server.control, ms),
    };
  };
  const reopen = async (life: number, raised: boolean) => {
    await server.restart();
    const next = await stage(life, raised);
    // Tests also read from the stores opened before the restart.
    await Promise.all(opened.map((store) => waitFor(() => store.connected)));
    return next;
  };
  const end = async () => {
    await Promise.all(opened.map((store) => store.close()));
    await server.end();
  };
  return { stage: await stage(1, true), end };
};

/** Redis' clock cannot be advanced, so this backdates all recorded timestamps instead. */
export async function age(redis: Redis, ms: number): Promise<void> {
  for (const key of await redis.keys('*:batches')) {
    const rows = await redis.xrange(key, '-', '+');
    await rewrite(redis, key, rows, ([id, [, at, , bytes]]) => [
      id,
      ['t', String(Number(at) - ms), 'b', bytes as string],
    ]);
  }
  for (const key of await redis.keys('*:s:*')) await ageHeads(redis, key, ms);
  for (const key of await redis.keys('*:asks')) {
    const rows = await redis.xrange(key, '-', '+');
    await rewrite(redis, key, rows, ([id, fields]) => {
      const [at, order] = id.split('-');
      return [`${Number(at) - ms}-${order}`, fields];
    });
  }
}

/** The last field of an object's header is its commit time. */
async function ageHeads(redis: Redis, key: string, ms: number): Promise<void> {
  for (const [field, head] of Object.entries(await redis.hgetallBuffer(key))) {
    if (!field.startsWith(HEAD_MARK)) continue;
    head.writeDoubleLE(head.readDoubleLE(head.length - 8) - ms, head.length - 8);
    await redis.hset(key, field, head);
  }
}

type Row = [id: string, fields: string[]];

async function rewrite(redis: Redis, key: string, rows: readonly Row[], older: (row: Row) => Row): Promise<void> {
  await redis.del(key);
  for (const row of rows) {
    const [id, fields] = older(row);
    await redis.xadd(key, id, ...fields);
  }
}
