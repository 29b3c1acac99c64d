import test from 'ava';
import type { FieldValidation } from '../../../../schemas/messages/resource.js';
import { normalizeObject } from '../../../../schemas/openapi/structural.js';
import { fc } from '../../../harness/fast-check.js';

const pod = 'io.k8s.api.core.v1.Pod';
const deployment = 'io.k8s.api.apps.v1.Deployment';

const checked = (object: unknown, schema: string, mode: FieldValidation = 'Strict') => {
  const { object: kept, unknown } = normalizeObject(object, schema, mode);
  return { object: kept as any, unknown };
};

test('a well-formed pod is returned unchanged, with no unknown fields', (t) => {
  const object = { kind: 'Pod', metadata: { name: 'a' }, spec: { containers: [{ name: 'c', image: 'i' }] } };
  const { object: kept, unknown } = checked(object, pod);
  t.is(kept, object);
  t.deepEqual(unknown, []);
});

test('unknown fields are always pruned, and reported with list indexes in document order', (t) => {
  const given = { foo: 1, spec: { containers: [{ name: 'c' }, { name: 'd', imagePullPolice: 'x' }], bar: {} } };
  const object = { spec: { containers: [{ name: 'c' }, { name: 'd' }] } };
  const unknown = ['foo', 'spec.containers[1].imagePullPolice', 'spec.bar'];
  t.deepEqual(checked(given, pod, 'Warn'), { object, unknown });
  t.deepEqual(checked(given, pod, 'Ignore'), { object, unknown: [] });
});

test('at most 100 unknown fields are reported', (t) => {
  const object = Object.fromEntries(Array.from({ length: 300 }, (_, index) => [`f${index}`, 1]));
  const { object: kept, unknown } = checked(object, pod);
  t.is(unknown.length, 100);
  t.deepEqual(kept, {});
});

const wrong: [title: string, schema: string, object: unknown, error: string][] = [
  [
    'a string for an int32',
    deployment,
    { spec: { replicas: 'three' } },
    'json: cannot unmarshal string into Go struct field DeploymentSpec.spec.replicas of type int32',
  ],
  [
    'a fraction for an int32',
    deployment,
    { spec: { replicas: 1.5 } },
    'json: cannot unmarshal number 1.5 into Go struct field DeploymentSpec.spec.replicas of type int32',
  ],
  [
    'a number for an env value',
    deployment,
    { spec: { template: { spec: { containers: [{ env: [{ name: 'A', value: 1 }] }] } } } },
    'json: cannot unmarshal number into Go struct field EnvVar.spec.template.spec.containers.env.value of type string',
  ],
  [
    'an object for a list',
    pod,
    { spec: { containers: {} } },
    'json: cannot unmarshal object into Go struct field PodSpec.spec.containers of type []v1.Container',
  ],
  [
    'a string for an item',
    pod,
    { spec: { containers: ['x'] } },
    'json: cannot unmarshal string into Go struct field PodSpec.spec.containers of type v1.Container',
  ],
  [
    'a string after an item with a struct inside',
    pod,
    { spec: { containers: [{ resources: { claims: [{ name: 'a' }] } }, 'x'] } },
    'json: cannot unmarshal string into Go struct field PodSpec.spec.containers of type v1.Container',
  ],
  [
    'a number for a label',
    pod,
    { metadata: { labels: { a: 1 } } },
    'json: cannot unmarshal number into Go struct field ObjectMeta.metadata.labels of type string',
  ],
  [
    'a list for labels',
    pod,
    { metadata: { labels: [] } },
    'json: cannot unmarshal array into Go struct field ObjectMeta.metadata.labels of type map[string]string',
  ],
  [
    'a boolean for a named string',
    pod,
    { spec: { restartPolicy: true } },
    'json: cannot unmarshal bool into Go struct field PodSpec.spec.restartPolicy of type v1.RestartPolicy',
  ],
  [
    'a boolean for an int-or-string',
    deployment,
    { spec: { strategy: { rollingUpdate: { maxSurge: true } } } },
    'json: cannot unmarshal bool into Go struct field RollingUpdateDeployment.spec.strategy.rollingUpdate.maxSurge of type int32',
  ],
  [
    'a non-numeric quantity',
    pod,
    { spec: { containers: [{ resources: { limits: { cpu: 'lots' } } }] } },
    "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'",
  ],
  [
    'a quantity with an invalid suffix',
    pod,
    { spec: { overhead: { cpu: '1iM' } } },
    "unable to parse quantity's suffix",
  ],
  [
    'a non-numeric time',
    pod,
    { metadata: { creationTimestamp: 'today' } },
    'parsing time "today" as "2006-01-02T15:04:05Z07:00": cannot parse "today" as "2006"',
  ],
  [
    'a thirteenth month',
    pod,
    { metadata: { creationTimestamp: '2026-13-01T00:00:00Z' } },
    'parsing time "2026-13-01T00:00:00Z": month out of range',
  ],
  [
    'a MicroTime with three fractional digits',
    'io.k8s.api.coordination.v1.Lease',
    { spec: { renewTime: '2026-01-01T00:00:00.123Z' } },
    'parsing time "2026-01-01T00:00:00.123Z" as "2006-01-02T15:04:05.000000Z07:00": cannot parse ".123Z" as ".000000"',
  ],
  ['bad base64', 'io.k8s.api.core.v1.Secret', { data: { a: 'ab$d' } }, 'illegal base64 data at input byte 2'],
  ['short base64', 'io.k8s.api.core.v1.Secret', { data: { a: 'YWJj=' } }, 'illegal base64 data at input byte 4'],
];

