import test from 'ava';
import { createdFieldsText } from '../../../../schemas/apply/created-fields.js';
import { textOfSet } from '../../../../schemas/apply/field-set-text.js';
import { createdFields } from '../../../../schemas/apply/kind-fields.js';
import { kindByType } from '../../../../schemas/kind-registry.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { fc } from '../../../harness/fast-check.js';

const pods = kindByType('pods')!;

/** Few distinct values, so that consecutive objects are often equal or nearly equal. */
const maybe = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined });
const text = fc.constantFrom('', 'a', 'b');
const number = fc.constantFrom(0, 1, 2);
const container = fc.record({
  name: text,
  image: maybe(text),
  command: maybe(fc.array(text, { maxLength: 2 })),
  env: maybe(fc.array(fc.record({ name: text, value: maybe(text) }), { maxLength: 2 })),
  ports: maybe(
    fc.array(fc.record({ containerPort: number, protocol: fc.constantFrom('TCP', 'UDP') }), { maxLength: 2 }),
  ),
  resources: maybe(fc.constantFrom({}, { limits: {} }, { limits: { cpu: '1' } })),
  stdin: maybe(fc.boolean()),
});
const pod = fc.record({
  apiVersion: fc.constant('v1'),
  kind: fc.constant('Pod'),
  metadata: fc.record({
    name: text,
    labels: maybe(
      fc.constantFrom<object[]>(
        {},
        { a: '' },
        { a: 'x' },
        { toString: 'x' },
        { valueOf: 'x' },
        JSON.parse('{"__proto__":"x"}'),
      ),
    ),
  }),
  spec: fc.record({
    containers: fc.array(container, { maxLength: 2 }),
    terminationGracePeriodSeconds: maybe(number),
    nodeSelector: maybe(fc.constantFrom({}, { a: '1' })),
  }),
});

test('the managed fields of a new object do not depend on previously created objects', async (t) => {
  await fc.assert(
    fc.property(pod, (object) => {
      const made = object as unknown as KubeObject;
      t.is(createdFieldsText(made, pods), textOfSet(createdFields(made, pods)));
    }),
    { numRuns: 3_000 },
  );
});
