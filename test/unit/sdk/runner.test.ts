/** Operators and scoring policies in virtual time. */
import test from 'ava';
import { ConfigMap, Node, operator, scoring } from '../../../sdk/index.js';
import { DurableTimers } from '../../../sdk/runner/durable-timers.js';
import { resolveKey } from '../../../sdk/runner/read-caches.js';
import { sleep } from '../../../runtime/process/clock.js';
import { FakeCluster } from './fake-cluster.js';

const writesForever = operator(Node, {
  name: 'a',
  writes: [Node],
  async reconcile(_, { client }) {
    for (;;) await client.patch(Node, 'node-1', {});
  },
});

test('an operator that writes in a loop is held to 50 requests a second', async (t) => {
  const cluster = new FakeCluster();
  cluster.start(writesForever);
  await cluster.clock.advance(10_000);
  t.is(cluster.writes.length, 100 + 50 * 10);
});

test('a leader that cannot renew its Lease stops writing before its successor starts, and can lead again', async (t) => {
  const cluster = new FakeCluster();
  cluster.start(writesForever);
  await cluster.clock.advance(1_000);
  const second = cluster.start(writesForever, 'second');
  await cluster.clock.advance(20_000);
  cluster.cutOff.add('first');
  await cluster.clock.advance(20_000);
  cluster.cutOff.clear();
  void second.stop();
  await cluster.clock.advance(25_000);
  const writers = cluster.writes.map(({ by }) => by).filter((by, i, all) => by !== all[i - 1]);
  t.deepEqual(writers, ['first', 'second', 'first']);
});

test('one lost renewal does not end a term', async (t) => {
  const cluster = new FakeCluster();
  let runs = 0;
  cluster.start(operator(Node, { name: 'a', reconcile: () => void runs++ }));
  await cluster.clock.advance(1_000);
  cluster.cutOff.add('first');
  await cluster.clock.advance(4_000);
  cluster.cutOff.clear();
  await cluster.clock.advance(30_000);
  t.is(runs, 1);
});

test('a leader that stops finishes its runs before it releases the Lease, and keeps it if they hang', async (t) => {
  for (const [runMs, holder] of [
    [4_000, ''],
    [60_000, 'first'],
  ] as const) {
    const cluster = new FakeCluster();
    const running = cluster.start(
      operator(Node, { name: 'a', reconcile: (_, { signal }) => sleep(cluster.clock, runMs, signal) }),
    );
    await cluster.clock.advance(1_000);
    const stopped = running.stop();
    await cluster.clock.advance(2_000);
    t.is(cluster.holder, 'first');
    await cluster.clock.advance(3_000);
    await stopped;
    t.is(cluster.holder, holder);
  }
});

test('a run that starts thousands of requests at once does not delay the requests of others', async (t) => {
  const cluster = new FakeCluster(['greedy', 'modest']);
  cluster.start(
    operator(Node, {
      name: 'a',
      writes: [Node],
      async reconcile({ metadata: { name } }, { client }) {
        await Promise.all(
          Array.from({ length: name === 'greedy' ? 5_000 : 1 }, () => client.patch(Node, name, { name })),
        );
      },
    }),
  );
  await cluster.clock.advance(100);
  t.true(cluster.writes.some(({ body }) => body['name'] === 'modest'));
});

test('if a watch never shows a write, the cache is listed again before the next run', async (t) => {
  const cluster = new FakeCluster(['old', 'stays']);
  cluster.writtenVersion = '99'; // No list reaches it, as after a restore from a backup.
  const seen = new Set<string>();
  let isWritten = false;
  cluster.start(
    operator(Node, {
      name: 'a',
      reads: [Node],
      writes: [Node],
      async reconcile({ metadata: { name } }, { client, list }) {
        if (name !== 'stays') return;
        seen.add(
          `${isWritten} ${list(Node)
            .map(({ metadata }) => metadata.name)
            .join()}`,
        );
        if (!isWritten) await client.patch(Node, name, {});
        [isWritten, cluster.names] = [true, ['new', 'stays']];
        return { requeueAfter: { seconds: 1 } };
      },
    }),
  );
  await cluster.clock.advance(40_000);
  t.deepEqual([...seen], ['false old,stays', 'true new,stays']);
});

test('a copy of a child in another namespace is not a child', async (t) => {
  const cluster = new FakeCluster(['own', 'copy']);
  const owner = { apiVersion: 'v1', kind: 'ConfigMap', name: 'own', uid: 'own', controller: true };
  cluster.metadataOf = (name) => ({ namespace: name, ownerReferences: name === 'copy' ? [owner] : [] });
  const counts: number[] = [];
  cluster.start(
    operator(ConfigMap, {
      name: 'a',
      owns: [ConfigMap],
      reconcile: (_, { children }) => void counts.push(children(ConfigMap).size),
    }),
  );
  await cluster.clock.advance(1);
  t.deepEqual(counts, [0, 0]);
});

