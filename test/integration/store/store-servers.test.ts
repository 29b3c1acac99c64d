/** `troupe store add`, `move`, `remove` and `snapshot` on real Redis servers, with the permissions of each role. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { Redis } from 'ioredis';
import { listServers } from '../../../cli/commands/fleet/store-list.js';
import { snapshot } from '../../../fleet/backup/snapshot.js';
import { waitForProcesses } from '../../../fleet/store/connected-processes.js';
import { moveToServer } from '../../../fleet/store/store-move.js';
import { addServer, removeServer, syncUsers } from '../../../fleet/store/store-servers.js';
import { withStoreSession } from '../../../fleet/store/store-session.js';
import { type Clock, SystemClock } from '../../../runtime/process/clock.js';
import { RedisTypeCopy } from '../../../runtime/snapshots/redis/redis-type-copy.js';
import { moveType } from '../../../runtime/snapshots/servers/move-type.js';
import { settleMove } from '../../../runtime/snapshots/servers/settle-move.js';
import type { Move } from '../../../runtime/snapshots/servers/store-map.js';
import { type SnapshotStore, StoreUnavailableError } from '../../../runtime/snapshots/snapshot-store.js';
import { openStore, startRedis } from '../../contract/redis-stage.js';
import {
  adminFlags,
  adminUrl,
  CLUSTER,
  openAs,
  reclaim,
  SERVER_USERS,
  startSeveral,
} from '../../contract/several-redis-stage.js';
import * as entries from '../../contract/store-entries.js';
import { waitFor } from '../../harness/deadlines.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { type RedisServer, whyNoRedis } from '../../harness/cluster/redis-server.js';
import { loadedRedis } from '../../contract/released-stores.js';

const { commitOne, del, loadAll, logAfter, owned, pastAt, put, revisionOf, TYPE } = entries;
const why = whyNoRedis();
const real = why ? (title: string) => test.skip(`${title} (skipped: ${why})`, () => {}) : test.serial;

async function asAdmin(server: RedisServer, command: string, ...args: string[]): Promise<unknown> {
  const redis = new Redis(adminUrl(server), { protocol: 2 });
  return redis.call(command, ...args).finally(() => redis.disconnect());
}

const everything = async (store: SnapshotStore) => ({
  objects: await loadAll(store),
  ofSlot: await loadAll(store, [0]),
  log: await logAfter(store, 0),
  past: await pastAt(store, 3),
  asks: await store.asks(TYPE, [0]),
  guard: await store.guard(TYPE, 'closed/u'),
});

real('a moved type keeps its objects, history, asks and guards, and can move back', async (t) => {
  const { home, flags, host } = await startSeveral(t);
  const [token, bidder] = [await owned(host, 'host~1'), await owned(host, 'host~1', 0, 'bidder')];
  const first = await revisionOf(host, put(token, 'ns/ä', 0, 'one', { askId: 'ask-1' }));
  const second = await revisionOf(host, put(token, 'ns/b', 0));
  await revisionOf(host, put(token, 'ns/ä', first, 'x'.repeat(1_500_000), { selectables: { labels: { a: 'b' } } }));
  await revisionOf(host, del(token, 'ns/b', second));
  await host.setGuards(TYPE, new Map([['closed/u', '1']]));
  const gateway = await openAs(t, home, 'gateway');
  const before = await everything(gateway);

  for (const to of ['second', 'home']) {
    t.is(await moveToServer(TYPE, { ...flags, to }), `pods is now on ${to}.\n`);
    t.not((await commitOne(host, put(token, 'ns/late', 0))).kind, 'committed');
    const renewed = await reclaim(host);
    t.true(renewed.storeGeneration > token.storeGeneration && renewed.epoch > token.epoch);
    await waitFor(async () => !(await gateway.newest([TYPE])).get(TYPE)!.raiseDue);
    // On a busy machine, ava compares large buffers so slowly that the ask expires.
    assert.deepEqual(await everything(gateway), before);
    t.is((await gateway.generations(TYPE)).at(-1)!.startedAfter, 5);
    t.is(((await asAdmin(home, 'KEYS', '{test//pods}:s:*')) as string[]).length, to === 'home' ? 1 : 0);
  }
  t.true((await host.newest(['bidder'])).get('bidder')!.storeGeneration > bidder.storeGeneration);
  t.is(await removeServer('second', flags), 'Removed store server second. You can stop it.\n');
});

real('removing a database of the home server does not advise stopping that server', async (t) => {
  const { home, flags } = await startSeveral(t);
  await addServer('twin', `redis://${new URL(adminUrl(home)).host}/1`, flags);
  t.is(
    await removeServer('twin', flags),
    'Removed store server twin. Keep its Redis running, which also serves home.\n',
  );
});

real('every write that is acknowledged during moves is kept, in a log without gaps', async (t) => {
  const { flags, host } = await startSeveral(t);
  let token = await owned(host, 'host~1');
  const acknowledged = new Map<string, number>();
  let isMoving = true;
  const write = async () => {
    for (let i = 0; isMoving; i++) {
      const key = `ns/${i % 700}`;
      const outcome = await commitOne(host, put(token, key, acknowledged.get(key) ?? 0, `${i}`));
      if (outcome.kind === 'committed') acknowledged.set(key, outcome.revision);
      else if (outcome.kind === 'conflict') return t.fail(`${key} is at ${outcome.found}`);
      else token = await reclaim(host);
    }
  };
  await moveToServer(TYPE, { ...flags, to: 'second' });
  const move = async () => {
    for (const to of ['home', 'second', 'home']) {
      const newest = Math.max(0, ...acknowledged.values());
      await waitFor(() => Math.max(0, ...acknowledged.values()) > newest + 20);
      await moveToServer(TYPE, { ...flags, to });
    }
  };
  await Promise.all([write(), move().finally(() => (isMoving = false))]);
  await reclaim(host);
  t.deepEqual(
    Object.fromEntries((await loadAll(host)).map(({ key, revision }) => [key, revision])),
    Object.fromEntries(acknowledged),
  );
  t.true((await logAfter(host, 0)).every(({ revision }, i) => revision === i + 1));
});

real('the server that a type has left neither shows it as empty nor lets it be created again', async (t) => {
  const { home, flags, host } = await startSeveral(t);
  await revisionOf(host, put(await owned(host, 'host~1'), 'ns/a', 0));
  await moveToServer(TYPE, { ...flags, to: 'second' });
  const outdated = await openStore(t, { url: adminUrl(home) });
  const reads = [loadAll(outdated), logAfter(outdated, 0), pastAt(outdated, 1), outdated.asks(TYPE, [0])];
  await Promise.all(reads.map((read) => t.throwsAsync<Error>(read, { instanceOf: StoreUnavailableError })));
  await outdated.bumpGeneration([TYPE], 0);
  t.is((await outdated.claim(TYPE, [0], 'old~1')).size, 0);
  t.true((await outdated.newest([TYPE])).get(TYPE)!.raiseDue);
});

real('a move that is undone while the source is frozen cannot continue, and loses nothing', async (t) => {
  const { flags, host, second } = await startSeveral(t);
  const token = await owned(host, 'host~1');
  await revisionOf(host, put(token, 'ns/a', 0));
  await withStoreSession(flags, async ({ server, options }) => {
    const openCopy = (move: Move, start: number) => {
      const copy = new RedisTypeCopy(server(move.from), server(move.to), move, start);
      const copyFences = copy.copyFences.bind(copy);
      copy.copyFences = async () => {
        t.is((await commitOne(host, put(token, 'ns/b', 0))).kind, 'generation');
        await settleMove(server, move.number);
        await copyFences();
      };
      return copy;
    };
    await t.throwsAsync(moveType({ servers: server, clock: options.clock, openCopy }, TYPE, 'second'), {
      message: /another process has undone it/,
    });
  });
  t.is(await revisionOf(host, put(await reclaim(host), 'ns/b', 0)), 3);
  t.deepEqual(await asAdmin(second, 'KEYS', '{test//pods}:*'), ['{test//pods}:meta']);
});

real('a server that is down, rejects writes or has lost a type affects only its own types', async (t) => {
  const { flags, host, second } = await startSeveral(t);
  await revisionOf(host, put(await owned(host, 'host~1'), 'ns/a', 0));
  const secrets = await owned(host, 'host~1', 0, 'secrets');
  await moveToServer(TYPE, { ...flags, to: 'second' });
  await reclaim(host);
  const bidder = await reclaim(host, 'bidder');
  const assertOthersWork = async (key: string) => {
    await host.bumpGeneration([TYPE, 'secrets', 'bidder'], 0);
    t.is((await host.claim(TYPE, [1], 'host~1')).size, 0);
    t.is((await commitOne(host, put(secrets, key, 0), 'secrets')).kind, 'committed');
    t.deepEqual((await host.owner('bidder', 0)).token, bidder);
  };

  await second.kill();
  await waitFor(() => (host as SnapshotStore).unreachableServers!().length > 0);
  t.regex((await host.newest([TYPE])).get(TYPE)!.problem!, /is unavailable/);
  t.regex(await listServers(flags), /second .* Unavailable .* pods\n/);
  await assertOthersWork('ns/down');

  await second.start(); // With its original users.
  await syncUsers(flags);
  await asAdmin(second, 'CONFIG', 'SET', 'min-replicas-to-write', '1');
  await waitFor(() => (host as SnapshotStore).unreachableServers!().length === 0);
  await assertOthersWork('ns/read-only');

  await asAdmin(second, 'CONFIG', 'SET', 'min-replicas-to-write', '0');
  await asAdmin(second, 'DEL', ...((await asAdmin(second, 'KEYS', '{test//pods}:*')) as string[]));
  t.regex((await host.newest([TYPE])).get(TYPE)!.problem!, /has lost them: restore a backup/);
  await assertOthersWork('ns/lost');
});

real('a snapshot under writes shows both servers at one moment, and opens as a single server', async (t) => {
  // The snapshot is merged in a temporary Redis, which Troupe looks for on the PATH.
  process.env['PATH'] += `:${path.dirname(findServer('redis-server').binary!)}`;
  const { home, flags, host } = await startSeveral(t);
  await owned(host, 'host~1');
  await host.putRecord('key', Buffer.from([0, 255]));
  await asAdmin(home, 'HSET', '{test/}:shards', 'pods', '16');
  await moveToServer(TYPE, { ...flags, to: 'second' });
  const [pods, secrets] = [await reclaim(host), await owned(host, 'host~1', 0, 'secrets')];
  let [pairs, isWriting] = [0, true];
  const writing = (async () => {
    for (; isWriting; pairs++) {
      await revisionOf(host, put(pods, `ns/${pairs}`, 0));
      await revisionOf(host, put(secrets, `ns/${pairs}`, 0), 'secrets');
    }
  })();
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-snapshot-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  mkdirSync(path.join(directory, 'aof'));
  const file = path.join(directory, 'aof', 'appendonly.aof.1.base.rdb');
  await waitFor(() => pairs > 10);
  const pairsBefore = pairs;
  await snapshot(file, flags).finally(() => (isWriting = false));
  await writing;
  t.is(statSync(file).mode & 0o777, 0o600);

  writeFileSync(path.join(directory, 'aof', 'appendonly.aof.manifest'), `file ${path.basename(file)} seq 1 type b\n`);
  const server = await loadedRedis(path.join(directory, 'aof'));
  t.teardown(() => server.end());
  const restored = await openStore(t, server, { cluster: CLUSTER });
  const [first, second] = [(await loadAll(restored)).length, (await loadAll(restored, undefined, 'secrets')).length];
  t.true(second >= pairsBefore && (first === second || first === second + 1), `${first} pods, ${second} secrets`);
  t.deepEqual(await restored.getRecord('key'), Buffer.from([0, 255]));
  t.is(await restored.getRecord('store-map'), undefined);
  t.is(await server.control.hget('{test/}:shards', 'pods'), '16');
  t.is(await revisionOf(restored, put(await reclaim(restored), 'ns/new', 0)), first + 2);
});

real('commands refuse what would endanger data, with one line', async (t) => {
  const { home, second, flags, host } = await startSeveral(t);
  for (const type of [TYPE, 'namespaces']) await owned(host, 'host~1', 0, type);
  await moveToServer(TYPE, { ...flags, to: 'second' });
  const [open, lossy] = await Promise.all([
    startRedis(t, { acl: ['user default on nopass ~* +@all', ...SERVER_USERS.slice(1)] }),
    startRedis(t, { acl: SERVER_USERS, appendFsync: 'everysec' }),
  ]);
  const refusals: readonly (readonly [() => Promise<unknown>, RegExp])[] = [
    [() => addServer('home', open.url, flags), /not a valid server name/],
    [() => addServer('third', adminUrl(open), flags), /must not contain credentials/],
    [() => addServer('third', home.url, flags), /is the home server/],
    [() => addServer('third', second.url, flags), /is already store server second/],
    [() => addServer('third', open.url, flags), /accepts clients without a password/],
    [() => addServer('third', lossy.url, flags), /requires `appendfsync always`/],
    [() => moveToServer('namespaces', { ...flags, to: 'second' }), /must stay on the home server/],
    [() => moveToServer('pod', { ...flags, to: 'second' }), /has no type "pod"/],
    [() => moveToServer(TYPE, { ...flags, to: 'third' }), /there is no store server third/],
    [() => removeServer('second', flags), /holds pods: first run/],
    [() => listServers(adminFlags(second)), /specify the cluster's home server/],
    [() => listServers({ ...flags, cluster: 'other' }), /has no cluster named other/],
  ];
  for (const [command, message] of refusals) t.notRegex((await t.throwsAsync(command, { message })).message, /\n/);

  await asAdmin(home, 'HDEL', '{test/}:records', 'store-map'); // As in a cluster that was restored from a backup.
  await t.throwsAsync(addServer('second', second.url, flags), { message: /holds pods of another copy/ });
  await asAdmin(home, 'HSET', '{test/}:cluster', 'format', '2');
  await t.throwsAsync(addServer('second', second.url, flags), { message: /storage format 2: .*upgrade finish` first/ });
});

real('a move waits for every process to connect, and users follow the home server', async (t) => {
  const { home, second, flags } = await startSeveral(t);
  await asAdmin(home, 'ACL', 'SETUSER', 'stranger', 'on', '>secret', '~*', '+@all');
  await openAs(t, home, 'gateway', { username: 'stranger', incarnation: 'stranger' });
  const system = new SystemClock();
  const hurried: Clock = { now: () => 0, monotonic: () => system.monotonic() * 50, after: system.after.bind(system) };
  await withStoreSession(flags, ({ home, server }) =>
    t.throwsAsync(waitForProcesses(home, server('second'), hurried), { message: /gateway stranger cannot connect/ }),
  );

  await asAdmin(home, 'ACL', 'DELUSER', 'test.gateway');
  t.regex(await listServers(flags), /UsersDiffer/);
  await syncUsers(flags);
  await asAdmin(second, 'ACL', 'LOAD'); // Shows that they were saved.
  t.deepEqual(await asAdmin(second, 'ACL', 'USERS'), ['default', 'test.host', 'troupe.admin', 'troupe.replica']);
  t.notRegex(await listServers(flags), /UsersDiffer/);
});

real('a server keeps its address while that accepts writes or has newer data', async (t) => {
  const { second, flags, host } = await startSeveral(t);
  await owned(host, 'host~1');
  await moveToServer(TYPE, { ...flags, to: 'second' });
  const copy = await startRedis(t, { acl: SERVER_USERS });
  await asAdmin(second, 'CONFIG', 'SET', 'repl-diskless-sync-delay', '0');
  await asAdmin(copy, 'CONFIG', 'SET', 'masteruser', 'troupe.replica', 'masterauth', 'replica-secret');
  await asAdmin(copy, 'REPLICAOF', '127.0.0.1', String(second.port));
  const isCopied = /aof_rewrite_in_progress:0\s+aof_rewrite_scheduled:0.*master_link_status:up/s;
  await waitFor(async () => isCopied.test((await asAdmin(copy, 'INFO')) as string));
  await t.throwsAsync(addServer('second', copy.url, flags), { message: /stop the primary first/ });

  await asAdmin(copy, 'REPLICAOF', 'NO', 'ONE');
  await revisionOf(host, put(await reclaim(host), 'ns/precious', 0));
  await t.throwsAsync(addServer('second', copy.url, flags), { message: /still accepts writes/ });
  await asAdmin(second, 'REPLICAOF', '127.0.0.1', '0');
  await t.throwsAsync(addServer('second', copy.url, flags), { message: /has newer data/ });
  await second.kill();
  t.regex(await addServer('second', copy.url, flags), /^Warning: .* not compared.*\nChanged the address of/);
});

real('an added server that is full or not durable shows in the list and in the warnings of a gateway', async (t) => {
  const { home, second, flags, host } = await startSeveral(t);
  await owned(host, 'host~1');
  await moveToServer(TYPE, { ...flags, to: 'second' });
  const token = await reclaim(host);
  const gateway = await openAs(t, home, 'gateway');
  t.deepEqual(gateway.writeWarnings(), []);

  await asAdmin(second, 'CONFIG', 'SET', 'maxmemory', '100kb');
  t.regex(await listServers(flags), /second .* Full /);
  await waitFor(() => /the store is full/.test(gateway.writeWarnings().join()));

  await asAdmin(second, 'CONFIG', 'SET', 'maxmemory', '0', 'appendonly', 'no');
  t.regex(await listServers(flags), /second .* NotDurable /);
  await waitFor(() => [gateway, host].every((store) => /setting is unsafe/.test(store.writeWarnings().join())));
  await t.throwsAsync(commitOne(host, put(token, 'ns/a', 0)), { message: /set `appendonly yes`/ });
});
