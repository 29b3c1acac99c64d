import test from 'ava';
import { SparseMap, SparseSet } from '../../../../schemas/meta/sparse.js';
import { SeededRandom } from '../../../../simulator/world/seeded-random.js';

test('SparseMap and SparseSet behave like Map and Set, including after being emptied', (t) => {
  const random = new SeededRandom(1);
  const [map, usualMap] = [new SparseMap<number, number>(), new Map<number, number>()];
  const [set, usualSet] = [new SparseSet<number>(), new Set<number>()];
  for (let step = 0; step < 500; step++) {
    const [key, dice] = [random.between(1, 3), random.next()];
    if (dice < 0.4) {
      for (const one of [map, usualMap]) one.set(key, step);
      for (const one of [set, usualSet]) one.add(key);
    } else if (dice < 0.95)
      t.deepEqual([map.delete(key), set.delete(key)], [usualMap.delete(key), usualSet.delete(key)]);
    else for (const one of [map, usualMap, set, usualSet]) one.clear();
    const seenOf = (one: ReadonlyMap<number, number>) => {
      const visited: number[][] = [];
      one.forEach((value, each) => void visited.push([each, value]));
      return [one.size, one.has(key), one.get(key), [...one], [...one.keys()], [...one.values()], visited];
    };
    t.deepEqual(seenOf(map), seenOf(usualMap));
    t.deepEqual([set.size, set.has(key), [...set]], [usualSet.size, usualSet.has(key), [...usualSet]]);
  }
});
