import test from 'ava';
import { AvailabilityController } from '../../../../../actors/controllers/aggregation/availability-controller.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const SERVICES = 'apiservices.apiregistration.k8s.io';
const SLICES = 'endpointslices.discovery.k8s.io';
const NAME = 'v1.example.com';

const anApiService = (name = NAME, spec: object = { service: { namespace: 'n', name: 's', port: 443 } }) => ({
  kind: 'APIService',
  metadata: { name },
  spec: { group: 'example.com', version: 'v1', groupPriorityMinimum: 100, versionPriority: 10, ...spec },
});
const aService = (spec: object) => ({ kind: 'Service', metadata: { name: 's', namespace: 'n' }, spec });
const aSlice = (endpoints: object[], name = 'https') => ({
  kind: 'EndpointSlice',
  metadata: { name: 's-1', namespace: 'n', labels: { 'kubernetes.io/service-name': 's' } },
  endpoints,
  ports: [{ name, port: 8443 }],
});
const ports = [{ name: 'https', port: 443 }];
const ready = { addresses: ['10.0.0.1'], conditions: { ready: true } };

/** Starts a controller whose aggregated API server responds with these status codes, in order. */
async function begun(answers: (number | Error)[] = []) {
  const stage = new Stage();
  const ask = async () => {
    const answer = answers.shift() ?? 200;
    if (answer instanceof Error) throw answer;
    return { status: answer, body: Buffer.from('{}') };
  };
  const controller = new AvailabilityController({ request: ask });
  await stage.start(controller);
  const condition = () => stage.get(SERVICES, undefined, NAME).status?.conditions?.[0];
  const look = async () => {
    await stage.run(controller);
    const { status, reason, message } = condition();
    return [status, reason, message];
  };
  return { stage, look };
}

test('an APIService is available once an endpoint responds, and reports each missing prerequisite', async (t) => {
  const { stage, look } = await begun();
  stage.store.put(SERVICES, anApiService());
  t.deepEqual(await look(), ['False', 'ServiceNotFound', 'service/s in "n" is not present']);
  stage.store.put('services', aService({ ports: [{ port: 80 }] }));
  t.deepEqual(await look(), ['False', 'ServicePortError', 'service/s in "n" is not listening on port 443']);
  stage.store.put('services', aService({ ports }));
  t.deepEqual(await look(), ['False', 'EndpointsNotFound', 'cannot find endpointslices for service/s in "n"']);
  const missing = 'endpointslices for service/s in "n" have no addresses with port name "https"';
  for (const slice of [aSlice([{ ...ready, conditions: { ready: false } }]), aSlice([ready], 'other')]) {
    stage.store.put(SLICES, slice);
    t.deepEqual(await look(), ['False', 'MissingEndpoints', missing]);
  }
  stage.store.put(SLICES, aSlice([ready]));
  t.deepEqual(await look(), ['True', 'Passed', 'all checks passed']);
  t.deepEqual(stage.outcomes.at(-1), { kind: 'again', afterMs: 30_000 });
});

test('repeated discovery failures make an APIService unavailable, a single failure does not', async (t) => {
  const { stage, look } = await begun([new Error('dial tcp'), 200, 503, 503, 503]);
  stage.store.put('services', { ...aService({ type: 'ExternalName', externalName: 'example.com' }) });
  stage.store.put(SERVICES, anApiService());
  t.is((await look())[1], 'Passed');
  stage.queue.add(NAME);
  const url = 'https://s.n.svc:443/apis/example.com/v1';
  const why = `failing or missing response from ${url}: bad status from ${url}: 503`;
  t.deepEqual(await look(), ['False', 'FailedDiscoveryCheck', why]);
});

test('an APIService without a Service becomes Local and keeps its other conditions', async (t) => {
  const { stage, look } = await begun();
  const status = {
    conditions: [
      { type: 'Available', status: 'False' },
      { type: 'Seen', status: 'True' },
    ],
  };
  stage.store.put(SERVICES, { ...anApiService(NAME, {}), status });
  t.deepEqual(await look(), ['True', 'Local', 'Local APIServices are always available']);
  t.is(stage.get(SERVICES, undefined, NAME).status.conditions[1].type, 'Seen');
  const writes = stage.client.calls.length;
  stage.queue.add(NAME);
  await look();
  t.is(stage.client.calls.length, writes);
});
