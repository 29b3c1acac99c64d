import test from 'ava';
import { SinkMonitor } from '../../../../../features/logs/controller/sink-monitor.js';
import { nothingDelivered } from '../../../../../features/logs/engines/engine.js';
import type { LogSink } from '../../../../../schemas/log-sinks/log-sink.js';
import { ManualClock, settle } from '../../../../harness/stage/manual-clock.js';

test('a sink stops being Ready while a batch has no result, and is Ready again after it', async (t) => {
  const clock = new ManualClock();
  const sink = { metadata: { uid: 'a' }, spec: { sources: ['Containers'] } } as unknown as LogSink;
  let result = Promise.resolve(nothingDelivered);
  const sinks = { onReport: () => () => {}, engineOf: async () => ({ send: () => result }) };
  const monitor = new SinkMonitor(sink, sinks as never, clock, () => {});
  const readyAfter = async (ms: number) => {
    await clock.advance(ms);
    await settle();
    return monitor
      .snapshot()
      .applyTo(sink)
      .conditions?.find(({ type }) => type === 'Ready')?.status;
  };
  t.is(await readyAfter(1), 'True');
  const late = Promise.withResolvers<typeof nothingDelivered>();
  result = late.promise;
  t.is(await readyAfter(200_000), 'False');
  late.resolve(nothingDelivered);
  t.is(await readyAfter(1), 'True');
});

/** A monitor of a sink whose engine accepts nothing but empty requests. */
function startMonitor(status: object = {}) {
  const clock = new ManualClock();
  const sink = { metadata: { uid: 'a' }, spec: { sources: ['Events'] }, status } as unknown as LogSink;
  const listeners: Record<'report' | 'events', (message: object) => void> = { report() {}, events() {} };
  const subscribeTo = (name: keyof typeof listeners) => (listener: never) => {
    listeners[name] = listener;
    return () => {};
  };
  const send = async ({ streams }: { streams: object[] }) =>
    streams.length > 0 ? Promise.reject(new Error('down')) : nothingDelivered;
  const sinks = {
    onReport: subscribeTo('report'),
    engineOf: async () => ({ send }),
    caches: { of: async () => ({ list: () => [], subscribe: subscribeTo('events') }) },
  };
  const monitor = new SinkMonitor(sink, sinks as never, clock, () => {});
  return { clock, monitor, listeners, status: () => monitor.snapshot().applyTo(sink) };
}

test('a silent node with a backlog keeps a sink lagging for as long as it is offline', async (t) => {
  const { clock, monitor, listeners, status } = startMonitor();
  const backlog = { lagMs: 0, batchBytes: 0, remainingBytes: 1_000, gaps: 0 };
  listeners.report({ sink: 'a', node: 'shop', backlog, result: nothingDelivered });
  const caughtUpLater = async (isOffline: boolean) => {
    await clock.advance(400_000);
    await monitor.checkSilentNodes(async () => isOffline);
    return status().conditions?.find(({ type }) => type === 'CaughtUp')?.status;
  };
  t.deepEqual([await caughtUpLater(true), await caughtUpLater(true)], ['False', 'False']);
  t.is(await caughtUpLater(false), 'True');
});

test('the expired Events that a stopped host held count as lost', async (t) => {
  const first = startMonitor();
  await first.clock.advance(1);
  await settle();
  const object = { metadata: { uid: 'e' } };
  const entry = { uid: 'e', key: 'default/e', revision: 1, resourceVersion: '1', bytes: Buffer.alloc(9), object };
  first.listeners.events([
    { kind: 'added', entry },
    { kind: 'deleted', entry },
  ]);
  t.like(first.status(), { heldEvents: 1, lostEvents: 0 });
  t.like(startMonitor(first.status()).status(), { heldEvents: 0, lostEvents: 1 });
});

test('a sink is not Ready while it selects the containers of a federated namespace', async (t) => {
  const readyWith = async (selection: object) => {
    const clock = new ManualClock();
    const sink = { metadata: { uid: 'a' }, spec: { sources: ['Containers'], ...selection } } as unknown as LogSink;
    const sinks = { onReport: () => () => {}, engineOf: async () => ({ send: async () => nothingDelivered }) };
    const monitor = new SinkMonitor(sink, sinks as never, clock, () => {});
    await clock.advance(1);
    await settle();
    const { conditions } = monitor.snapshot(['shop']).applyTo(sink);
    return conditions!.find(({ type }) => type === 'Ready')!;
  };
  for (const selection of [{}, { namespaces: ['shop'] }, { podSelector: { matchLabels: { app: 'web' } } }])
    t.like(await readyWith(selection), { status: 'False', reason: 'FederatedNamespaces' });
  t.regex((await readyWith({})).message, /\(shop\).*a LogSink in each member.*excludeNamespaces/);
  for (const selection of [{ excludeNamespaces: ['shop'] }, { namespaces: ['other'] }, { sources: ['System'] }])
    t.like(await readyWith(selection), { status: 'True' });
});
