import test from 'ava';
import { AnswerLostError, type Ask } from '../../../../bus/bus.js';
import { askSubject } from '../../../../bus/subjects.js';
import { StatusError } from '../../../../schemas/errors.js';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { GroupCommit } from '../../../../runtime/host/group-commit.js';
import { type ResourceBehaviour, ResourceHost } from '../../../../runtime/host/resource-host.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { OwnedShards } from '../../../../runtime/shards/owned-shards.js';
import { slotOf } from '../../../../runtime/snapshots/slots.js';
import { MemoryStore } from '../../../../runtime/snapshots/memory-store.js';
import type { OwnerToken } from '../../../../runtime/snapshots/snapshot-store.js';
import { TypeCaches } from '../../../../runtime/views/type-caches.js';
import { kindByType } from '../../../../schemas/kind-registry.js';
import { mailbox } from '../../../../schemas/limits.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';
import { startStage } from '../../../harness/stage/stage.js';

async function aHost(handle: ResourceBehaviour['handle'], userMessagesMax?: () => number) {
  const clock = new ManualClock();
  const turn = new SystemTurn();
  const store = new MemoryStore({ clock, turn, incarnation: 'a' });
  const shards = new OwnedShards(store, 'a');
  await shards.claimAll(['configmaps']);
  const caches = new TypeCaches(kindByType, store, clock, { soleWriter: true });
  const bus = new MemoryBus();
  const behaviour: ResourceBehaviour = {
    handle,
    guardError: () => new StatusError(409, 'Conflict', 'guard'),
    replayReply: (_method, { revision }) => revision,
  };
  const host = new ResourceHost({
    bus,
    store,
    clock,
    shards,
    behaviour,
    userMessagesMax,
    logger: silentLogger,
    commits: new GroupCommit(store, turn),
  });
  host.serve(await caches.of('configmaps'));
  const ask = (name: string, given: Partial<Ask> = {}) => {
    const message: Ask = {
      id: '',
      address: `configmaps/default/${name}`,
      method: 'create',
      message: {},
      budgetMs: 1_000,
      from: 'system',
      ...given,
    };
    return bus.ask(askSubject('configmaps', slotOf('configmaps', `default/${name}`)), message);
  };
  return { host, ask, clock, store, shards, states: await caches.of('configmaps') };
}

test('each object handles one message at a time, in order, without blocking other objects', async (t) => {
  const log: string[] = [];
  const ends: (() => void)[] = [];
  const { ask } = await aHost((_method, message, { key }) => {
    log.push(`${key} ${String(message)}`);
    return new Promise((resolve) => ends.push(() => resolve(undefined)));
  });
  void ask('a', { message: 1 });
  void ask('a', { message: 2 });
  void ask('b', { message: 3 });
  await settle();
  t.deepEqual(log, ['default/a 1', 'default/b 3']);
  ends[0]!();
  await settle();
  t.deepEqual(log.at(-1), 'default/a 2');
});

test('users fill at most half of a mailbox, and a full mailbox returns 429 with Retry-After', async (t) => {
  const { ask } = await aHost(() => new Promise(() => {}));
  void ask('a');
  const refused: StatusError[] = [];
  const send = (from: 'user' | 'system', count: number) => {
    for (let i = 0; i < count; i++) ask('a', { from }).catch((error: StatusError) => refused.push(error));
  };
  send('user', mailbox.userMessagesMax + 10);
  await settle();
  t.is(refused.length, 10);
  t.is(refused[0]!.code, 429);
  t.is(refused[0]!.details?.retryAfterSeconds, 1);
  send('system', mailbox.messagesMax - mailbox.userMessagesMax + 5);
  await settle();
  t.is(refused.length, 15);
});

test('a repeated ask gets the first reply and is not executed again', async (t) => {
  let count = 0;
  const { ask } = await aHost(() => Promise.resolve(++count));
  t.is(await ask('a', { id: 'x' }), 1);
  t.is(await ask('a', { id: 'x' }), 1);
  t.is(await ask('a', { id: 'y' }), 2);
});

test('a quiet shard keeps its replies for a minute, and then drops them', async (t) => {
  const { ask, clock } = await aHost(() => Promise.resolve({}));
  const slotFor = (name: string) => slotOf('configmaps', `default/${name}`);
  const busy = ['b', 'c', 'd'].find((name) => slotFor(name) !== slotFor('a'))!;
  const reply = await ask('a', { id: 'x' });
  for (const isKept of [true, false]) {
    await clock.advance(59_000);
    await ask(busy, { id: String(isKept) });
    t.is((await ask('a', { id: 'x' })) === reply, isKept);
  }
});

test('a repeat of a committed ask is answered from the log, so replies need not be retained', async (t) => {
  let count = 0;
  const { ask, states } = await aHost(async (_method, _message, context) => {
    const metadata = { name: 'a', namespace: 'default', uid: `${++count}` };
    await context.put({ apiVersion: 'v1', kind: 'ConfigMap', metadata } as KubeObject, '');
    return 'done';
  });
  t.deepEqual(await Promise.all([ask('a', { id: 'x' }), ask('a', { id: 'x' })]), ['done', 'done']);
  t.is(await ask('a', { id: 'x' }), states.revision);
  t.is(count, 1);
});

