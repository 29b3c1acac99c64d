import test from 'ava';
import { SharedSlots } from '../../../../runtime/process/shared-slots.js';

test('each party gets half of what the others leave, and a slot is freed only once', (t) => {
  const slots = new SharedSlots(8);
  const fill = (party: string) => Array.from({ length: 20 }, () => slots.tryTake(party) ?? []).flat();
  const held = ['a', 'b', 'c', 'd', 'e', 'f'].map(fill);
  t.deepEqual(
    held.map(({ length }) => length),
    [8, 4, 2, 1, 1, 0],
  );
  for (const free of [...held, ...held].flat()) free();
  t.is(fill('a').length, 8);
});
