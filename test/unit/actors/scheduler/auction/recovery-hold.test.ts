import test from 'ava';
import { nodeFacts } from '../../../../../actors/scheduler/facts/node-facts.js';
import { RecoveryHold } from '../../../../../actors/scheduler/auction/recovery-hold.js';
import { MemoryBus } from '../../../../../bus/memory-bus.js';
import { nodeAskSubject } from '../../../../../bus/subjects.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';
import { ServiceUnavailableError } from '../../../../../schemas/errors.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';
import { aNode } from '../../../../harness/stage/hall.js';

/**
 * `agents` maps each node to the store generation that its agent knows, or to undefined if the agent is unavailable.
 */
function held(generation: number, agents: Record<string, number | undefined>) {
  const clock = new ManualClock();
  const bus = new MemoryBus();
  const known = new Map(Object.entries(agents));
  for (const [node, storeGeneration] of known)
    if (storeGeneration !== undefined)
      bus.serve(nodeAskSubject(node), async () => ({ storeGeneration: known.get(node), revision: 1 }));
  const hold = new RecoveryHold({ bus, clock }, { holdMs: 10_000, podsGeneration: async () => generation });
  const nodes = Object.keys(agents).map((name) => nodeFacts(aNode(name) as unknown as KubeObject));
  let isOver = false;
  void hold.run(nodes, new AbortController().signal).then(() => (isOver = true));
  return { clock, hold, known, isOver: () => isOver };
}

const minuteNow = () => Math.floor((new ManualClock().now() - Date.UTC(2026, 0, 1)) / 60_000);

test('nothing is awarded before the hold has run, even if it has no duration', async (t) => {
  const ports = { bus: new MemoryBus(), clock: new ManualClock() };
  const hold = new RecoveryHold(ports, { holdMs: 0, podsGeneration: async () => 0 });
  t.true(hold.isActive);
  await hold.run([], new AbortController().signal);
  t.false(hold.isActive);
});

test('without a generation bump there is no hold, and no pods are taken back', async (t) => {
  const { clock, hold, isOver } = held(0, { a: undefined });
  await clock.advance(1);
  t.true(isOver());
  t.deepEqual([hold.isActive, await hold.allowsTakeBack(0)], [false, false]);
});

test('after a generation bump, nothing is awarded until outdated agents have reported their pods', async (t) => {
  const { clock, hold, known, isOver } = held(7, { a: 7, b: 0 });
  await clock.advance(3_000);
  t.deepEqual([isOver(), hold.isActive, await hold.allowsTakeBack(7)], [false, true, true]);
  known.set('b', 7);
  await clock.advance(500);
  t.deepEqual([isOver(), hold.isActive], [true, false]);
  await clock.advance(60_000);
  t.false(await hold.allowsTakeBack(7));
});

test('an auctioneer from before the generation bump fails a take-back with a retryable error', async (t) => {
  const { clock, hold } = held(0, { a: undefined });
  await clock.advance(1);
  await t.throwsAsync(hold.allowsTakeBack(7), { instanceOf: ServiceUnavailableError });
});

test('while the store generation is unknown, take-backs wait and nothing is awarded', async (t) => {
  const clock = new ManualClock();
  let isAway = true;
  const podsGeneration = async () => {
    if (isAway) throw new Error('the store is away');
    return 7;
  };
  const hold = new RecoveryHold({ bus: new MemoryBus(), clock }, { holdMs: 10_000, podsGeneration });
  void hold.run([], new AbortController().signal);
  let takesBack: boolean | undefined;
  void hold.allowsTakeBack(7).then((answer) => (takesBack = answer));
  await clock.advance(20_000);
  t.deepEqual([takesBack, hold.isActive], [undefined, true]);
  isAway = false;
  await clock.advance(500);
  t.deepEqual([takesBack, hold.isActive], [true, false]);
});

test('the hold waits at most ten seconds for an outdated agent', async (t) => {
  const { clock, isOver } = held(7, { a: 7, b: 0 });
  await clock.advance(9_500);
  t.false(isOver());
  await clock.advance(1_000);
  t.true(isOver());
});

test('the hold waits for an unavailable node only if the generation bump is recent', async (t) => {
  const long = held(7, { a: 7, b: undefined });
  await long.clock.advance(10);
  t.true(long.isOver());
  const recent = held(Math.max(minuteNow(), 1), { a: Math.max(minuteNow(), 1), b: undefined });
  await recent.clock.advance(5_000);
  t.false(recent.isOver());
});
