/** The runner in virtual time, against an API of one Lease and a fixed list. */
import test from 'ava';
import { silentLogger } from '../../../runtime/process/logger.js';
import type { ApiCall } from '../../../runtime/remote-api/api-transport.js';
import { StatusError } from '../../../schemas/errors.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { applyJsonPatch } from '../../../schemas/patch/json-patch.js';
import type { Admission } from '../../../sdk/definitions/admission.js';
import type { Extension } from '../../../sdk/definitions/extension.js';
import { admission, ConfigMap, Node, operator, scoring } from '../../../sdk/index.js';
import { createJsonPatch } from '../../../sdk/runner/create-json-patch.js';
import { DurableTimers } from '../../../sdk/runner/durable-timers.js';
import { startExtension } from '../../../sdk/runner/start-extension.js';
import { fc } from '../../harness/fast-check.js';
import { ManualClock } from '../../harness/manual-clock.js';

class FakeCluster {
  readonly clock = new ManualClock();
  readonly writes: { readonly by: string; readonly body: KubeObject }[] = [];
  readonly cutOff = new Set<string>();
  #lease = { metadata: { name: 'a', namespace: 'troupe-extensions', resourceVersion: '1' } };

  constructor(private readonly names = ['node-1']) {}

  start(extension: Extension, identity = 'first') {
    const { clock } = this;
    const json = async <T>(method: string, path: string, call?: ApiCall) =>
      this.#respond(identity, method, path, call?.body as KubeObject) as T;
    const turn = { afterThisTurn: (fn: () => void) => void clock.after(0, fn) };
    const api = { json, watch: () => new Promise<void>(() => {}) };
    return startExtension(extension, { api, clock, turn, logger: silentLogger, identity, external: undefined });
  }

  #respond(by: string, method: string, path: string, body: KubeObject): unknown {
    if (this.cutOff.has(by) && path.includes('/leases/')) return new Promise(() => {});
    if (path.includes('/leases/')) {
      const { resourceVersion } = this.#lease.metadata;
      if (method === 'GET') return this.#lease;
      if (body.metadata.resourceVersion !== resourceVersion) throw new StatusError(409, 'Conflict', '');
      return (this.#lease = {
        ...body,
        metadata: { ...this.#lease.metadata, resourceVersion: String(Number(resourceVersion) + 1) },
      });
    }
    const items = this.names.map((name) => ({ metadata: { name, uid: name, resourceVersion: '1' } }));
    if (method === 'GET') return { metadata: { resourceVersion: '1' }, items };
    this.writes.push({ by, body });
    return items[0];
  }
}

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
  await second.stop();
  await cluster.clock.advance(12_000);
  const writers = cluster.writes.map(({ by }) => by).filter((by, i, all) => by !== all[i - 1]);
  t.deepEqual(writers, ['first', 'second', 'first']);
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

test('a rule that throws, hangs or returns no reason follows its failure policy', async (t) => {
  const request = { uid: '1', operation: 'CREATE', object: { metadata: {} } };
  const checks: Admission['validate'][] = [
    () => Promise.reject(new Error('down')),
    () => new Promise(() => {}),
    () => false as never,
  ];
  for (const failurePolicy of ['Fail', 'Ignore'] as const)
    for (const validate of checks) {
      const cluster = new FakeCluster();
      const running = cluster.start(admission(ConfigMap, { name: 'a', failurePolicy, validate }));
      await cluster.clock.advance(0);
      const review = running.review('/validate', { request });
      await cluster.clock.advance(9_000);
      t.like(await review, { response: { uid: '1', allowed: failurePolicy === 'Ignore' } });
      t.regex(JSON.stringify(await review), /the extension a failed: /);
      await t.throwsAsync(running.review('/validate', { request: { uid: '1' } }), {
        message: /not an AdmissionReview/,
      });
    }
});

test('a created JSON Patch turns one object into the other', (t) => {
  const keys = fc.constantFrom('a', 'a/b', '~1', '');
  const { object } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(null, 0, 'x'),
      fc.array(tie('value'), { maxLength: 3 }),
      tie('object'),
    ),
    object: fc.dictionary(keys, tie('value'), { noNullPrototype: true }),
  }));
  fc.assert(
    fc.property(
      object,
      object,
      (from, to) => void t.deepEqual(applyJsonPatch(from as object, createJsonPatch(from, to)), to),
    ),
  );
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
