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
