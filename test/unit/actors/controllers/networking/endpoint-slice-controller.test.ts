import test from 'ava';
import { EndpointSliceController } from '../../../../../actors/controllers/networking/endpoints/endpoint-slice-controller.js';
import { ForbiddenError } from '../../../../../schemas/errors.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';
import { aNode, aPod, aService } from './reachable-pods.js';

const SLICES = 'endpointslices.discovery.k8s.io';
const TRIGGER = 'endpoints.kubernetes.io/last-change-trigger-time';

async function start() {
  const stage = new Stage();
  const controller = new EndpointSliceController();
  for (const name of ['n1', 'n2']) stage.store.put('nodes', aNode(name, 'a'));
  await stage.start(controller);
  const run = async () => {
    stage.client.calls.length = 0;
    await stage.run(controller);
    return stage.client.calls.map((call) => call.replace(` ${SLICES} default/`, ' '));
  };
  return { stage, run, slices: () => stage.list(SLICES) };
}

const shown = (slice: any) =>
  slice.endpoints.map(({ addresses, conditions }: any) => `${addresses[0]}${conditions.ready ? '' : ' not ready'}`);

test('a new Service gets an empty EndpointSlice with its own labels and the well-known ones', async (t) => {
  const { stage, run, slices } = await start();
  const labels = { team: 'shop', 'service.kubernetes.io/headless': 'no' };
  stage.store.put('services', aService('web', {}, { labels }));
  t.is((await run()).length, 1);
  const [{ metadata, ...slice }] = slices();
  t.deepEqual(slice, {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    addressType: 'IPv4',
    endpoints: [],
    ports: [],
  });
  t.regex(metadata.name, /^web-/);
  t.deepEqual(metadata.labels, {
    team: 'shop',
    'kubernetes.io/service-name': 'web',
    'endpointslice.kubernetes.io/managed-by': 'endpointslice-controller.k8s.io',
  });
  const owner = { apiVersion: 'v1', kind: 'Service', name: 'web', uid: 'uid-web' };
  t.deepEqual(metadata.ownerReferences, [{ ...owner, controller: true, blockOwnerDeletion: true }]);
  t.deepEqual(metadata.annotations, { [TRIGGER]: '2026-01-01T00:00:01Z' });

  stage.store.put('services', aService('web', { clusterIP: 'None' }));
  await run();
  t.is(slices()[0].metadata.labels['service.kubernetes.io/headless'], '');
  t.is(slices()[0].metadata.labels.team, undefined);
});

test('an EndpointSlice follows the lifecycle of its pods and records the last change trigger time', async (t) => {
  const { stage, run, slices } = await start();
  stage.store.put('services', aService());
  stage.store.put('pods', aPod('p1', ''));
  await run();
  const steps = [
    [aPod('p1', '10.0.0.1', { ready: false, since: 7 }), ['10.0.0.1 not ready'], '2026-01-01T00:00:07Z'],
    [aPod('p1', '10.0.0.1', { since: 9 }), ['10.0.0.1'], '2026-01-01T00:00:09Z'],
    [aPod('p2', '10.0.0.2', { since: 12 }), ['10.0.0.1', '10.0.0.2'], '2026-01-01T00:00:12Z'],
    [aPod('p1', '10.0.0.1', { since: 9, terminating: true }), ['10.0.0.1 not ready', '10.0.0.2'], undefined],
  ] as const;
  for (const [pod, endpoints, trigger] of steps) {
    stage.store.put('pods', pod);
    t.is((await run()).length, 1);
    t.deepEqual(shown(slices()[0]), endpoints);
    t.is(slices()[0].metadata.annotations[TRIGGER], trigger);
  }
  stage.store.remove('pods', 'default/p1');
  await run();
  t.deepEqual(slices().map(shown), [['10.0.0.2']]);
});