for (const [title, schema, object, error] of wrong)
  test(`${title} is rejected with the Go error message`, (t) => {
    t.is(normalizeObject(object, schema, 'Strict').error, error);
  });

test('nulls are dropped, and empty values only where Kubernetes omits them', (t) => {
  const object = {
    metadata: { name: 'a', creationTimestamp: null, labels: {}, annotations: { a: '' }, finalizers: [] },
    spec: {
      nodeName: '',
      hostNetwork: false,
      enableServiceLinks: false,
      priority: 0,
      volumes: null,
      tolerations: [],
      containers: [{ name: '', image: '', command: [], args: [''], resources: {}, env: [null] }],
    },
    status: {},
  };
  const kept = {
    metadata: { name: 'a', annotations: { a: '' } },
    spec: { enableServiceLinks: false, priority: 0, containers: [{ name: '', args: [''], resources: {}, env: [{}] }] },
    status: {},
  };
  t.deepEqual(checked(object, pod), { object: kept, unknown: [] });
});

test('a zero that Kubernetes always writes is kept', (t) => {
  const object = { value: 0, globalDefault: false };
  t.deepEqual(checked(object, 'io.k8s.api.scheduling.v1.PriorityClass').object, { value: 0 });
});

test('quantities, times and base64 become canonical', (t) => {
  const object = { spec: { containers: [{ name: 'c', resources: { requests: { cpu: 0.5, memory: '1024Ki' } } }] } };
  const { spec } = checked(object, pod).object;
  t.deepEqual(spec.containers[0].resources.requests, { cpu: '500m', memory: '1Mi' });
  const timed = { metadata: { creationTimestamp: '2026-01-01T01:00:00.5+01:00' } };
  t.is(checked(timed, pod).object.metadata.creationTimestamp, '2026-01-01T00:00:00Z');
  const secret = { data: { a: 'YWJj\nYWJj\n' } };
  t.is(checked(secret, 'io.k8s.api.core.v1.Secret').object.data.a, 'YWJjYWJj');
});

test('a key named __proto__ is data in a map and an unknown field elsewhere', (t) => {
  const given: unknown = JSON.parse('{"__proto__": {"a": 1}, "data": {"__proto__": "x"}}');
  const { object, unknown } = checked(given, 'io.k8s.api.core.v1.ConfigMap');
  t.deepEqual(unknown, ['__proto__']);
  t.is(JSON.stringify(object), '{"data":{"__proto__":"x"}}');
});

test('a recursive type is checked at every level of the object', (t) => {
  const schema = 'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps';
  const object = { properties: { a: { properties: { b: { typ: 'x' } } } } };
  t.deepEqual(checked(object, schema).unknown, ['properties.a.properties.b.typ']);
});

test('shared parts of an object are copied before they are changed', (t) => {
  const frozen = Object.freeze({ containers: Object.freeze([Object.freeze({ name: 'c', image: '', typo: 1 })]) });
  const object = { metadata: { name: 'a' }, spec: frozen };
  const { object: kept, unknown } = checked(object, pod);
  t.deepEqual(unknown, ['spec.containers[0].typo']);
  t.deepEqual(kept.spec, { containers: [{ name: 'c' }] });
  t.deepEqual(frozen.containers[0], { name: 'c', image: '', typo: 1 });
});

test('normalization is idempotent', async (t) => {
  const objects = fc.object({
    key: fc.constantFrom('metadata', 'spec', 'labels', 'containers', 'name', 'volumes', 'x'),
    maxDepth: 4,
  });
  await fc.assert(
    fc.property(objects, (object) => {
      const once = normalizeObject(object, pod, 'Strict');
      if (once.error) return;
      const twice = checked(once.object, pod);
      t.is(twice.object, once.object);
      t.deepEqual(twice.unknown, []);
    }),
  );
  t.pass();
});
