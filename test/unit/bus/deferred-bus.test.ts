import test from 'ava';
import { NoResponderError } from '../../../bus/bus.js';
import { DeferredBus } from '../../../bus/deferred-bus.js';
import { MemoryBus } from '../../../bus/memory-bus.js';

const anAsk = { id: 'a', address: 'x/y', method: 'm', message: {}, budgetMs: 1_000, from: 'system' as const };

test('a deferred bus is unavailable until attached, and drops published messages', async (t) => {
  const bus = new DeferredBus();
  t.false(bus.isConnected());
  await t.throwsAsync(bus.ask('ask.x.1', anAsk), { instanceOf: NoResponderError });
  await t.throwsAsync(bus.openStream('down.a.stream', {}), { instanceOf: NoResponderError });
  await t.throwsAsync(bus.roundTrip(10), { instanceOf: NoResponderError });
  t.deepEqual(await bus.gather('g', anAsk, 3), []);
  t.notThrows(() => bus.publish('e', {}));
});

test('earlier handlers and subscriptions start on attach, unless they were unsubscribed', async (t) => {
  const [bus, real] = [new DeferredBus(), new MemoryBus()];
  const heard: unknown[] = [];
  const states: boolean[] = [];
  bus.serve('down.a.ask', async () => 'pong');
  bus.serve('down.b.ask', async () => 'never').unsubscribe();
  bus.subscribe('down.a.told', (message) => heard.push(message));
  bus.onConnection((isConnected) => states.push(isConnected));
  bus.attach(real);
  t.deepEqual(states, [true]);
  t.true(bus.isConnected());
  t.is(await real.ask('down.a.ask', anAsk), 'pong');
  await t.throwsAsync(real.ask('down.b.ask', anAsk), { instanceOf: NoResponderError });
  real.publish('down.a.told', 1);
  await Promise.resolve();
  t.deepEqual(heard, [1]);
});
