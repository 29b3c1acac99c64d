import test from 'ava';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import { shareEqualParts } from '../../../../schemas/meta/structural-sharing.js';
import { fc } from '../../../harness/fast-check.js';

test('equal parts are reused from the previous object, and changed parts come from the next', (t) => {
  const previous = { spec: { a: { x: 1 }, b: [{ y: 1 }, { y: 2 }] }, gone: { z: 1 } };
  const next = { spec: { a: { x: 1 }, b: [{ y: 1 }, { y: 3 }] } };
  const made = shareEqualParts(next, previous) as typeof previous;
  t.deepEqual(made as unknown, next);
  t.is(made.spec.a, previous.spec.a);
  t.is(made.spec.b[0], previous.spec.b[0]);
  t.is(made.spec.b[1], next.spec.b[1]);
  t.is(shareEqualParts(structuredClone(previous), previous), previous);
});

test('the result equals the next object, and neither input is mutated', async (t) => {
  const value = fc.letrec<{ any: unknown }>((tie) => ({
    any: fc.oneof(
      { maxDepth: 4 },
      fc.constantFrom(0, 1, 'x', null, undefined),
      fc.array(tie('any'), { maxLength: 3 }),
      fc.dictionary(fc.constantFrom('a', 'b', 'c', 'toString'), tie('any'), { maxKeys: 3 }),
      fc.constantFrom(JSON.parse('{"__proto__":1,"a":1}'), JSON.parse('{"a":2,"__proto__":1}')),
    ),
  })).any;
  await fc.assert(
    fc.property(value, value, (next, previous) => {
      const texts = [JSON.stringify(next), JSON.stringify(previous)];
      const made = shareEqualParts(next, previous);
      t.true(deepEqual(made, next));
      if (deepEqual(next, previous)) t.is(made, previous);
      t.deepEqual([JSON.stringify(next), JSON.stringify(previous)], texts);
    }),
    { numRuns: 3_000 },
  );
});