test('whatever reconcile throws is reported', async (t) => {
  const thrown: Record<string, unknown> = {
    bare: Object.assign(Object.create(null), { code: 5 }),
    refused: new AggregateError([new Error('connect ECONNREFUSED')]),
  };
  const cluster = new FakeCluster(Object.keys(thrown));
  cluster.start(
    operator(Node, { name: 'a', reconcile: ({ metadata }) => Promise.reject<void>(thrown[metadata.name]) }),
  );
  await cluster.clock.advance(1);
  t.deepEqual(
    cluster.writes.map(({ body }) => body['message']),
    ['[Object: null prototype] { code: 5 }', 'connect ECONNREFUSED'],
  );
});

test("a name cannot reach another namespace than the current object's", (t) => {
  t.is(resolveKey(ConfigMap, 'a', 'own'), 'own/a');
  t.is(resolveKey(ConfigMap, { namespace: 'other', name: 'a' }, 'own'), 'other/a');
  for (const reference of ['other/a', { name: 'other/a' }, undefined as never])
    t.throws(() => resolveKey(ConfigMap, reference, 'own'), { message: /does not name a ConfigMap/ });
});

test('a run that hangs is aborted and retried, and does not delay other objects', async (t) => {
  const cluster = new FakeCluster(['hangs', 'works']);
  const signals: [string, AbortSignal][] = [];
  const reconcile = ({ metadata: { name } }: { metadata: { name: string } }, { signal }: { signal: AbortSignal }) =>
    new Promise<void>((resolve) => signals.push([name, signal]) && name === 'works' && resolve());
  cluster.start(operator(Node, { name: 'a', reconcile }));
  await cluster.clock.advance(301_000);
  t.deepEqual(
    signals.map(([name, { aborted }]) => [name, aborted]),
    [
      ['hangs', true],
      ['works', false],
      ['hangs', false],
    ],
  );
  t.like(cluster.writes[0]!.body, { reason: 'ReconcileFailed', message: 'the run did not finish within 300 s' });
});

test('a policy publishes only valid points, and renews its table three times in its lifetime', async (t) => {
  const results: Record<string, unknown> = { good: 41.6, nan: Number.NaN, high: 101, text: '50', zero: 0 };
  const cluster = new FakeCluster([...Object.keys(results), 'throws']);
  const score = ({ metadata }: { metadata: { name: string } }) =>
    (results[metadata.name] ?? Promise.reject(undefined)) as number;
  cluster.start(scoring({ name: 'a', validFor: { minutes: 3 }, score }));
  await cluster.clock.advance(179_000);
  t.deepEqual(
    cluster.writes.map(({ body }) => body['status'].nodes),
    [{ good: 42 }, { good: 42 }, { good: 42 }],
  );
  t.is(new Set(cluster.writes.map(({ body }) => body['status'].renewTime)).size, 3);
});

test('a policy that computes for long lets other work run between nodes', async (t) => {
  const [cluster, order] = [new FakeCluster(['a', 'b']), [] as string[]];
  const score = () => {
    order.push('score');
    setImmediate(() => order.push('other'));
    cluster.clock.jump(200);
    return 1;
  };
  cluster.start(scoring({ name: 'a', score }));
  await cluster.clock.advance(900);
  t.deepEqual(order, ['score', 'other', 'score', 'other']);
});

test('a period stays due until a run succeeds, and a timer that is not called is reset', (t) => {
  const hour = { hours: 1 };
  const first = new DurableTimers({ junk: 5, old: '1970-01-01T00:00:00Z' }, 0);
  t.deepEqual([first.every('backup', hour), first.timer('expiry', hour), first.nextMs], [true, false, 3_600_000]);
  t.deepEqual(Object.keys(first.afterFailure()!), ['old', 'expiry']);
  t.deepEqual(Object.keys(first.afterSuccess()!), ['backup', 'expiry']);
  const at = (nowMs: number) => new DurableTimers(first.afterSuccess(), nowMs);
  t.deepEqual([at(3_599_999).every('backup', hour), at(3_600_000).every('backup', hour)], [false, true]);
  t.deepEqual([at(3_599_999).timer('expiry', hour), at(3_600_000).timer('expiry', hour)], [false, true]);
});

test('an operator reports that a failure lasts, and that it has recovered', async (t) => {
  const cluster = new FakeCluster();
  let isBroken = true;
  const reconcile = () => (isBroken ? Promise.reject(new Error('no quota')) : undefined);
  cluster.start(operator(Node, { name: 'a', reconcile }));
  await cluster.clock.advance(200_000);
  isBroken = false;
  await cluster.clock.advance(400_000);
  t.deepEqual(
    cluster.writes.map(({ body }) => [body['reason'], body['count'] > 1]),
    [
      ['ReconcileFailed', false],
      ['ReconcileFailed', true],
      ['ReconcileRecovered', false],
    ],
  );
});
