import test from 'ava';
import { ApiStage } from '../../../harness/stage/api-stage.js';
import { aMap, aRule, bindPolicy, MAPS, type Rules } from './bound-policy.js';

const apply = (expression: string) => ({ patchType: 'ApplyConfiguration', applyConfiguration: { expression } });
const patch = (expression: string) => ({ patchType: 'JSONPatch', jsonPatch: { expression } });

function bind(api: ApiStage, mutations: readonly object[], { spec, ...rules }: Partial<Rules> = {}): Promise<void> {
  const all = { mutations, reinvocationPolicy: 'Never', ...spec };
  return bindPolicy(api, { kind: 'MutatingAdmissionPolicy', ...rules, spec: all });
}

async function refusalOf(api: ApiStage, object: object): Promise<unknown[]> {
  const { status, body } = await api.request('POST', MAPS, object);
  return [status, body.reason, body.message];
}

const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments';
const aDeployment = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: {
    selector: { matchLabels: { app: 'web' } },
    template: {
      metadata: { labels: { app: 'web' } },
      spec: {
        containers: [
          { name: 'a', image: 'app:1' },
          { name: 'b', image: 'b:1' },
        ],
      },
    },
  },
};

test('an ApplyConfiguration is merged into the object, and no manager owns the added fields', async (t) => {
  const api = await ApiStage.start(t);
  const mutation = apply(`Object{
    metadata: Object.metadata{ annotations: {"seen": object.metadata.name} },
    spec: Object.spec{ replicas: 3, template: Object.spec.template{ spec: Object.spec.template.spec{
      containers: object.spec.template.spec.containers.filter(c, c.image == "app:1").map(c,
        Object.spec.template.spec.containers{ name: c.name, imagePullPolicy: "Always" })
    } } }
  }`);
  const matchConstraints = { resourceRules: [aRule({ apiGroups: ['apps'], resources: ['deployments'] })] };
  await bind(api, [mutation], { spec: { matchConstraints } });
  const { metadata, spec } = await api.ok('POST', `${DEPLOYMENTS}?fieldManager=me`, aDeployment);
  t.is(metadata.annotations.seen, 'web');
  t.is(spec.replicas, 3);
  const { containers } = spec.template.spec;
  const policies = containers.map(({ name, image, imagePullPolicy }: any) => [name, image, imagePullPolicy]);
  t.deepEqual(policies, [
    ['a', 'app:1', 'Always'],
    ['b', 'b:1', 'IfNotPresent'],
  ]);
  const [{ fieldsV1 }] = metadata.managedFields;
  t.true('f:template' in fieldsV1['f:spec']);
  t.false('f:annotations' in (fieldsV1['f:metadata'] ?? {}));
});

test('a JSON patch applies only if its test passes, and each mutation sees the previous result', async (t) => {
  const api = await ApiStage.start(t);
  await bind(api, [
    patch(
      `[JSONPatch{op: "test", path: "/data/size", value: "1"}, JSONPatch{op: "replace", path: "/data/size", value: "2"}]`,
    ),
    patch(`(has(object.metadata.labels) ? [] : [JSONPatch{op: "add", path: "/metadata/labels", value: {}}]) +
      [JSONPatch{op: "add", path: "/metadata/labels/" + jsonpatch.escapeKey("example.com/size"), value: object.data.size}]`),
  ]);
  const sizes = async (size: string) => {
    const { data, metadata } = await api.ok('POST', MAPS, aMap(`m${size}`, { size }));
    return [data.size, metadata.labels['example.com/size']];
  };
  t.deepEqual(await sizes('1'), ['2', '2']);
  t.deepEqual(await sizes('5'), ['5', '5']);
});