test('an object over the storage limit is rejected as too large, and its actor does not fail', async (t) => {
  const { ask, host, states } = await aHost(async (_method, message, context) => {
    const metadata = { name: 'a', namespace: 'default', uid: 'u' };
    const data = { text: 'x'.repeat(Number(message)) };
    await context.put({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data } as unknown as KubeObject, '');
    return 'done';
  });
  t.is(await ask('a', { message: 3_100_000 }), 'done');
  const stored = states.get('default/a');
  const error = await t.throwsAsync<StatusError>(ask('a', { message: 3 * 1_048_576 }) as Promise<never>);
  t.deepEqual([error?.code, error?.reason], [413, 'RequestEntityTooLarge']);
  t.regex(
    error!.message,
    /^Request entity too large: the stored object would have 31\d{5} bytes, and the limit is 3141632$/,
  );
  t.is(host.failures.size, 0);
  t.is(states.get('default/a'), stored);
});

test('an unexpected error returns a 500, and the actor handles the next message', async (t) => {
  let first = true;
  const { ask, host } = await aHost(() => {
    if (!first) return Promise.resolve('fine');
    first = false;
    return Promise.reject(new TypeError('undefined is not a function'));
  });
  const error = await t.throwsAsync<StatusError>(ask('a') as Promise<never>, { instanceOf: StatusError });
  t.is(error?.code, 500);
  t.is(await ask('a'), 'fine');
  t.is(host.pending, 0);
});

test('a repeat is not answered with another commit that reused the revision of its lost commit', async (t) => {
  const { host, ask, store, shards, states } = await aHost(async () => 'done anew');
  const slot = slotOf('configmaps', 'default/a');
  const token = shards.token('configmaps', slot)!;
  const commit = async (by: OwnerToken, key: string) => {
    const write = { kind: 'put', bytes: Buffer.from(`{"metadata":{"name":"${key}","uid":"u"}}`) } as const;
    const [outcome] = await store.commit('configmaps', [{ slot, token: by, key, expected: 0, write }]);
    return outcome!.kind === 'committed' ? outcome!.revision : 0;
  };
  const backup = store.backup();
  const revision = await commit(token, 'default/a');
  host.open(states, slot, token, [{ askId: 'x', slot, revision, key: 'default/a' }]);
  t.is(await ask('a', { id: 'x' }), revision);
  store.restore(backup, 'another');
  await store.bumpGeneration(['configmaps'], 0);
  const next = (await store.claim('configmaps', [slot], 'b')).get(slot)!;
  t.is(await commit(next, 'default/b'), revision, 'the revision is reused');
  await t.throwsAsync(ask('a', { id: 'x' }), { instanceOf: AnswerLostError });
});

test('writes that the store cannot encrypt are rejected with the reason, and other types still work', async (t) => {
  const { controlPlane, store } = await startStage();
  const client = controlPlane.clientFor('test');
  const metadata = { name: 'a', namespace: 'default' };
  const create = (type: string, kind: string) => client.create(type, { apiVersion: 'v1', kind, metadata });
  await create('secrets', 'Secret');
  const expired = (type: string) => (type === 'secrets' ? 'the key expired' : undefined);
  Object.assign(store, { writeBlocker: expired });
  const change = { patchType: 'merge', patch: { data: { b: 'Yg==' } }, target: '' } as const;
  const refused = { message: 'Internal error occurred: the key expired' };
  await t.throwsAsync(client.patch('secrets', 'default/a', change), refused);
  await t.throwsAsync(client.delete('secrets', 'default/a'), refused);
  await create('configmaps', 'ConfigMap');
  t.is((await client.read('secrets', 'default/a'))?.object['data'], undefined);
});

test("a host that is behind sheds users' writes, but not deletes or the system's, and never applies them", async (t) => {
  const handled: string[] = [];
  let userMessagesMax = 0;
  const { ask } = await aHost(
    async (method) => void handled.push(method),
    () => userMessagesMax,
  );
  const shed = await t.throwsAsync<StatusError>(ask('a', { from: 'user', id: '1' }));
  t.like(shed, { code: 429, details: { retryAfterSeconds: 1 } });
  await ask('a', { from: 'user', method: 'delete' });
  await ask('a', { from: 'system', method: 'patch' });
  userMessagesMax = 1;
  t.like(await t.throwsAsync(ask('a', { from: 'user', id: '1' })), { code: 429 });
  await ask('a', { from: 'user', id: '2', method: 'replace' });
  t.deepEqual(handled, ['delete', 'patch', 'replace']);
});

test('a former owner does not shed an ask, which its successor may commit', async (t) => {
  const { ask, store } = await aHost(
    async () => {},
    () => 0,
  );
  await new OwnedShards(store, 'a').claimAll(['configmaps']);
  await t.throwsAsync(ask('a', { from: 'user', id: '1' }), { message: /is not served by this host/ });
});

test('an ask whose budget expires in the mailbox is not handled', async (t) => {
  const handled: unknown[] = [];
  const first = Promise.withResolvers<void>();
  const { ask, clock } = await aHost((_method, message) => first.promise.then(() => handled.push(message)));
  const answers = Promise.allSettled(
    [1_000, 1_000, 5_000].map((budgetMs, message) => ask('a', { id: `${message}`, message, budgetMs })),
  );
  await clock.advance(2_000);
  first.resolve();
  t.like((await answers)[1], { reason: { code: 429 } });
  t.deepEqual(handled, [0, 2]);
});
