import test from 'ava';
import { dropOldest } from '../../../../schemas/meta/drop-oldest.js';

test('a map over its limit drops an eighth of its entries, oldest first', (t) => {
  const map = new Map(Array.from({ length: 16 }, (_, i) => [i, i]));
  dropOldest(map, 16);
  t.is(map.size, 16);
  map.set(16, 16);
  dropOldest(map, 16);
  t.deepEqual(
    [...map.keys()],
    Array.from({ length: 14 }, (_, i) => i + 3),
  );
});
