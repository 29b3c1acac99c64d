import test from 'ava';
import { type Ask, AskTimeoutError } from '../../../../bus/bus.js';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { ChaosBus } from '../../../../runtime/process/chaos-bus.js';
import { ChaosFaults } from '../../../../runtime/process/chaos-faults.js';
import type { BusFault } from '../../../../schemas/messages/chaos.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

function aStage(chance: () => number = () => 0) {
  const clock = new ManualClock();
  const faults = new ChaosFaults(clock, { next: chance });
  const bus = new ChaosBus(new MemoryBus(clock), faults, clock);
  const fault = (facts: Partial<BusFault>) =>
    faults.add({ effect: 'drop', subject: '>', rate: 1, delayMs: 0, forMs: 10_000, ...facts });
  return { clock, faults, bus, fault };
}

const anAsk = (id = 'a'): Ask => ({
  id,
  address: 'pods/default/web',
  method: 'get',
  message: 1,
  budgetMs: 1_000,
  from: 'user',
});

/** Tracks the outcome of a promise. */
function followed(promise: Promise<unknown>): { outcome: unknown } {
  const seen: { outcome: unknown } = { outcome: 'waits' };
  promise.then(
    (answer) => (seen.outcome = answer),
    (error: Error) => (seen.outcome = error),
  );
  return seen;
}

test('a dropped ask is never delivered, and its caller times out after the requested wait', async (t) => {
  const { clock, bus, fault } = aStage();
  let heard = 0;
  bus.serve('ask.pods.1', async () => ++heard);
  fault({ subject: 'ask.>' });
  const seen = followed(bus.ask('ask.pods.1', anAsk(), { waitMs: 300 }));
  await clock.advance(299);
  t.is(seen.outcome, 'waits');
  await clock.advance(1);
  t.true(seen.outcome instanceof AskTimeoutError);
  t.is(heard, 0);
});

test('a reply can be dropped after the ask was executed', async (t) => {
  const draws = [0.9, 0]; // One draw for the request, one for the reply.
  const { clock, bus, fault } = aStage(() => draws.shift() ?? 0.9);
  let heard = 0;
  bus.serve('ask.pods.1', async () => ++heard);
  fault({ rate: 0.5 });
  const seen = followed(bus.ask('ask.pods.1', anAsk()));
  await clock.advance(1_000);
  t.true(seen.outcome instanceof AskTimeoutError);
  t.is(heard, 1);
});

test('an ask is duplicated only if it has an ID', async (t) => {
  const { bus, fault } = aStage();
  const heard: string[] = [];
  bus.serve('ask.pods.1', async ({ id }) => heard.push(id));
  fault({ effect: 'duplicate' });
  await bus.ask('ask.pods.1', anAsk('a'));
  await bus.ask('ask.pods.1', anAsk(''));
  t.deepEqual(heard, ['a', 'a', '']);
});

test('a delay is subtracted from the budget', async (t) => {
  const { clock, bus, fault } = aStage(() => 0.5);
  let budgetMs = 0;
  bus.serve('ask.pods.1', async (ask) => (budgetMs = ask.budgetMs));
  fault({ effect: 'delay', delayMs: 400 });
  const seen = followed(bus.ask('ask.pods.1', anAsk()));
  await clock.advance(399);
  t.is(seen.outcome, 'waits');
  await clock.advance(1);
  t.is(seen.outcome, 800);
  t.is(budgetMs, 800);
});

test('events are dropped, duplicated and delayed per subscriber, and none arrive after unsubscribing', async (t) => {
  const { clock, bus, faults, fault } = aStage();
  const heard: unknown[] = [];
  const subscription = bus.subscribe('changes.>', (message) => heard.push(message));
  fault({ subject: 'changes.*' });
  bus.publish('changes.pods', 'lost');
  bus.publish('changes.pods.more', 'other subject');
  faults.clear();
  fault({ effect: 'duplicate' });
  bus.publish('changes.pods', 'twice');
  faults.clear();
  fault({ effect: 'delay', delayMs: 100 });
  t.deepEqual(heard, ['other subject', 'twice', 'twice']);
  const late = aStage(() => 0.5);
  const lately: unknown[] = [];
  const ended = late.bus.subscribe('heads', (message) => lately.push(message));
  late.fault({ effect: 'delay', delayMs: 100 });
  late.bus.publish('heads', 1);
  await late.clock.advance(50);
  t.deepEqual(lately, [1]);
  late.bus.publish('heads', 2);
  ended.unsubscribe();
  await late.clock.advance(100);
  t.deepEqual(lately, [1]);
  subscription.unsubscribe();
  await clock.advance(0);
});

test('faults expire, and never affect the subjects used to control them', async (t) => {
  const { clock, bus, faults, fault } = aStage();
  bus.serve('chaos.host_h1', async () => 'calm');
  bus.serve('admin.host.h1', async () => 'report');
  bus.serve('down.n1.chaos', async () => 'agent');
  bus.serve('heads', async () => 'heads');
  fault({ forMs: 5_000 });
  t.is(await bus.ask('chaos.host_h1', anAsk()), 'calm');
  t.is(await bus.ask('admin.host.h1', anAsk()), 'report');
  t.is(await bus.ask('down.n1.chaos', anAsk()), 'agent');
  t.deepEqual(
    faults.active().map(({ struck, leftMs }) => [struck, leftMs]),
    [[0, 5_000]],
  );
  await clock.advance(5_000);
  t.deepEqual(faults.active(), []);
  t.is(await bus.ask('heads', anAsk()), 'heads');
});

test('invalid or excessive faults are rejected', (t) => {
  const { fault } = aStage();
  t.throws(() => fault({ forMs: 3_600_000 }), { message: 'a fault can last at most 10 minutes' });
  t.throws(() => fault({ rate: 1.5 }), { message: 'the rate must be a number from 0 to 1' });
  t.throws(() => fault({ subject: 'a b' }), { message: '"a b" is not a valid bus subject' });
  t.throws(() => fault({ delayMs: Number.NaN }), { message: /can be delayed by at most 60 s/ });
  for (let i = 0; i < 32; i++) fault({});
  t.throws(() => fault({}), { message: 'the maximum of 32 faults is already active' });
});
