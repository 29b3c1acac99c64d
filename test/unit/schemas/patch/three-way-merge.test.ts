import test from 'ava';
import { fc } from '../../../harness/fast-check.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import { applyMergePatch } from '../../../../schemas/patch/merge-patch.js';
import type { JsonObject } from '../../../../schemas/patch/json-value.js';
import { applyJsonPatch } from '../../../../schemas/patch/json-patch.js';
import { createMergePatch, mergeThreeWay, toJsonPatch } from '../../../../schemas/patch/three-way-merge.js';

const { object } = fc.letrec<{ object: Record<string, unknown>; value: unknown }>((tie) => ({
  object: fc.dictionary(fc.constantFrom('a', 'b', 'name', 'toString'), tie('value'), { noNullPrototype: true }),
  value: fc.oneof({ maxDepth: 2 }, fc.nat(2), fc.array(fc.record({ name: fc.nat(3), a: fc.nat(1) })), tie('object')),
}));
const seeded = { seed: 1, numRuns: 300 };
const same = (a: unknown, b: unknown): boolean => deepEqual(a, b) && deepEqual(b, a);

test('changes to different fields and list items are all kept, in order', (t) => {
  const base = { replicas: 2, env: [{ name: 'A', value: '1' }, { name: 'B' }, { name: 'C' }] };
  const mine = { replicas: 2, env: [{ name: 'A', value: '2' }, { name: 'B' }, { name: 'C' }, { name: 'MINE' }] };
  const theirs = { replicas: 5, env: [{ name: 'A', value: '1' }, { name: 'THEIRS' }, { name: 'C' }] };
  t.deepEqual(mergeThreeWay(base, mine, theirs), {
    merged: { replicas: 5, env: [{ name: 'A', value: '2' }, { name: 'THEIRS' }, { name: 'C' }, { name: 'MINE' }] },
    conflicts: [],
  });
});

test('a field that both sides changed or removed is a conflict, which a choice decides', (t) => {
  const base = { containers: [{ name: 'web', image: 'a' }], args: ['x'] };
  const mine = { containers: [{ name: 'web', image: 'b' }], args: ['y'] };
  const theirs = { containers: [{ name: 'web', image: 'c' }] };
  const { conflicts } = mergeThreeWay(base, mine, theirs);
  t.deepEqual(
    conflicts.map(({ path }) => path),
    ['containers[name=web].image', 'args'],
  );
  const choices = { [conflicts[0]!.id]: 'mine', [conflicts[1]!.id]: 'theirs' } as const;
  t.deepEqual(mergeThreeWay(base, mine, theirs, choices).merged, { containers: [{ name: 'web', image: 'b' }] });
});

test('a choice does not apply once the other side has changed the field again', (t) => {
  const idWith = (theirs: number): string => mergeThreeWay({ a: 0 }, { a: 1 }, { a: theirs }).conflicts[0]!.id;
  t.not(idWith(2), idWith(3));
});

test('if only one side changed, the merge is that side', async (t) => {
  await t.notThrowsAsync(
    fc.assert(
      fc.property(object, object, (base, changed) =>
        [mergeThreeWay(base, changed, base), mergeThreeWay(base, base, changed)].every(
          ({ merged, conflicts }) => same(merged, changed) && conflicts.length === 0,
        ),
      ),
      seeded,
    ),
  );
});

test('a created merge patch produces the target, and is empty without a change', async (t) => {
  await t.notThrowsAsync(
    fc.assert(
      fc.property(
        object,
        object,
        (from, to) => same(applyMergePatch(from, createMergePatch(from, to)), to) && same(createMergePatch(to, to), {}),
      ),
      seeded,
    ),
  );
});

test('as a JSON patch, a merge patch has the same result, and keeps the nulls in its lists', async (t) => {
  const patched = (from: JsonObject, to: JsonObject): unknown =>
    applyJsonPatch(from, toJsonPatch(from, createMergePatch(from, to)));
  const withNull = { 'a/b~': [{ v: 2, z: null }] };
  t.deepEqual(patched({ 'a/b~': [{ v: 1, z: null }] }, withNull), withNull);
  await t.notThrowsAsync(
    fc.assert(
      fc.property(object, object, (from, to) => same(patched(from, to), to)),
      seeded,
    ),
  );
});
