/**
 * Measures fenced commits to Redis at each durability level. The baseline is pipelined writes of the same bytes to the
 * same server. The two alternate.
 */
import { Redis } from 'ioredis';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { SystemRandom } from '../../runtime/process/random.js';
import type { Durability } from '../../runtime/snapshots/redis/durability.js';
import { RedisStore } from '../../runtime/snapshots/redis-store.js';
import type { OwnerToken } from '../../runtime/snapshots/snapshot-store.js';
import { RedisServer, whyNoRedis } from '../../test/harness/cluster/redis-server.js';
import { type Figure, perSecond } from '../harness/report.js';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 3);
const measuredMs = 1_500;
const batch = 64;
const inFlight = 2;
const body = Buffer.alloc(2_000, 'x');
const settings = [
  { appendFsync: 'always', durability: { level: 'fsync' } },
  { appendFsync: 'none', durability: { level: 'memory' } },
] as const;

export async function redis(say: (text: string) => void): Promise<readonly Figure[]> {
  const why = whyNoRedis();
  if (why !== undefined) {
    say(why);
    return [];
  }
  const figures: Figure[] = [];
  for (const { appendFsync, durability } of settings) {
    const server = await RedisServer.start({ appendFsync });
    try {
      figures.push(await compare(server, durability, say));
    } finally {
      await server.end();
    }
  }
  return figures;
}

async function compare(server: RedisServer, durability: Durability, say: (text: string) => void): Promise<Figure> {
  const bare = new Redis(server.url, { protocol: 2, disableClientInfo: true });
  const ports = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
  const limits = { logEntriesMax: 10_000 };
  const store = await RedisStore.open({
    url: server.url,
    cluster: 'bench',
    incarnation: 'bench~1',
    durability,
    limits,
    ...ports,
  });
  const token = (await store.claim('pods', [0], 'bench~1')).get(0)!;
  const totals = { bare: 0, ours: 0 };
  for (let round = 0; round < rounds; round++) {
    totals.bare += await measured((number) => bareBatch(bare, number));
    totals.ours += await measured((number) => fencedBatch(store, token, `${round}-${number}`));
  }
  await store.close();
  bare.disconnect();
  const name = `Commits to Redis at durability ${durability.level}, ${batch} per batch, ${body.length} bytes`;
  say(`${name}: ${perSecond(totals.ours / rounds)}, baseline ${perSecond(totals.bare / rounds)}`);
  return {
    name,
    value: perSecond(totals.ours / rounds),
    limit: `${perSecond(totals.bare / rounds)} (pipelined HSET)`,
    ratio: totals.ours / totals.bare,
  };
}

/** Returns objects written per second. */
async function measured(write: (number: number) => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  let batches = 0;
  const worker = async () => {
    while (performance.now() - startedAt < measuredMs) await write(batches++);
  };
  await Promise.all(Array.from({ length: inFlight }, worker));
  return (batches * batch) / ((performance.now() - startedAt) / 1_000);
}

/**
 * Writes each body once, to hashes like those of the store, without fencing, a log or request deduplication records.
 */
async function bareBatch(redis: Redis, number: number): Promise<void> {
  const pipeline = redis.pipeline();
  for (let i = 0; i < batch; i++) pipeline.hset(`bare:${i}`, `object-${number % 1_000}`, body);
  await pipeline.exec();
}

async function fencedBatch(store: RedisStore, token: OwnerToken, name: string): Promise<void> {
  const entries = Array.from({ length: batch }, (_, i) => ({
    slot: 0,
    token,
    key: `default/object-${name}-${i}`,
    expected: 0,
    write: { kind: 'put' as const, bytes: body },
    selectables: { labels: { app: 'web' } },
    askId: `ask-${name}-${i}`,
  }));
  const outcomes = await store.commit('pods', entries);
  if (outcomes.some(({ kind }) => kind !== 'committed')) throw new Error(JSON.stringify(outcomes));
}
