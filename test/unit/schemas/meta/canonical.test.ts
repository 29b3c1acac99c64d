import test from 'ava';
import {
  encodeCanonical,
  SharedMetadataReader,
  readMetadata,
  parseCanonical,
  splice,
  findSpliceOffset,
} from '../../../../schemas/meta/canonical.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { fc } from '../../../harness/fast-check.js';

const managed = '[{"manager":"a}]\\"b","operation":"Update","fieldsV1":{"f:data":{".":{}}}}]';

const objects = fc.record({
  annotations: fc.dictionary(fc.string(), fc.string({ unit: 'grapheme', maxLength: 20 })),
  finalizers: fc.array(fc.constantFrom('a', '"', '\\', '}', '],"name":', '\\"}', 'ü')),
  ownerReferences: fc.array(fc.record({ uid: fc.string(), controller: fc.boolean() }), { maxLength: 2 }),
});

test('readMetadata matches a full parse, with and without managedFields and resourceVersion', async (t) => {
  await fc.assert(
    fc.property(objects, fc.constantFrom('', managed), fc.boolean(), (metadata, managedFields, isVersioned) => {
      const object = { kind: 'A', apiVersion: 'v1', metadata: { name: 'x', uid: 'u', ...metadata }, data: { a: '}' } };
      const stored = encodeCanonical(object as unknown as KubeObject, managedFields);
      const bytes = isVersioned ? splice(stored, findSpliceOffset(stored), '12') : stored;
      t.deepEqual(readMetadata(bytes), parseCanonical(bytes).metadata);
    }),
    { numRuns: 1_000 },
  );
});

test('SharedMetadataReader returns the right shared fields for each object, in any order', async (t) => {
  const own = fc.record({
    name: fc.string({ minLength: 1 }),
    namespace: fc.option(fc.string(), { nil: undefined }),
    uid: fc.string(),
    creationTimestamp: fc.constantFrom('then', 'now'),
  });
  const one = fc.tuple(own, fc.constantFrom('', managed), fc.nat(2));
  await fc.assert(
    fc.property(fc.array(objects, { minLength: 3, maxLength: 3 }), fc.array(one, { maxLength: 10 }), (rests, list) => {
      const reader = new SharedMetadataReader();
      for (const [metadata, managedFields, i] of list) {
        const object = { kind: 'A', apiVersion: 'v1', metadata: { ...metadata, ...rests[i] }, data: {} };
        const bytes = encodeCanonical(object as unknown as KubeObject, managedFields);
        t.deepEqual({ ...reader.read(bytes), ...metadata }, { ...readMetadata(bytes), ...metadata });
      }
    }),
    { numRuns: 1_000 },
  );
});

test('truncated metadata throws a SyntaxError', (t) => {
  const bytes = encodeCanonical({ kind: 'A', apiVersion: 'v1', metadata: { name: 'x', uid: 'u' } } as KubeObject);
  t.throws(() => readMetadata(bytes.subarray(0, -3)), { instanceOf: SyntaxError });
  t.throws(() => new SharedMetadataReader().read(bytes.subarray(0, -3)), { instanceOf: SyntaxError });
});
