import test, { type ExecutionContext } from 'ava';
import { ApiStage } from '../../../harness/api-stage.js';

const apiVersion = 'scheduling.troupe.dev/v1';

/** Returns a function that creates an object. */
async function creator(t: ExecutionContext, kind: string, plural: string) {
  const controllers = ['customresourcedefinition-names-controller'];
  const api = await ApiStage.start(t, { controllers, isOffering: true });
  const path = `/apis/${apiVersion}/${plural}`;
  let isServed = false;
  void api.ok('GET', path).finally(() => (isServed = true));
  await api.until(() => isServed);
  return (name: string, spec: unknown) => api.request('POST', path, { apiVersion, kind, metadata: { name }, spec });
}

const table = (nodes: number) => Object.fromEntries(Array.from({ length: nodes }, (_, i) => [`node-${i}`, 1]));

test('a ScoringPolicy with a nonsensical table, weight, lifetime or selector is refused', async (t) => {
  const create = await creator(t, 'ScoringPolicy', 'scoringpolicies');
  const valid = { validForSeconds: 60, nodes: table(5_000), renewTime: '2026-01-01T00:00:00.123Z' };
  t.is((await create('valid', valid)).body.spec.weight, 1);
  const changes = [
    ...['NaN', -1, 101, 1e308, 0.5, {}].map((points) => ({ nodes: { a: points } })),
    ...['NaN', 0, 11, 1.5].map((weight) => ({ weight })),
    ...[undefined, 0, 86_401].map((validForSeconds) => ({ validForSeconds })),
    { nodes: table(5_001) },
    { renewTime: 'tomorrow' },
    ...['Like', 'In'].map((operator) => ({ podSelector: { matchExpressions: [{ key: 'a', operator }] } })),
  ];
  for (const change of changes) {
    const { status } = await create('invalid', { validForSeconds: 60, ...change });
    t.is(status, 422, JSON.stringify(change).slice(0, 100));
  }
  const podSelector = { matchExpressions: [{ key: 'a', operator: 'Exists' }] };
  t.is((await create('selective', { validForSeconds: 60, podSelector })).status, 201);
});

test('a QueuePolicy must be named default, and its weights and time are bounded', async (t) => {
  const create = await creator(t, 'QueuePolicy', 'queuepolicies');
  t.regex((await create('mine', {})).body.message, /metadata.name: Unsupported value: "mine".*"default"/);
  for (const weight of [0, -1, 0.5, 10_001])
    t.is((await create('default', { fairShares: { weights: { a: weight } } })).status, 422);
  t.is((await create('default', { gangReservation: { maxSeconds: 0 } })).status, 422);
  t.deepEqual((await create('default', { gangReservation: {} })).body.spec, { gangReservation: { maxSeconds: 300 } });
});
