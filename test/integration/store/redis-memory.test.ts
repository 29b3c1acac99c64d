/** The store on a Redis that runs out of memory, and the memory that a process needs to load a large type. */
import test, { type ExecutionContext } from 'ava';
import { type Logger, silentLogger } from '../../../runtime/process/logger.js';
import { bucketOf } from '../../../runtime/snapshots/redis/redis-keys.js';
import type { RedisStore, RedisStoreOptions } from '../../../runtime/snapshots/redis-store.js';
import type { CommitOutcome, OwnerToken } from '../../../runtime/snapshots/snapshot-store.js';
import { openStore, startRedis } from '../../contract/redis-stage.js';
import {
  checkOnly,
  commitOne,
  del,
  loadAll,
  marker,
  owned,
  put,
  revisionOf,
  TYPE,
} from '../../contract/store-entries.js';
import { waitFor } from '../../harness/deadlines.js';
import { type RedisServer, type RedisServerOptions, whyNoRedis } from '../../harness/cluster/redis-server.js';

const why = whyNoRedis();
const real = why === undefined ? test : test.skip;
const durability = { level: 'memory' } as const;

const start = (t: ExecutionContext, options: RedisServerOptions) => startRedis(t, { appendFsync: 'none', ...options });

const open = (t: ExecutionContext, server: RedisServer, options: Partial<RedisStoreOptions> = {}) =>
  openStore(t, server, { durability, ...options });

async function fillUp(store: RedisStore, token: OwnerToken, name: string): Promise<Map<string, number>> {
  const revisions = new Map<string, number>();
  for (let i = 0; ; i += 16) {
    const entries = Array.from({ length: 16 }, (_, k) => put(token, `${name}${i + k}`, 0, 'x'.repeat(20_000)));
    const outcomes: readonly CommitOutcome[] = await store.commit(TYPE, entries);
    for (const [k, outcome] of outcomes.entries()) {
      if (outcome.kind === 'full') return revisions;
      if (outcome.kind === 'committed') revisions.set(`${name}${i + k}`, outcome.revision);
    }
  }
}

real('above maxmemory, only writes that do not grow are accepted, and a log line names the type', async (t) => {
  const server = await start(t, { settings: { maxmemory: '24mb' } });
  const said: unknown[] = [];
  const logger: Logger = { ...silentLogger, error: (fields, message) => void said.push([fields['type'], message]) };
  const store = await open(t, server, { logger, limits: { logEntriesMax: 50 } });
  const token = await owned(store, 'a~1');
  const revisions = await fillUp(store, token, 'k');
  t.true(revisions.size > 100, String(revisions.size));
  t.is(said.length, 1);
  t.regex(
    JSON.stringify(said[0]),
    /"pods".*creates and growing updates of pods are rejected; delete objects, or increase maxmemory/,
  );

  // Usage is now far above the limit, so Redis itself rejects every command that could allocate memory.
  await server.control.config('SET', 'maxmemory', '8mb');
  await t.throwsAsync(server.control.set('more', 'x'), { message: /OOM/ });
  const of = (key: string) => revisions.get(key) as number;
  t.is((await commitOne(store, put(token, 'new', 0))).kind, 'full');
  t.is((await commitOne(store, put(token, 'k0', of('k0'), 'x'.repeat(20_001)))).kind, 'full');
  await revisionOf(store, put(token, 'k0', of('k0'), 'smaller'));
  t.is((await commitOne(store, checkOnly(token, 'k1', of('k1')))).kind, 'committed');
  t.is((await commitOne(store, marker(token))).kind, 'committed');
  await store.release(TYPE, [0], 'a~1');
  const renewed = await owned(store, 'a~2');
  const mixed = await store.commit(TYPE, [put(renewed, 'new', 0), del(renewed, 'k1', of('k1'))]);
  t.deepEqual(
    mixed.map(({ kind }) => kind),
    ['full', 'committed'],
  );
  await store.setGuards(TYPE, new Map([['closed/u', 'yes']]));
  await owned(store, 'a~2', 0, 'widgets');

  await server.control.config('SET', 'maxmemory', '24mb');
  for (const [key, revision] of [...revisions].slice(2)) await revisionOf(store, del(renewed, key, revision));
  await waitFor(async () => (await commitOne(store, put(renewed, 'new', 0))).kind === 'committed');
  t.is((await loadAll(store)).length, 2);
});

