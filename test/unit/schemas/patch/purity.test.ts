import test from 'ava';
import { createPatch } from 'rfc6902';
import { applyJsonPatch } from '../../../../schemas/patch/json-patch.js';
import { applyMergePatch } from '../../../../schemas/patch/merge-patch.js';
import { applyStrategicMergePatch } from '../../../../schemas/patch/strategic-merge.js';
import { fc } from '../../../harness/fast-check.js';

function frozen<T>(value: T): T {
  if (typeof value === 'object' && value !== null) for (const inner of Object.values(value)) frozen(inner);
  return Object.freeze(value);
}

const { document } = fc.letrec<{ document: object; value: unknown }>((tie) => ({
  document: fc.dictionary(fc.constantFrom('a', 'b', 'c/d', 'e~f'), tie('value'), { noNullPrototype: true }),
  value: fc.oneof(
    { maxDepth: 4 },
    fc.integer(),
    fc.string(),
    fc.array(tie('value'), { maxLength: 4 }),
    tie('document'),
  ),
}));

test('a JSON patch computed from two documents turns one into the other without mutating it', async (t) => {
  await fc.assert(
    fc.property(document, document, (from, to) => {
      const patch = JSON.parse(JSON.stringify(createPatch(from, to)));
      if (patch.some(({ path }: { path: string }) => path === '')) return;
      t.deepEqual(applyJsonPatch(frozen(from), frozen(patch)), to);
    }),
  );
});

test('a merge patch is idempotent and mutates neither input', async (t) => {
  await fc.assert(
    fc.property(document, document, (object, patch) => {
      const once = applyMergePatch(frozen(object), frozen(patch));
      t.is(applyMergePatch(frozen(once), patch), once);
    }),
  );
});

test('without merge keys a strategic merge patch is a merge patch', async (t) => {
  await fc.assert(
    fc.property(document, document, (object, patch) => {
      const merged = applyMergePatch(frozen(object), frozen(patch));
      t.deepEqual(applyStrategicMergePatch(object, patch, undefined), merged);
    }),
  );
});
