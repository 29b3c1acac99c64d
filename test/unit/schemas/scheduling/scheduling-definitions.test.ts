import test, { type ExecutionContext } from 'ava';
import { ApiStage } from '../../../harness/stage/api-stage.js';

const apiVersion = 'scheduling.troupe.dev/v1';

async function clientOf(t: ExecutionContext, kind: string, plural: string) {
  const controllers = ['customresourcedefinition-names-controller'];
  const api = await ApiStage.start(t, { controllers, isOffering: true });
  const path = `/apis/${apiVersion}/${plural}`;
  let isServed = false;
  void api.ok('GET', path).finally(() => (isServed = true));
  await api.until(() => isServed);
  const headers = { 'content-type': 'application/merge-patch+json' };
  return {
    create: (name: string, spec: unknown) => api.request('POST', path, { apiVersion, kind, metadata: { name }, spec }),
    patchStatus: (name: string, patch: unknown) => api.request('PATCH', `${path}/${name}/status`, patch, headers),
  };
}

const table = (nodes: number) => Object.fromEntries(Array.from({ length: nodes }, (_, i) => [`node-${i}`, 1]));

test('a ScoringPolicy with a nonsensical table, weight, lifetime or selector is refused', async (t) => {
  const { create, patchStatus } = await clientOf(t, 'ScoringPolicy', 'scoringpolicies');
  const specs = [
    ...['NaN', 0, 11, 1.5].map((weight) => ({ weight })),
    ...[undefined, 0, 86_401].map((validForSeconds) => ({ validForSeconds })),
    ...['Like', 'In'].map((operator) => ({ podSelector: { matchExpressions: [{ key: 'a', operator }] } })),
  ];
  for (const spec of specs)
    t.is((await create('a', { validForSeconds: 60, ...spec })).status, 422, JSON.stringify(spec));
  const podSelector = { matchExpressions: [{ key: 'a', operator: 'Exists' }] };
  t.is((await create('a', { validForSeconds: 60, podSelector })).status, 201);
  const renewTime = '2026-01-01T00:00:00.123Z';
  const statuses = [
    ...['NaN', -1, 101, 1e308, 0.5, {}].map((points) => ({ nodes: { a: points }, renewTime })),
    { nodes: table(5_001), renewTime },
    { nodes: table(1) },
    { renewTime: 'tomorrow' },
  ];
  for (const status of statuses)
    t.is((await patchStatus('a', { status })).status, 422, JSON.stringify(status).slice(0, 100));
  const { status, body } = await patchStatus('a', { spec: { weight: 10 }, status: { nodes: table(5_000), renewTime } });
  t.is(status, 200);
  t.is(body.spec.weight, 1, 'the publisher cannot raise its weight');
});

test('a QueuePolicy must be named default, and its weights and time are bounded', async (t) => {
  const { create } = await clientOf(t, 'QueuePolicy', 'queuepolicies');
  t.regex((await create('mine', {})).body.message, /metadata.name: Unsupported value: "mine".*"default"/);
  for (const weight of [0, -1, 0.5, 10_001])
    t.is((await create('default', { fairShares: { weights: { a: weight } } })).status, 422);
  t.is((await create('default', { gangReservation: { maxSeconds: 0 } })).status, 422);
  t.deepEqual((await create('default', { gangReservation: {} })).body.spec, { gangReservation: { maxSeconds: 300 } });
});
