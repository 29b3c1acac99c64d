import test from 'ava';
import { PacedTurn } from '../../../../node-agent/agent/paced-turn.js';

function stage() {
  const scheduled: (() => void)[] = [];
  const paced = new PacedTurn({ afterThisTurn: (fn) => void scheduled.push(fn) });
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
  return { add, turn, done, scheduled };
}

test('while more keeps coming each turn does a little, and more with each turn that brings nothing', (t) => {
  const { add, turn } = stage();
  add(100);
  t.deepEqual([turn(), turn(), turn()], [4, 5, 6]);
  add(1);
  t.deepEqual([turn(), turn()], [4, 5]);
});

test('of a long backlog each turn does one piece, and one more after each 16 turns that bring nothing', (t) => {
  const { add, turn } = stage();
  add(2_000);
  t.deepEqual(Array.from({ length: 33 }, turn), [...Array(16).fill(1), ...Array(16).fill(2), 3]);
  add(1);
  t.deepEqual([turn(), turn()], [1, 1]);
});

test('all is done once and in order, no turn does more than 128, and then no further turn is asked for', (t) => {
  const { add, turn, done, scheduled } = stage();
  add(10);
  const counts = [turn()];
  add(200_000);
  while (scheduled.length > 0) counts.push(turn());
  t.deepEqual(done, [...Array.from({ length: 200_010 }).keys()]);
  t.deepEqual([Math.min(...counts) > 0, Math.max(...counts)], [true, 128]);
});
