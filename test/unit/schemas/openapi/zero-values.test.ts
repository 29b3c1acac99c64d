import test from 'ava';
import { kinds } from '../../../../schemas/kind-registry.js';
import { encodeCanonical } from '../../../../schemas/meta/canonical.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { normalizeObject } from '../../../../schemas/openapi/structural.js';
import { bytesWithZeroValues } from '../../../../schemas/openapi/zero-value-bytes.js';
import { inFormOf, withZeroValues, zeroFieldsOf } from '../../../../schemas/openapi/zero-values.js';
import { anyFields, seededPick } from '../../../harness/fixtures/any-fields.js';

const MANAGERS = '[{"manager":"a\\"],\\"name\\":","fieldsV1":{"f:spec":{"k:{\\"name\\":\\"}\\"}":{}}}}]';
const STATEFUL_SET = 'io.k8s.api.apps.v1.StatefulSet';
const POD_SPEC = 'io.k8s.api.core.v1.PodSpec';

/** Thirty decoded objects of each kind. */
const samples = kinds.flatMap((kind, number) => {
  const pick = seededPick(number);
  return Array.from({ length: 30 }, () => {
    const metadata = { name: 'é', annotations: { 'a"}': '\\' } };
    const fields = { ...anyFields(kind.schema, pick), kind: kind.kind, apiVersion: 'v1', metadata };
    return { kind, object: normalizeObject(fields, kind.schema, 'Ignore').object as KubeObject };
  });
});

test('encoded objects of every kind get the same fields as parsed ones', (t) => {
  for (const [i, { kind, object }] of samples.entries()) {
    const bytes =
      i % 3 === 0 ? Buffer.from(JSON.stringify(object)) : encodeCanonical(object, i % 3 === 1 ? MANAGERS : '');
    const expected = withZeroValues(JSON.parse(bytes.toString()), kind.schema);
    const filled = bytesWithZeroValues(bytes, kind);
    t.deepEqual(JSON.parse(Buffer.from(filled).toString()), expected);
    t.is(bytesWithZeroValues(filled, kind), filled);
  }
});

test('an object of any kind that is read and sent back equals the stored one', (t) => {
  for (const { kind, object } of samples) {
    const sent = normalizeObject(withZeroValues(object, kind.schema), kind.schema, 'Strict').object;
    t.deepEqual(inFormOf(sent, object, kind.schema), object);
  }
});

test('a field that differs by more than its zero value is changed', (t) => {
  const formOf = (next: object, previous: object) => inFormOf({ spec: next }, { spec: previous }, STATEFUL_SET).spec;
  t.deepEqual(formOf({ serviceName: '', replicas: 2 }, { replicas: 1 }), { replicas: 2 });
  t.deepEqual(formOf({ replicas: 2 }, { serviceName: '' }), { replicas: 2, serviceName: '' });
  t.deepEqual(formOf({ serviceName: '' }, { serviceName: 'db' }), { serviceName: '' });
  t.deepEqual(formOf({ replicas: 0 }, { paused: true }), { replicas: 0 });
  const volumes = [{ name: 'a', projected: {} }];
  t.deepEqual(
    inFormOf({ volumes }, { volumes: [{ name: 'a' }] }, POD_SPEC),
    { volumes },
    'an empty pointer is not unset',
  );
});

test('no type has more always-written fields than the encoder has bits', (t) => {
  const visited = new Set(kinds.map(({ schema }) => schema));
  for (const schema of visited) {
    const fields = zeroFieldsOf(schema);
    t.true(fields.filter(({ unset }) => unset !== undefined).length < 32, schema);
    for (const { ref } of fields) if (ref) visited.add(ref);
  }
});

test('truncated bytes do not make the encoder loop', (t) => {
  const { kind, object } = samples.find((sample) => sample.kind.kind === 'Pod' && sample.object['spec'])!;
  const bytes = encodeCanonical(object, MANAGERS);
  for (let end = 0; end < Math.min(bytes.length, 2_000); end++)
    t.notThrows(() => bytesWithZeroValues(bytes.subarray(0, end), kind));
});
