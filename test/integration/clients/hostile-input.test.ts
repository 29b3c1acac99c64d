/** Any request, however malformed, gets a prompt Status response and has no other effect. */
import test from 'ava';
import { ApiStage } from '../../harness/stage/api-stage.js';
import { fc } from '../../harness/fast-check.js';
import { startStage } from '../../harness/stage/stage.js';
import { aGateway, type SendRequest } from '../../harness/stage/on-stage.js';

const PATH = '/api/v1/namespaces/default/configmaps';
const POLLUTING = ['__proto__', 'constructor', 'prototype', 'toString', 'hasOwnProperty'];
const patches = [
  'application/merge-patch+json',
  'application/strategic-merge-patch+json',
  'application/json-patch+json',
];

async function aStage(): Promise<SendRequest> {
  const { controlPlane } = await startStage();
  const ask = aGateway(controlPlane);
  // Without this account, pods would wait for it.
  await ask('POST', '/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
  await ask('POST', PATH, { metadata: { name: 'a' }, data: { x: '1' } });
  return ask;
}

/** Far above the normal time, and far below that of an exponential algorithm. */
const quickMs = 10_000;
/** Several times the memory that all these tests use together. */
const rssMax = 1.5e9;
test.afterEach((t) => {
  const { rss } = process.memoryUsage();
  t.true(rss < rssMax, `${rss} bytes`);
});

const cpuMs = () => process.cpuUsage().user / 1000;

const isClean = () => Object.keys(Object.prototype).length === 0 && ({} as { x?: unknown }).x === undefined;

test('random bodies of every content type are rejected or stored, and never cause a crash', async (t) => {
  const ask = await aStage();
  const key = fc.oneof(
    fc.constantFrom(
      'metadata',
      'data',
      'name',
      'labels',
      'kind',
      'apiVersion',
      'spec',
      'op',
      'path',
      '$patch',
      ...POLLUTING,
    ),
    fc.string({ maxLength: 6 }),
  );
  const scalar = fc.oneof(
    fc.string({ maxLength: 8 }),
    fc.constantFrom('a', 'v1', 'ConfigMap', '/data/x'),
    fc.double(),
    fc.constant(null),
  );
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof({ maxDepth: 4 }, scalar, fc.array(tie('value'), { maxLength: 4 }), tie('object')),
    object: fc.dictionary(key, tie('value'), { maxKeys: 5 }),
  }));
  const body = fc.oneof(
    value.map((json) => JSON.stringify(json)),
    fc.string(),
    fc.string({ unit: 'binary' }),
  );
  const request = fc.constantFrom(
    ['POST', PATH, 'application/json'],
    ['POST', PATH, 'application/yaml'],
    ['POST', PATH, 'application/vnd.kubernetes.protobuf'],
    ['POST', '/api/v1/namespaces/default/pods', 'application/json'],
    ['PUT', `${PATH}/a`, 'application/json'],
    ['DELETE', `${PATH}/none`, 'application/json'],
    ...patches.map((type) => ['PATCH', `${PATH}/a`, type]),
  );
  await fc.assert(
    fc.asyncProperty(request, body, async ([method, path, type], text) => {
      const { body: answer } = await ask(method as string, path as string, text, { 'content-type': type as string });
      if (/unexpected error/.test(answer.message)) throw new Error(JSON.stringify(answer));
      return typeof answer.kind === 'string' && isClean();
    }),
    { numRuns: 1_500 },
  );
  t.pass();
});

test('keys such as __proto__ and constructor are treated as ordinary data', async (t) => {
  const ask = await aStage();
  const data = Object.fromEntries(POLLUTING.map((name) => [name, 'x']));
  const text = `{"metadata":{"name":"b"},"data":{"__proto__":"x",${JSON.stringify(data).slice(1)}}`;
  t.is((await ask('POST', PATH, text)).status, 201);
  const keys = async () => Object.keys((await ask('GET', `${PATH}/b`)).body.data).sort();
  t.deepEqual(await keys(), POLLUTING.toSorted());
  for (const type of patches.slice(0, 2)) {
    const removed = await ask('PATCH', `${PATH}/b`, '{"data":{"__proto__":null,"constructor":null}}', {
      'content-type': type,
    });
    t.deepEqual(Object.keys(removed.body.data).sort(), ['hasOwnProperty', 'prototype', 'toString'], type);
    await ask('PATCH', `${PATH}/b`, '{"data":{"__proto__":"y","constructor":"y"}}', { 'content-type': type });
    t.deepEqual(await keys(), POLLUTING.toSorted(), type);
  }
  for (const name of POLLUTING) {
    const selected = await ask('GET', `${PATH}?labelSelector=${name}`);
    t.true(selected.status === 400 || selected.body.items.length === 0, name);
    t.is((await ask('GET', `${PATH}?fieldSelector=${name}%3Dx`)).status, 400, name);
    t.is((await ask('GET', `/api/v1/${name}`)).status, 404, name);
    t.true([404, 405].includes((await ask('GET', `${PATH}/b/${name}`)).status), name);
  }
  t.true(isClean());
});

