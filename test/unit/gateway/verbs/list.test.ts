import test from 'ava';
import type { ApiResponse, BodyResponse } from '../../../../gateway/api-request.js';
import { aConfigMap, GatewayStage } from '../../../harness/stage/gateway-fakes.js';

const PATH = '/api/v1/namespaces/default/configmaps';

function stageWith(...names: string[]): GatewayStage {
  const stage = new GatewayStage();
  for (const name of names) stage.cache.put(aConfigMap(name, { letter: name }));
  return stage;
}

const bytesOf = (answer: ApiResponse) => Buffer.from((answer as BodyResponse).body as Uint8Array);
const namesOf = (body: any) => body.items.map((item: any) => item.metadata.name);

test('a plain list waits for the newest revision, one at resourceVersion 0 does not', async (t) => {
  const stage = stageWith('a');
  const { body } = await stage.json('GET', PATH);
  t.is(stage.cache.waitsForFresh, 1);
  t.is(body.kind, 'ConfigMapList');
  t.is(body.metadata.resourceVersion, '2');
  await stage.json('GET', `${PATH}?resourceVersion=0`);
  t.is(stage.cache.waitsForFresh, 1);
});

const PROTOBUF_FIRST = { accept: 'application/vnd.kubernetes.protobuf,application/json' };

test('items have kind and apiVersion, also for a client that prefers protobuf', async (t) => {
  const { body } = await stageWith('a').json('GET', PATH, undefined, PROTOBUF_FIRST);
  t.like(body, { items: [{ kind: 'ConfigMap', apiVersion: 'v1' }] });
});

test("a test cluster omits the items' kind and apiVersion, but only for a client that prefers protobuf", async (t) => {
  const stage = new GatewayStage({}, { omitsItemTypeMeta: true });
  for (const name of ['a', 'b']) stage.cache.put(aConfigMap(name));
  const typed = (await stage.json('GET', PATH, undefined, PROTOBUF_FIRST)).body;
  const plain = (await stage.json('GET', PATH)).body;
  t.like(typed, { kind: 'ConfigMapList', items: [{ kind: undefined, apiVersion: undefined }] });
  t.deepEqual(
    typed.items.map((item: object) => ({ ...item, kind: 'ConfigMap', apiVersion: 'v1' })),
    plain.items,
  );
});

test('pages continue after the last object, and only the last page has no token or remaining count', async (t) => {
  const stage = stageWith('a', 'b', 'c');
  const first = (await stage.json('GET', `${PATH}?limit=2`)).body;
  t.deepEqual(namesOf(first), ['a', 'b']);
  t.is(first.metadata.remainingItemCount, 1);
  const second = (await stage.json('GET', `${PATH}?limit=2&continue=${first.metadata.continue}`)).body;
  t.deepEqual(namesOf(second), ['c']);
  t.deepEqual(second.metadata, { resourceVersion: first.metadata.resourceVersion });
});

test('a page of a list with a selector has no remainingItemCount', async (t) => {
  const stage = stageWith('a', 'b', 'c');
  const { body } = await stage.json('GET', `${PATH}?limit=1&labelSelector=letter`);
  t.truthy(body.metadata.continue);
  t.is(body.metadata.remainingItemCount, undefined);
});

test('limit is ignored at resourceVersion 0', async (t) => {
  const stage = stageWith('a', 'b');
  const { body } = await stage.json('GET', `${PATH}?limit=1&resourceVersion=0`);
  t.deepEqual(namesOf(body), ['a', 'b']);
});

test('an expired continue token gets a 410 with a new token that resumes at the same object', async (t) => {
  const stage = stageWith('a', 'b', 'c');
  const first = (await stage.json('GET', `${PATH}?limit=1`)).body;
  stage.cache.forgotten = 100;
  const expired = await stage.json('GET', `${PATH}?limit=1&continue=${first.metadata.continue}`);
  t.is(expired.status, 410);
  t.is(expired.body.reason, 'Expired');
  const next = await stage.json('GET', `${PATH}?limit=5&continue=${expired.body.metadata.continue}`);
  t.deepEqual(namesOf(next.body), ['b', 'c']);
});

test('a resourceVersion with a continue token is rejected', async (t) => {
  const stage = stageWith('a', 'b');
  const token = (await stage.json('GET', `${PATH}?limit=1`)).body.metadata.continue;
  const { status, body } = await stage.json('GET', `${PATH}?continue=${token}&resourceVersion=5`);
  t.is(status, 400);
  t.is(body.message, 'specifying resource version is not allowed when using continue');
});

test('a resourceVersion that is not reached in time gets a 504 with the cause that makes clients relist', async (t) => {
  const { status, body } = await stageWith('a').json('GET', `${PATH}?resourceVersion=99`);
  t.is(status, 504);
  t.is(body.reason, 'Timeout');
  t.is(body.details.causes[0].reason, 'ResourceVersionTooLarge');
  t.is(body.details.retryAfterSeconds, 1);
});

