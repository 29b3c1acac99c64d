/**
 * How the Redis store behaves when its server restarts, loses its latest writes, freezes, is demoted or is restored
 * from a backup.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import type { LinkEvent } from '../../../runtime/snapshots/redis/redis-link.js';
import type { RedisStore } from '../../../runtime/snapshots/redis-store.js';
import {
  GenerationBumpNeededError,
  StoreUnavailableError,
  type OwnerToken,
  UnknownOutcomeError,
} from '../../../runtime/snapshots/snapshot-store.js';
import { openRedisStore, openStore, startRedis } from '../../contract/redis-stage.js';
import {
  commitOne,
  loadAll,
  logAfter,
  newestRevision,
  owned,
  put,
  revisionOf,
  TYPE,
} from '../../contract/store-entries.js';
import { waitFor } from '../../harness/deadlines.js';
import { whyNoRedis } from '../../harness/cluster/redis-server.js';
import { TcpProxy } from '../../harness/servers/tcp-proxy.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';

const why = whyNoRedis();
const real = why === undefined ? test : test.skip;

async function writeMany(store: RedisStore, token: OwnerToken, name: string, count: number): Promise<string[]> {
  const versions: string[] = [];
  for (let i = 0; i < count; i++) {
    const outcome = await commitOne(store, put(token, `${name}${i}`, 0));
    if (outcome.kind !== 'committed') throw new Error(JSON.stringify(outcome));
    versions.push(`${outcome.storeGeneration}/${outcome.revision}`);
  }
  return versions;
}

const head = async (store: RedisStore) => (await store.newest([TYPE])).get(TYPE)!;

real('a new server process first requires a generation bump, after which everything continues', async (t) => {
  const server = await startRedis(t);
  const store = await openStore(t, server);
  const events: LinkEvent['kind'][] = [];
  store.onConnection(({ kind }) => void events.push(kind));
  const token = await owned(store, 'host-a~1');
  await revisionOf(store, put(token, 'a', 0));
  await store.setGuards(
    TYPE,
    new Map([
      ['closed/u', 'yes'],
      ['node/n', 'b'],
    ]),
  );
  await server.restart();
  await waitFor(() => store.connected);
  // Each failed reconnection attempt reports the loss again.
  const told = events.filter((event, i) => event !== 'lost' || events[i + 1] !== 'lost');
  t.deepEqual(told, ['lost', 'connected', 'run-id-changed']);

  t.true((await head(store)).raiseDue);
  t.is((await commitOne(store, put(token, 'b', 0))).kind, 'generation');
  t.is((await store.claim(TYPE, [0], 'host-a~2')).size, 0);
  await t.throwsAsync(store.setGuards(TYPE, new Map([['node/n', 'c']])), { instanceOf: GenerationBumpNeededError });
  await Promise.all([store.bumpGeneration([TYPE], 0), store.bumpGeneration([TYPE], 0)]);

  const { raiseDue, storeGeneration, revision } = await head(store);
  t.deepEqual([raiseDue, revision], [undefined, 2]);
  t.deepEqual(await store.generations(TYPE), [{ storeGeneration, startedAfter: 2 }]);
  t.true(storeGeneration > 470_000, 'at least the minutes since 2026');
  t.deepEqual(await store.owner(TYPE, 0), { token: undefined, leaseExpired: true, last: 'host-a~1' });
  t.is(await store.guard(TYPE, 'closed/u'), 'yes');
  t.is(await store.guard(TYPE, 'node/n'), null);
  t.is((await commitOne(store, put(token, 'b', 0))).kind, 'not-owner');
  const renewed = await owned(store, 'host-a~2');
  t.deepEqual(renewed, { storeGeneration, epoch: token.epoch + 1, incarnation: 'host-a~2' });
  t.is(await revisionOf(store, put(renewed, 'b', 0)), 3);
});

real('a generation bump exceeds what its caller has seen, and keeps the last 64 generations', async (t) => {
  const server = await startRedis(t);
  const store = await openStore(t, server);
  await owned(store, 'a~1');
  for (let i = 0; i < 66; i++) {
    await server.control.hset('{test//pods}:meta', 'run', `former-${i}`);
    await store.bumpGeneration([TYPE], i === 30 ? 9_000_000 : 0);
  }
  const generations = await store.generations(TYPE);
  t.is(generations.length, 64);
  t.is(generations.at(-1)?.storeGeneration, 9_000_001 + 35);
});

real('a new type on a replacement server reuses no revision of a lost predecessor', async (t) => {
  const server = await startRedis(t);
  const store = await openStore(t, server);
  const born = await owned(store, 'a~1', 0, 'widgets.example.com');
  t.is(born.storeGeneration, 0);
  const length = server.appendedBytes();
  await owned(store, 'a~1', 0, 'gadgets.example.com');
  await server.kill();
  server.cutAppendFile(length);
  await server.start();
  await waitFor(() => store.connected);
  t.deepEqual(await store.types(), ['widgets.example.com']);
  await store.bumpGeneration(['gadgets.example.com'], 8_000_000);
  const again = await owned(store, 'a~2', 0, 'gadgets.example.com');
  t.is(again.storeGeneration, 8_000_001);
  t.deepEqual(await store.generations('gadgets.example.com'), [{ storeGeneration: 8_000_001, startedAfter: 0 }]);
  const other = await owned(store, 'a~2', 0, 'others.example.com');
  t.true(other.storeGeneration > 470_000);
});

real('a truncated append-only file loses exactly its suffix, and no resourceVersion is reused', async (t) => {
  const server = await startRedis(t);
  const store = await openStore(t, server);
  const token = await owned(store, 'a~1');
  const kept = await writeMany(store, token, 'kept', 20);
  const length = server.appendedBytes();
  const lost = await writeMany(store, token, 'lost', 20);
  await server.kill();
  server.cutAppendFile(length + 40); // Cuts in the middle of a commit, which must be lost entirely.
  await server.start();
  await waitFor(() => store.connected);
  await store.bumpGeneration(await store.types(), 0);
  t.deepEqual((await loadAll(store)).map(({ key }) => key).sort(), kept.map((_, i) => `kept${i}`).sort());
  t.is((await logAfter(store, 0)).length, 21);
  t.is((await store.generations(TYPE))[0]?.startedAfter, 21);
  const later = await writeMany(store, await owned(store, 'a~2'), 'later', 20);
  t.is(new Set([...kept, ...lost, ...later]).size, 60);
  t.is(await newestRevision(store), 41);
});

real('restoring a backup twice, with writes in between, reuses no resourceVersion', async (t) => {
  const server = await startRedis(t);
  const store = await openStore(t, server);
  const versions = await writeMany(store, await owned(store, 'a~1'), 'first', 5);
  await server.kill();
  const backup = server.backup();
  t.teardown(() => rmSync(backup, { recursive: true }));
  for (const life of ['second', 'third', 'fourth']) {
    server.restore(backup);
    await server.start();
    await waitFor(() => store.connected);
    // A surviving host knows the highest generation. A host that knows none is protected only by the time-based
    // minimum, in minutes.
    const seen = Math.max(...versions.map((version) => Number.parseInt(version, 10)));
    await store.bumpGeneration(await store.types(), seen);
    t.deepEqual((await loadAll(store)).length, 5, 'exactly what the backup held');
    versions.push(...(await writeMany(store, await owned(store, `${life}~1`), life, 5)));
    await server.kill();
  }
  t.is(new Set(versions).size, 20);
});

real('a replica that was partitioned and then promoted loses exactly what it had not received', async (t) => {
  const master = await startRedis(t);
  const link = await TcpProxy.start(master.port);
  const replica = await startRedis(t, { replicaOf: link });
  await waitFor(async () => /master_link_status:up/.test(await replica.control.info('replication')));
  const address = await TcpProxy.start(master.port);
  t.teardown(() => Promise.all([link.end(), address.end()]).then(() => {}));
  const store = await openStore(t, { url: address.url });
  const token = await owned(store, 'a~1');
  const kept = await writeMany(store, token, 'kept', 10);
  await waitFor(async () => (await replica.control.hget('{test//pods}:meta', 'rev')) === '11');
  link.hold();
  replica.freeze();
  const lost = await writeMany(store, token, 'lost', 10);
  await master.kill();
  await waitFor(() => !store.connected);
  replica.thaw();
  await replica.control.replicaof('NO', 'ONE');
  address.leadTo(replica.port);
  await waitFor(() => store.connected);
  t.is((await commitOne(store, put(token, 'x', 0))).kind, 'generation');
  await store.bumpGeneration([TYPE], 0);
  t.is((await loadAll(store)).length, 10);
  const later = await writeMany(store, await owned(store, 'a~2'), 'later', 10);
  t.is(new Set([...kept, ...lost, ...later]).size, 30);
});

real('a primary that was demoted and promoted again counts as a new server', async (t) => {
  const server = await startRedis(t);
  const other = await startRedis(t, { replicaOf: server });
  // No periodic probes: one that notices the demotion drops the connection, which leaves a commit in flight unknown.
  const store = await openStore(t, server, { clock: new ManualClock() });
  const token = await owned(store, 'a~1');
  await revisionOf(store, put(token, 'a', 0));
  const { runId } = await head(store);
  await waitFor(async () => (await other.control.hget('{test//pods}:meta', 'rev')) === '2');
  await other.control.replicaof('NO', 'ONE');
  await server.control.replicaof('127.0.0.1', other.port);
  await t.throwsAsync(commitOne(store, put(token, 'b', 0)), { instanceOf: StoreUnavailableError });
  await waitFor(async () => /master_link_status:up/.test(await server.control.info('replication')));
  await server.control.replicaof('NO', 'ONE');
  await waitFor(async () => (await head(store).catch(() => ({ raiseDue: false }))).raiseDue === true);
  t.true((await head(store)).runId.startsWith(`${runId}-`), 'the same process, in a new term as primary');
  await waitFor(() => store.connected);
  t.is((await commitOne(store, put(token, 'b', 0))).kind, 'generation');
});

real('the store does not wait for a primary whose address moved to another machine', async (t) => {
  const master = await startRedis(t);
  const replica = await startRedis(t, { replicaOf: master });
  const address = await TcpProxy.start(master.port);
  t.teardown(() => address.end());
  const store = await openStore(t, { url: address.url }, { answerMaxMs: 60_000 });
  const token = await owned(store, 'a~1');
  await revisionOf(store, put(token, 'a', 0));
  await waitFor(async () => (await replica.control.hget('{test//pods}:meta', 'rev')) === '2');
  await replica.control.replicaof('NO', 'ONE');
  address.moveTo(replica.port);
  await t.throwsAsync(commitOne(store, put(token, 'b', 0)), { instanceOf: UnknownOutcomeError });
  await waitFor(async () => (await head(store).catch(() => ({ raiseDue: false }))).raiseDue === true);
});

real(
  'while the server is unavailable nothing is sent, no caller waits, and the store recovers by itself',
  async (t) => {
    const server = await startRedis(t);
    const store = await openStore(t, server);
    const token = await owned(store, 'a~1');
    await server.kill();
    await waitFor(() => !store.connected);
    await t.throwsAsync(commitOne(store, put(token, 'a', 0)), { instanceOf: StoreUnavailableError });
    await t.throwsAsync(store.newest([TYPE]), { instanceOf: StoreUnavailableError });
    await t.throwsAsync(loadAll(store), { instanceOf: StoreUnavailableError });
    await server.start();
    await waitFor(() => store.connected);
    await store.bumpGeneration([TYPE], 0);
    t.is(await revisionOf(store, put(await owned(store, 'a~1'), 'a', 0)), 2);
  },
);

real('an unanswered commit is unknown; a renewed claim settles it, and the ask records show the outcome', async (t) => {
  const server = await startRedis(t);
  const store = await openStore(t, server, { answerMaxMs: 2_000 });
  const token = await owned(store, 'a~1');
  for (let round = 0; round < 5; round++) {
    const held = (await store.owner(TYPE, 0)).token as OwnerToken;
    server.freeze();
    const error = await t.throwsAsync(commitOne(store, put(held, `k${round}`, 0, 'x', { askId: `ask-${round}` })));
    t.true(error instanceof UnknownOutcomeError, String(error));
    server.thaw();
    await waitFor(() => store.connected);
    const renewed = await owned(store, 'a~1');
    t.true(renewed.epoch > held.epoch);
    const done = (await store.asks(TYPE, [0])).some(({ askId }) => askId === `ask-${round}`);
    t.is((await store.get(TYPE, `k${round}`)) !== undefined, done);
    t.is((await commitOne(store, put(held, `late${round}`, 0))).kind, 'not-owner');
  }
  t.is(token.epoch, 1);
});

real(
  'a commit that replicas do not confirm has an unknown outcome, and writes are rejected until they recover',
  async (t) => {
    const master = await startRedis(t, { settings: { 'min-replicas-to-write': '1' } });
    const replica = await startRedis(t, { replicaOf: master });
    await waitFor(async () => /min_slaves_good_slaves:1/.test(await master.control.info('replication')));
    const durability = { level: 'replicated', replicas: 1, confirmMaxMs: 5_000 } as const;
    const store = await openStore(t, master, { durability });
    const token = await owned(store, 'a~1');
    await revisionOf(store, put(token, 'a', 0));
    t.is(await replica.control.hget('{test//pods}:meta', 'rev'), '2');
    replica.freeze();
    await t.throwsAsync(commitOne(store, put(token, 'b', 0)), { instanceOf: UnknownOutcomeError });
    const before = performance.now();
    await t.throwsAsync(commitOne(store, put(token, 'c', 0)), { instanceOf: StoreUnavailableError });
    t.true(performance.now() - before < 4_500);
    t.is(await newestRevision(store), 3, 'the commit with the unknown outcome was applied, the rejected one was not');
    replica.thaw();
    await waitFor(async () => (await store.claim(TYPE, [0], 'a~2').catch(() => new Map())).size === 1);
    t.is(await newestRevision(store), 3);
  },
);

real('a server whose scripts were flushed gets them again, and no answer is lost', async (t) => {
  const server = await startRedis(t);
  const store = await openStore(t, server);
  const token = await owned(store, 'a~1');
  await server.control.script('FLUSH');
  const outcomes = await Promise.all(['a', 'b', 'c'].map((key) => commitOne(store, put(token, key, 0))));
  t.deepEqual(new Set(outcomes.map(({ kind }) => kind)), new Set(['committed']));
  t.is((await logAfter(store, 0)).length, 4);
});

real('a server that returns without the cluster, or with another one, is neither written to nor trusted', async (t) => {
  const server = await startRedis(t);
  const store = await openStore(t, server);
  const token = await owned(store, 'a~1');
  await revisionOf(store, put(token, 'a', 0));
  await server.kill();
  const empty = mkdtempSync(join(tmpdir(), 'troupe-empty-'));
  t.teardown(() => rmSync(empty, { recursive: true }));
  server.restore(empty);
  await server.start();
  await waitFor(() => store.connected);
  const gone = { instanceOf: StoreUnavailableError, message: /now has no cluster named test: restore a backup/ };
  await t.throwsAsync(store.newest([TYPE]), gone);
  await t.throwsAsync(store.bumpGeneration([TYPE], 0), gone);
  await t.throwsAsync(store.claim(TYPE, [0], 'a~2'), gone);
  t.deepEqual(await server.control.keys('*'), []);
});

real('stale data of a demoted primary is not returned', async (t) => {
  const server = await startRedis(t);
  const other = await startRedis(t);
  const gateway = await openRedisStore(server).then(async (founder) => {
    await owned(founder, 'a~1');
    await founder.close();
    return openStore(t, server, { readOnly: true });
  });
  t.is(await newestRevision(gateway), 1);
  await server.control.replicaof('127.0.0.1', other.port);
  await t.throwsAsync(gateway.newest([TYPE]), { instanceOf: StoreUnavailableError });
});