test('excessive nesting, huge numbers and YAML alias bombs are rejected quickly', async (t) => {
  const ask = await aStage();
  const deep = (depth: number, open: string, close: string) => open.repeat(depth) + close.repeat(depth);
  const bodies = [
    `{"metadata":{"name":"d"},"data":${deep(100_000, '{"a":', '}').replace(':}', ':1}')}}`,
    `{"metadata":{"name":"d"},"x":${deep(500_000, '[', ']')}}`,
    '{"metadata":{"name":"d","generation":1e999}}',
    `{"metadata":{"name":"d","generation":${'9'.repeat(100_000)}}}`,
  ];
  for (const body of bodies) {
    const started = cpuMs();
    const { status } = await ask('POST', `${PATH}?fieldValidation=Strict`, body);
    t.is(status, 400, body.slice(0, 60));
    t.true(cpuMs() - started < quickMs);
  }
  const yaml = `a: &a ["x","x","x","x","x","x","x","x","x"]\n${'bcdefghi'
    .split('')
    .map((name, i) => `${name}: &${name} [${Array(9).fill(`*${'abcdefghi'[i]}`).join(',')}]`)
    .join('\n')}`;
  t.is((await ask('POST', PATH, yaml, { 'content-type': 'application/yaml' })).status, 400, 'a billion laughs');
});

test('patterns prone to catastrophic backtracking match quickly in CRD schemas and CEL rules', async (t) => {
  const api = await ApiStage.start(t, { controllers: ['customresourcedefinition-names-controller'] });
  const text = (pattern: object) => ({ type: 'string', maxLength: 30_000, ...pattern });
  const rule = { rule: "!self.matches('^(a|a)*$') && !self.matches('(.*)(.*)(.*)[^a!]')", message: 'by rule' };
  const properties = { schema: text({ pattern: '^(a+)+$' }), rule: text({ 'x-kubernetes-validations': [rule] }) };
  const schema = { openAPIV3Schema: { type: 'object', properties: { spec: { type: 'object', properties } } } };
  const names = { plural: 'traps', kind: 'Trap' };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  const spec = { group: 'x.example.com', scope: 'Namespaced', names, versions };
  await api.ok('POST', definitions, { metadata: { name: 'traps.x.example.com' }, spec });
  const traps = '/apis/x.example.com/v1/namespaces/default/traps';
  await api.until(async () => (await api.request('GET', traps)).status === 200);
  const started = cpuMs();
  const long = 'a'.repeat(25_000);
  const post = (of: object) => api.request('POST', traps, { metadata: { name: 'x' }, spec: of });
  t.regex((await post({ schema: `${long}!` })).body.message, /spec\.schema: Invalid value: .* should match/);
  t.regex((await post({ rule: long })).body.message, /by rule/);
  t.is((await post({ schema: long, rule: `${long}!` })).status, 201);
  t.true(cpuMs() - started < quickMs);
});

test('long selectors are evaluated or rejected quickly', async (t) => {
  const ask = await aStage();
  const started = cpuMs();
  const many = Array.from({ length: 5_000 }, (_, i) => `k${i}!=v`).join(',');
  t.is((await ask('GET', `${PATH}?labelSelector=${encodeURIComponent(many)}`)).body.items.length, 1);
  const values = Array.from({ length: 5_000 }, (_, i) => `v${i}`).join(',');
  t.is((await ask('GET', `${PATH}?labelSelector=${encodeURIComponent(`a notin (${values})`)}`)).body.items.length, 1);
  for (const hostile of [
    '('.repeat(50_000),
    `a in (${' '.repeat(50_000)}`,
    `${'a'.repeat(50_000)}=`,
    '!'.repeat(50_000),
  ]) {
    t.is((await ask('GET', `${PATH}?labelSelector=${encodeURIComponent(hostile)}`)).status, 400, hostile.slice(0, 10));
    const fields = await ask('GET', `${PATH}?fieldSelector=${encodeURIComponent(hostile)}`);
    t.is(fields.status, 400, hostile.slice(0, 10));
  }
  t.true(cpuMs() - started < quickMs);
});