test('changes that affect no endpoint trigger no reconcile', async (t) => {
  const { stage, run } = await start();
  stage.store.put('services', aService());
  stage.store.put('pods', aPod('p1', '10.0.0.1'));
  await run();
  const runs = stage.outcomes.length;
  const pod = aPod('p1', '10.0.0.1');
  stage.store.put('pods', { ...pod, status: { ...pod.status, containerStatuses: [{ restartCount: 3 }] } });
  stage.store.put('pods', aPod('p2', ''));
  stage.store.put('pods', aPod('other', '10.0.0.7', { labels: { app: 'db' } }));
  stage.store.put('nodes', { ...aNode('n1', 'a'), status: { conditions: [{ type: 'Ready', status: 'False' }] } });
  await run();
  t.is(stage.outcomes.length, runs);
});

test('a relabelled pod moves from one Service to another', async (t) => {
  const { stage, run, slices } = await start();
  stage.store.put('services', aService('web'));
  stage.store.put('services', aService('db', { selector: { app: 'db' } }));
  stage.store.put('pods', aPod('p1', '10.0.0.1'));
  await run();
  stage.store.put('pods', aPod('p1', '10.0.0.1', { labels: { app: 'db' } }));
  await run();
  t.deepEqual(
    slices().map((slice) => [slice.metadata.labels['kubernetes.io/service-name'], ...shown(slice)]),
    [['web'], ['db', '10.0.0.1']],
  );
});

test('deleted or edited EndpointSlices are restored, and those of other managers are left alone', async (t) => {
  const { stage, run, slices } = await start();
  stage.store.put('services', aService());
  stage.store.put('pods', aPod('p1', '10.0.0.1'));
  await run();
  const [made] = slices();
  stage.store.remove(SLICES, `default/${made.metadata.name}`);
  await run();
  t.deepEqual(slices().map(shown), [['10.0.0.1']]);

  stage.store.put(SLICES, { ...slices()[0], endpoints: [] });
  await run();
  t.deepEqual(slices().map(shown), [['10.0.0.1']]);

  const labels = { 'kubernetes.io/service-name': 'web', 'endpointslice.kubernetes.io/managed-by': 'me' };
  stage.store.put(SLICES, { ...made, metadata: { name: 'mine', namespace: 'default', labels } });
  t.deepEqual(await run(), []);
  t.is(slices().length, 2);
});

test('EndpointSlices of an earlier Service with the same name are deleted, not adopted', async (t) => {
  const { stage, run, slices } = await start();
  stage.store.put('services', aService());
  await run();
  const [old] = slices();
  stage.store.put('services', aService('web', {}, { uid: 'uid-new' }));
  t.deepEqual((await run()).at(-1), `delete ${old.metadata.name}`);
  t.deepEqual(
    slices().map(({ metadata }) => metadata.ownerReferences[0].uid),
    ['uid-new'],
  );
});

test('endpoints follow the existence and the zone of their node', async (t) => {
  const { stage, run, slices } = await start();
  stage.store.put('services', aService());
  stage.store.put('pods', aPod('p1', '10.0.0.1', { node: 'n3' }));
  await run();
  t.deepEqual(slices().map(shown), [[]]);
  stage.store.put('nodes', aNode('n3'));
  await run();
  t.deepEqual(slices().map(shown), [['10.0.0.1']]);
  stage.store.put('nodes', aNode('n3', 'b'));
  await run();
  t.is(slices()[0].endpoints[0].zone, 'b');
});

test('selectorless, ExternalName and terminating Services get no EndpointSlices', async (t) => {
  const { stage, run, slices } = await start();
  stage.store.put('services', aService('bare', { selector: undefined }));
  stage.store.put('services', aService('far', { type: 'ExternalName' }));
  stage.store.put('services', aService('old', {}, { deletionTimestamp: '2026-01-01T00:00:09Z' }));
  await run();
  t.deepEqual(slices(), []);
});

test('a rejected write emits an event on the Service and is retried', async (t) => {
  const { stage, run } = await start();
  stage.client.refuse = () => {
    throw new ForbiddenError({ group: 'discovery.k8s.io', resource: 'endpointslices', name: 'web-x' }, 'no');
  };
  stage.store.put('services', aService());
  await run();
  t.is(stage.errors.length, 1);
  t.regex(
    stage.messages[0]!,
    /^FailedToUpdateEndpointSlices: Error updating Endpoint Slices for Service default\/web: /,
  );
  t.is(stage.events[0]!.component, 'endpoint-slice-controller');
});
