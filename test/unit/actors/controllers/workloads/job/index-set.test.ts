import test from 'ava';
import { IndexSet } from '../../../../../../actors/controllers/workloads/job/index-set.js';
import { fc } from '../../../../../harness/fast-check.js';

const END = 12;
const indexes = fc.uniqueArray(fc.nat(END - 1));
const setOf = (...among: number[]) => IndexSet.parse('', END).with(among);

test('an IndexSet behaves like a list of numbers and round-trips through its text form', async (t) => {
  await fc.assert(
    fc.property(indexes, indexes, (some, others) => {
      const [a, b] = [setOf(...some), setOf(...others)];
      const all = Array.from({ length: END }, (_, index) => index);
      t.deepEqual(
        all.filter((index) => a.has(index)),
        all.filter((index) => some.includes(index)),
      );
      t.is(a.size, some.length);
      t.is(a.intersectionSize(b), some.filter((index) => others.includes(index)).length);
      t.is(a.and(b).text, setOf(...some, ...others).text);
      t.deepEqual(a.missing(END, 3), all.filter((index) => !some.includes(index)).slice(0, 3));
      t.is(IndexSet.parse(a.text, END).text, a.text);
    }),
    { seed: 1, numRuns: 500 },
  );
});

test('an IndexSet uses the text format of Kubernetes', (t) => {
  t.is(setOf(0, 1, 3, 5, 6, 7, 8).text, '0,1,3,5-8');
  t.is(IndexSet.parse('0-4,7,9-11', 10).text, '0-4,7,9', 'out-of-range indexes are dropped');
  t.is(IndexSet.parse('x,3-1,2', 10).text, '2', 'invalid intervals are dropped');
});
