import test from 'ava';
import { PacedTurn } from '../../../../node-agent/agent/paced-turn.js';
import { ManualClock } from '../../../harness/manual-clock.js';

function stage() {
  const scheduled: (() => void)[] = [];
  const clock = new ManualClock();
  const paced = new PacedTurn({ afterThisTurn: (fn) => void scheduled.push(fn) }, clock);
  const done: number[] = [];
  let added = 0;
  const add = (count: number) => {
    for (const end = added + count; added < end; ) {
      const serial = added++;
      paced.afterThisTurn(() => void done.push(serial));
    }
  };
  /** Answers how much was done in it. */
  const turn = () => {
    const before = done.length;
    for (const fn of scheduled.splice(0)) fn();
    return done.length - before;
  };
  return { add, turn, done, scheduled, clock };
}

test('while more keeps coming each turn does a little, and more with each turn that brings nothing', (t) => {
  const { add, turn } = stage();
  add(100);
  t.deepEqual([turn(), turn(), turn()], [4, 5, 6]);
  add(1);
  t.deepEqual([turn(), turn()], [4, 5]);
});

test('a long backlog waits until nothing has come for a moment, and ten seconds at most', async (t) => {
  for (const [comesForMs, beginsMs] of [
    [1_000, 1_200],
    [60_000, 10_000],
  ] as const) {
    const { add, turn, clock } = stage();
    add(2_000);
    let waitedMs = 0;
    for (; turn() === 0; waitedMs += 100) {
      if (waitedMs < comesForMs) add(1);
      await clock.advance(100);
    }
    t.is(waitedMs, beginsMs);
  }
});

test('all is done once and in order, no turn does more than 128, and then no further turn is asked for', async (t) => {
  const { add, turn, done, scheduled, clock } = stage();
  add(10);
  const counts = [turn()];
  add(200_000);
  turn();
  await clock.advance(200);
  while (scheduled.length > 0) counts.push(turn());
  t.deepEqual(done, [...Array.from({ length: 200_010 }).keys()]);
  t.deepEqual([Math.min(...counts) > 0, Math.max(...counts)], [true, 128]);
});