test('resourceVersionMatch without a version and unknown field labels get the Kubernetes errors', async (t) => {
  const stage = stageWith('a');
  const match = await stage.json('GET', `${PATH}?resourceVersionMatch=Exact`);
  t.is(match.status, 422);
  t.regex(match.body.message, /resourceVersionMatch is forbidden unless resourceVersion is provided/);
  const field = await stage.json('GET', `${PATH}?fieldSelector=spec.x%3Dy`);
  t.is(field.status, 400);
  t.is(field.body.message, '"spec.x" is not a known field selector: only "metadata.name", "metadata.namespace"');
});

test('each combination of resourceVersion and resourceVersionMatch behaves as in Kubernetes', async (t) => {
  const stage = stageWith('a', 'b', 'c');
  const asked = async (query: string) => {
    const { status, body } = await stage.json('GET', `${PATH}?${query}`);
    return status === 200 ? [namesOf(body).join(''), body.metadata.resourceVersion] : [status, body.message];
  };
  const invalid = (why: string) => `ListOptions.meta.k8s.io "" is invalid: ${why}`;
  const bad = 'strconv.ParseUint: parsing "x": invalid syntax';
  for (const [query, answer] of [
    ['resourceVersion=3&resourceVersionMatch=NotOlderThan', ['abc', '4']],
    ['resourceVersion=3&resourceVersionMatch=NotOlderThan&limit=1', ['a', '4']],
    ['resourceVersion=0&resourceVersionMatch=NotOlderThan&limit=1', ['abc', '4']],
    ['resourceVersion=3&resourceVersionMatch=Exact', ['abc', '3']],
    ['resourceVersion=3&limit=2', ['ab', '3']],
    ['resourceVersion=3', ['abc', '4']],
    ['resourceVersion=x', [400, `invalid resource version: resourceVersion: Invalid value: "x": ${bad}`]],
    [
      'resourceVersion=0&resourceVersionMatch=Exact',
      [
        422,
        invalid('resourceVersionMatch: Forbidden: resourceVersionMatch "exact" is forbidden for resourceVersion "0"'),
      ],
    ],
    [
      'resourceVersion=1&resourceVersionMatch=Newest',
      [
        422,
        invalid('resourceVersionMatch: Unsupported value: "Newest": supported values: "Exact", "NotOlderThan", ""'),
      ],
    ],
    ['sendInitialEvents=true', [422, invalid('sendInitialEvents: Forbidden: sendInitialEvents is forbidden for list')]],
  ] as const)
    t.deepEqual(await asked(query), [...answer], query);
});

test('errors use the requested encoding', async (t) => {
  const stage = stageWith();
  const yaml = await stage.request('GET', `${PATH}/none`, undefined, { accept: 'application/yaml' });
  t.is(yaml.headers['content-type'], 'application/yaml');
  t.regex(bytesOf(yaml).toString(), /^reason: NotFound$/m);
  const pretty = await stage.request('GET', `${PATH}/none?pretty=true`);
  t.regex(bytesOf(pretty).toString(), /^ {2}"code": 404$/m);
});

test('a Table has the columns of the kind and metadata per row, and a protobuf preference is skipped', async (t) => {
  const stage = stageWith('a');
  const accept =
    'application/vnd.kubernetes.protobuf;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1;g=meta.k8s.io';
  const { body } = await stage.json('GET', PATH, undefined, { accept });
  t.is(body.kind, 'Table');
  t.is(body.columnDefinitions[0].name, 'Name');
  t.is(body.rows[0].cells[0], 'a');
  t.is(body.rows[0].object.kind, 'PartialObjectMetadata');
});

test('a request that accepts only protobuf gets JSON, and one for another format a 406', async (t) => {
  const ask = (accept: string) => stageWith().json('GET', PATH, undefined, { accept });
  t.like(await ask('application/vnd.kubernetes.protobuf'), { status: 200, body: { kind: 'ConfigMapList' } });
  t.like(await ask('application/cbor'), { status: 406 });
});

test('other requests are served while long Tables are built, and each Table shows the state at its request', async (t) => {
  const names = Array.from({ length: 600 }, (_, i) => `map-${1000 + i}`);
  const stage = stageWith(...names);
  const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io';
  const order: string[] = [];
  const tables = [1, 2].map(() => stage.json('GET', PATH, undefined, { accept }).finally(() => order.push('table')));
  await new Promise(setImmediate);
  await stage.json('GET', `${PATH}?limit=500`, undefined, { accept }).finally(() => order.push('page'));
  stage.cache.remove('default/map-1599');
  await stage.settle();
  for (const { body } of await Promise.all(tables))
    t.deepEqual(
      body.rows.map((row: any) => row.cells[0]),
      names,
    );
  t.deepEqual(order, ['page', 'table', 'table']);
});
