import test from 'ava';
import { ApiStage } from '../../../harness/stage/api-stage.js';
import { aConfigMap, GatewayStage, parsed } from '../../../harness/stage/gateway-fakes.js';
import { ConflictError, NotFoundError, TooManyRequestsError } from '../../../../schemas/errors.js';

const PATH = '/api/v1/namespaces/default/configmaps';
const configMaps = { group: '', resource: 'configmaps' };
const gone = (name: string) => new NotFoundError({ ...configMaps, name });
const body = (object: object) => JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', ...object });

test('a create responds with the stored bytes, without copying them', async (t) => {
  const stage = new GatewayStage();
  const response = await stage.request(
    'POST',
    `${PATH}?fieldValidation=Strict&dryRun=&dryRun=All`,
    body({ metadata: { name: 'a' } }),
  );
  t.is(response.status, 201);
  t.is(response.run ? undefined : response.body, stage.cache.get('default/a')?.bytes);
  t.deepEqual(stage.created[0].options, { dryRun: true, fieldValidation: 'Strict', fieldManager: '' });
  t.is(stage.created[0].draft.metadata.namespace, 'default');
});

test('an unknown field is rejected in strict mode and causes a warning by default', async (t) => {
  const stage = new GatewayStage();
  const odd = body({ metadata: { name: 'a' }, foo: 1 });
  const strict = await stage.json('POST', `${PATH}?fieldValidation=Strict`, odd);
  t.is(strict.status, 400);
  t.regex(strict.body.message, /strict decoding error: unknown field "foo"/);
  const warned = await stage.request('POST', PATH, odd);
  t.deepEqual(warned.headers['warning'], ['299 - "unknown field \\"foo\\""']);
});

test('a name or namespace that differs from the URL is rejected with the Kubernetes message', async (t) => {
  const stage = new GatewayStage();
  const posted = await stage.json('POST', PATH, body({ metadata: { name: 'a', namespace: 'other' } }));
  t.is(posted.body.message, 'the namespace of the provided object does not match the namespace sent on the request');
  const put = await stage.json('PUT', `${PATH}/a`, body({ metadata: { name: 'b' } }));
  t.is(put.body.message, 'the name of the object (b) does not match the name on the URL (a)');
  t.deepEqual(stage.created, []);
});

test('invalid CreateOptions get a 422', async (t) => {
  const stage = new GatewayStage();
  for (const query of ['dryRun=Some', 'fieldValidation=Sometimes', `fieldManager=${'x'.repeat(129)}`]) {
    const { status, body: answer } = await stage.json('POST', `${PATH}?${query}`, body({ metadata: { name: 'a' } }));
    t.is(status, 422, query);
    t.is(answer.details.kind, 'CreateOptions');
  }
});

test('an unknown resource, a disallowed method and an unsupported media type each get their error', async (t) => {
  const stage = new GatewayStage();
  t.is((await stage.json('GET', '/api/v1/nothings')).body.message, 'the server could not find the requested resource');
  t.is((await stage.json('POST', '/api/v1/configmaps', body({}))).status, 405);
  t.is((await stage.json('POST', PATH, 'x', { 'content-type': 'text/csv' })).status, 415);
  t.is(
    (await stage.json('PATCH', `${PATH}/a`, 'a: b', { 'content-type': 'application/apply-patch+cbor' })).status,
    415,
  );
});

test('a delete returns the object while it is terminating, and a Status with its UID once it is gone', async (t) => {
  let result: 'terminating' | 'deleted' = 'terminating';
  const stage = new GatewayStage({
    delete: async () => ({ result, stored: stage.cache.get('default/a') as any, warnings: [] }),
  });
  stage.cache.put(aConfigMap('a'));
  t.is((await stage.json('DELETE', `${PATH}/a`)).body.kind, 'ConfigMap');
  result = 'deleted';
  const { body: status } = await stage.json('DELETE', `${PATH}/a`);
  t.is(status.status, 'Success');
  t.deepEqual(status.details, { name: 'a', kind: 'configmaps', uid: 'uid-a' });
});