real('a full Redis accepts small updates until maxmemory, and those of terminating objects beyond it', async (t) => {
  const server = await start(t, {});
  const store = await open(t, server);
  const token = await owned(store, 'a~1');
  await server.control.set('ballast', 'x'.repeat(30_000_000));
  let revision = await revisionOf(store, put(token, 'a', 0));
  const resize = async (bytes: number, isTerminating: boolean): Promise<string> => {
    const outcome = await commitOne(store, { ...put(token, 'a', revision, 'x'.repeat(bytes)), isTerminating });
    if (outcome.kind === 'committed') revision = outcome.revision;
    return outcome.kind;
  };
  let creates = 0;
  await waitFor(async () => {
    const { usedBytes } = await (await store.reader()).probe();
    await server.control.config('SET', 'maxmemory', Math.round(usedBytes / 0.95));
    return (await commitOne(store, put(token, `new${creates++}`, 0))).kind === 'full';
  });
  t.is(await resize(100, false), 'committed');
  t.is(await resize(10_000, false), 'full');
  t.is(await resize(10_000, true), 'committed');

  await server.control.config('SET', 'maxmemory', '8mb');
  t.is(await resize(10_001, false), 'full');
  t.is(await resize(20_000, true), 'committed');
  t.is(await resize(200_000, true), 'full');
});

real('all logs together hold at most a quarter of maxmemory', async (t) => {
  const server = await start(t, { settings: { maxmemory: '32mb' } });
  const store = await open(t, server);
  const types = ['pods', 'nodes'];
  for (const type of types) {
    const token = await owned(store, 'a~1', 0, type);
    let revision = 0;
    for (let i = 0; i < 500; i++)
      revision = await revisionOf(store, put(token, 'a', revision, 'x'.repeat(40_000)), type);
  }
  const bytes = await Promise.all(
    types.map(async (type) => Number(await server.control.hget(`{test//${type}}:meta`, 'bytes'))),
  );
  const [pods, nodes] = bytes as [number, number];
  // The pods' log releases half of its share at the next write to pods, or at the next sweep.
  t.true(pods <= 8.1 * 1_048_576 && nodes <= 4.2 * 1_048_576 && nodes > 3.8 * 1_048_576, bytes.join());
  const read = await store.readLog('nodes', 1, 10);
  t.is(read.kind, 'behind');
});

/** Writes objects directly in the store's layout, without logs. This creates a large type in a second. */
const FILL = `
for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do
  local bucket = ARGV[i - tonumber(ARGV[1]) + 4]
  local key = 'default/object-' .. i
  redis.call('HSET', KEYS[1] .. ':s:' .. bucket, key, ARGV[3], '\\1' .. key, struct.pack('<Hdd', tonumber(bucket) % 64, i, 0))
end`;

real('loading 150,000 objects of 2 kB in pages uses under 100 MB, and a slot reads only its own objects', async (t) => {
  const server = await start(t, {});
  const store = await open(t, server);
  await owned(store, 'a~1');
  const count = 150_000;
  const body = 'x'.repeat(2_000);
  for (let first = 0; first < count; first += 1_000) {
    const buckets = Array.from({ length: 1_000 }, (_, i) => bucketOf(`default/object-${first + i}`));
    await server.control.eval(FILL, 1, '{test//pods}', first, first + 999, body, ...buckets);
  }
  const before = process.memoryUsage().rss;
  let [loaded, peak, most] = [0, 0, 0];
  for await (const page of store.load(TYPE)) {
    loaded += page.length;
    most = Math.max(most, page.length);
    peak = Math.max(peak, process.memoryUsage().rss);
  }
  t.is(loaded, count);
  t.true(most <= 256);
  t.log(`${Math.round((peak - before) / 1_048_576)} MB`);
  t.true(peak - before < 100 * 1_048_576, `${Math.round((peak - before) / 1_048_576)} MB`);
  const sent = async () => Number(/total_net_output_bytes:(\d+)/.exec(await server.control.info('stats'))?.[1]);
  const sentBefore = await sent();
  const some = await loadAll(store, [7]);
  t.true(some.length > 2_000 && some.every(({ slot }) => slot === 7));
  t.true((await sent()) - sentBefore < some.length * 2_200 + 100_000);
});
