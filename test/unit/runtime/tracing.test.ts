import test from 'ava';
import type { Ask } from '../../../bus/bus.js';
import { MemoryBus } from '../../../bus/memory-bus.js';
import { parseAsk, toAskRecord } from '../../../bus/nats/wire.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { SpanExporter } from '../../../runtime/tracing/span-exporter.js';
import { Tracer } from '../../../runtime/tracing/tracer.js';
import { TracingBus } from '../../../runtime/tracing/tracing-bus.js';
import { parseTraceParent, type SpanRecord } from '../../../schemas/messages/traces.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';

const ask: Ask = { id: '1', address: 'pods/default/web', method: 'patch', message: {}, budgetMs: 1_000, from: 'user' };
const parent = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`;

test('trace context is a trailing field of a request, and absent unless the request is traced', (t) => {
  const traceParents = { [ask.address]: parent };
  const [plain, traced] = [toAskRecord(1, ask, 1_000), toAskRecord(1, { ...ask, traceParents }, 1_000)];
  t.deepEqual(traced, [...plain, traceParents]);
  t.deepEqual(parseAsk(plain, 0).ask, ask);
  t.deepEqual(parseAsk(traced, 0).ask, { ...ask, traceParents });
});

test('a malformed traceparent is ignored', (t) => {
  for (const value of [undefined, 7, '', `${parent}0`, parent.toUpperCase(), parent.replaceAll('a', '0')])
    t.is(parseTraceParent(value), undefined);
  t.like(parseTraceParent(parent), { isSampled: true });
});

test('an untraced write ends the trace of an object, and an error exports only its kind', async (t) => {
  const spans: SpanRecord[] = [];
  const tracer = new Tracer({ clock: new ManualClock(), random: new SystemRandom() }, (span) => spans.push(span));
  const bus = new TracingBus(new MemoryBus(), tracer);
  bus.serve('ask.pods.0', async ({ id }) =>
    id === 'bad' ? Promise.reject(new RangeError('the value hunter2 is invalid')) : undefined,
  );
  await tracer.within(parseTraceParent(parent), () => bus.ask('ask.pods.0', ask));
  t.is(tracer.causeOf(ask.address)?.spanId, spans[0]!.spanId);
  await bus.ask('ask.pods.0', ask);
  t.is(tracer.causeOf(ask.address), undefined);
  await t.throwsAsync(tracer.within(parseTraceParent(parent), () => bus.ask('ask.pods.0', { ...ask, id: 'bad' })));
  t.deepEqual(
    spans.map(({ error }) => error),
    [undefined, 'RangeError'],
  );
});

test('spans wait in a bounded queue while the receiver is down', async (t) => {
  let [status, exported] = [503, 0];
  const post = async (body: Buffer) => {
    if (status === 200) exported += body.toString('latin1').split('the-span').length - 1;
    return status;
  };
  const exporter = new SpanExporter(post, { clock: new ManualClock(), logger: silentLogger });
  const [resource, span] = [
    {},
    { ...parseTraceParent(parent)!, name: 'the-span', startMs: 1, endMs: 2, attributes: {} },
  ];
  for (let i = 0; i < 20_000; i++) exporter.add(resource, span);
  t.false(await exporter.flush());
  status = 200;
  for (let i = 0; i < 20; i++) await exporter.flush();
  t.is(exported, 8_192);
});