test('delete options are read from the body or query, and conflicting options are rejected', async (t) => {
  const seen: unknown[] = [];
  const stage = new GatewayStage({
    delete: async (_type, _key, message) => {
      seen.push(message);
      return { result: 'deleted', stored: stage.cache.get('default/a') as any, warnings: [] };
    },
  });
  stage.cache.put(aConfigMap('a'));
  await stage.json(
    'DELETE',
    `${PATH}/a`,
    JSON.stringify({ preconditions: { uid: 'u' }, gracePeriodSeconds: 0, orphanDependents: true }),
  );
  t.deepEqual(seen, [
    { dryRun: false, preconditions: { uid: 'u' }, gracePeriodSeconds: 0, propagationPolicy: 'Orphan' },
  ]);
  await stage.json('DELETE', `${PATH}/a?uid=u&resourceVersion=7&dryRun=&dryRun=All`);
  t.deepEqual(
    seen[1],
    { dryRun: true, preconditions: { uid: 'u', resourceVersion: '7' } },
    'options are also read from the query',
  );
  const both = await stage.json('DELETE', `${PATH}/a?orphanDependents=true&propagationPolicy=Background`);
  t.is(both.status, 422);
});

test('a write error is returned to the client, with a Retry-After header', async (t) => {
  const stage = new GatewayStage({ create: () => Promise.reject(new TooManyRequestsError('too busy', 3)) });
  const response = await stage.request('POST', PATH, body({ metadata: { name: 'a' } }));
  t.is(response.status, 429);
  t.is(response.headers['retry-after'], '3');
  t.is(parsed(response).body.reason, 'TooManyRequests');
});

test('deletecollection completes even if one of its objects was recreated meanwhile', async (t) => {
  const asked: string[] = [];
  const stage = new GatewayStage({
    delete: (_type, key) => {
      asked.push(key);
      return Promise.reject(key === 'default/a' ? new ConflictError({ ...configMaps, name: 'a' }) : gone(key));
    },
  });
  for (const name of ['a', 'b']) stage.cache.put(aConfigMap(name));
  t.is((await stage.json('DELETE', PATH, '{}')).status, 200);
  t.deepEqual(asked, ['default/a', 'default/b']);
  t.is((await stage.json('DELETE', PATH, JSON.stringify({ preconditions: { resourceVersion: '9' } }))).status, 409);
});

test('anonymous clients can read only health and version', async (t) => {
  const stage = new GatewayStage();
  const ask = (target: string) =>
    stage.core.server.handle({ method: 'GET', target, headers: {}, body: undefined, identity: undefined });
  t.is((await ask('/healthz')).status, 200);
  t.is(parsed(await ask('/version')).body.minor, '37');
  t.is((await ask('/api')).status, 401);
  t.is((await ask(PATH)).status, 401);
});

test('aggregated discovery echoes its media type and supports If-None-Match', async (t) => {
  const stage = new GatewayStage();
  const accept = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json';
  const first = await stage.request('GET', '/apis', undefined, { accept });
  t.is(first.headers['content-type'], 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList');
  const again = await stage.request('GET', '/apis', undefined, {
    accept,
    'if-none-match': first.headers['etag'] as string,
  });
  t.is(again.status, 304);
});

test('a create must not set resourceVersion, which is checked after validation and not in a dry run', async (t) => {
  const api = await ApiStage.start(t);
  const create = (name: string, query = '') =>
    api.request('POST', PATH + query, { metadata: { name, resourceVersion: '5' } });
  const rejected = { status: 400, body: { message: 'resourceVersion should not be set on objects to be created' } };
  t.like(await create('a'), rejected);
  t.like(await create('a', '?dryRun=All'), { status: 201 });
  t.like(await create('Not Valid'), { status: 422 });
  t.like(await api.request('GET', `${PATH}/a`), { status: 404 });
  await api.ok('POST', PATH, { metadata: { name: 'a' } });
  t.like(await create('a'), rejected);
});

test('a patch too deep to merge is a bad request', async (t) => {
  const stage = new GatewayStage();
  const deep = '{"a":'.repeat(20_000) + '1' + '}'.repeat(20_000);
  const { status, body: answer } = await stage.json('PATCH', `${PATH}/a`, deep, {
    'content-type': 'application/merge-patch+json',
  });
  t.is(status, 400);
  t.is(answer.message, 'error decoding patch: exceeded max depth');
});