test('an update is mutated too, and a no-op update keeps the resourceVersion', async (t) => {
  const api = await ApiStage.start(t);
  await api.ok('POST', MAPS, aMap('a', { size: '1' }));
  await bind(api, [apply('Object{data: Object.data{checked: "yes"}}')]);
  const merge = { 'content-type': 'application/merge-patch+json' };
  const changed = await api.ok('PATCH', `${MAPS}/a`, { data: { size: '2' } }, merge);
  t.deepEqual(changed.data, { size: '2', checked: 'yes' });
  const same = await api.ok('PATCH', `${MAPS}/a`, { data: { size: '2' } }, merge);
  t.is(same.metadata.resourceVersion, changed.metadata.resourceVersion);
});

test('a failing mutation denies the write, unless failurePolicy is Ignore', async (t) => {
  const api = await ApiStage.start(t);
  const why = `policy 'p' with binding 'p' denied request:`;
  const cases = [
    [
      'Object{nothing: "x"}',
      'error applying patch: failed to convert patch object to typed object: .nothing: field not declared in schema',
    ],
    [
      'Object{metadata: Object.data{name: "b"}}',
      'type mismatch: unexpected type name "Object.data", expected "Object.metadata", which matches field name path from root Object type',
    ],
    [
      'Object{metadata: Object.metadata{name: object.data.missing}}',
      `expression 'Object{metadata: Object.metadata{name: object.data.missing}}' resulted in error: no such key: missing`,
    ],
  ] as const;
  for (const [expression, message] of cases) {
    await bind(api, [apply(expression)]);
    t.deepEqual(await refusalOf(api, aMap('a', { size: '1' })), [403, 'Invalid', `${why} ${message}`]);
    await api.ok('DELETE', '/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicies/p');
    await api.ok('DELETE', '/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicybindings/p');
  }
  await bind(api, [apply('Object{nothing: "x"}')], { spec: { failurePolicy: 'Ignore' } });
  t.is((await api.request('POST', MAPS, aMap('a'))).status, 201);
});

test('an ApplyConfiguration cannot mutate an atomic list', async (t) => {
  const api = await ApiStage.start(t);
  const matchConstraints = { resourceRules: [aRule({ apiGroups: ['apps'], resources: ['deployments'] })] };
  const containers = 'containers: [Object.spec.template.spec.containers{name: "a", args: ["x"]}]';
  const expression = `Object{spec: Object.spec{template: Object.spec.template{spec: Object.spec.template.spec{${containers}}}}}`;
  await bind(api, [apply(expression)], { spec: { matchConstraints } });
  const { status, body } = await api.request('POST', DEPLOYMENTS, aDeployment);
  t.is(status, 403);
  t.regex(
    body.message,
    /may not mutate atomic arrays, maps or structs: \.spec\.template\.spec\.containers\[name="a"\]\.args$/,
  );
});

test('IfNeeded policies are reinvoked after a later mutation, and a new object has no UID yet', async (t) => {
  const api = await ApiStage.start(t);
  const count = (name: string) =>
    apply(`Object{data: Object.data{${name}: has(object.data.${name}) ? object.data.${name} + "+" : "1"}}`);
  const ifNeeded = { reinvocationPolicy: 'IfNeeded' };
  await bind(api, [count('before')], { name: 'a', spec: ifNeeded });
  await bind(api, [count('once')], { name: 'b' });
  await bind(api, [count('after')], { name: 'c', spec: ifNeeded });
  await bind(api, [apply('Object{data: Object.data{uid: string(has(object.metadata.uid))}}')], { name: 'd' });
  const { data, metadata } = await api.ok('POST', MAPS, aMap('a', { size: '1' }));
  t.deepEqual(data, { size: '1', before: '1+', once: '1', after: '1+', uid: 'false' });
  t.truthy(metadata.uid);
});

test('the last policy to change an object is not reinvoked', async (t) => {
  const api = await ApiStage.start(t);
  const expression = 'Object{data: Object.data{count: has(object.data.count) ? object.data.count + "+" : "1"}}';
  await bind(api, [apply(expression)], { spec: { reinvocationPolicy: 'IfNeeded' } });
  t.deepEqual((await api.ok('POST', MAPS, aMap('a', { size: '1' }))).data, { size: '1', count: '1' });
});
