import test from 'ava';
import { EndpointsController } from '../../../../../actors/controllers/networking/endpoints/endpoints-controller.js';
import { ForbiddenError } from '../../../../../schemas/errors.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';
import { aPod, aService } from './reachable-pods.js';

const TRIGGER = 'endpoints.kubernetes.io/last-change-trigger-time';

async function start(prepare: (stage: Stage) => void = () => {}) {
  const stage = new Stage();
  const controller = new EndpointsController();
  prepare(stage);
  await stage.start(controller);
  const run = () => stage.run(controller);
  await run();
  const of = (name = 'web') => stage.get('endpoints', 'default', name);
  return { stage, run, of };
}

const byHand = (name: string, annotations = {}) => ({
  apiVersion: 'v1',
  kind: 'Endpoints',
  metadata: { name, namespace: 'default', annotations },
  subsets: [{ addresses: [{ ip: '10.9.9.9' }] }],
});

test('a new Service gets Endpoints of the same name, which are deleted with it', async (t) => {
  const { stage, run, of } = await start();
  stage.store.put('services', aService('web', {}, { labels: { team: 'shop' } }));
  await run();
  const { subsets, metadata } = of();
  t.is(subsets, undefined);
  t.deepEqual(metadata.labels, { team: 'shop', 'endpoints.kubernetes.io/managed-by': 'endpoint-controller' });
  t.deepEqual(metadata.annotations, { [TRIGGER]: '2026-01-01T00:00:01Z' });
  t.is(metadata.ownerReferences, undefined);
  stage.store.remove('services', 'default/web');
  await run();
  t.is(of(), undefined);
});

test('Endpoints list ready and unready pods separately and omit terminating pods', async (t) => {
  const { stage, run, of } = await start();
  stage.store.put('services', aService());
  stage.store.put('pods', aPod('p1', '10.0.0.1', { spec: { hostname: 'one', subdomain: 'web' } }));
  stage.store.put('pods', aPod('p2', '10.0.0.2', { ready: false, since: 8 }));
  stage.store.put('pods', aPod('p3', '10.0.0.3', { terminating: true }));
  await run();
  const target = (name: string) => ({ kind: 'Pod', namespace: 'default', name, uid: `uid-${name}` });
  t.deepEqual(of().subsets, [
    {
      addresses: [{ ip: '10.0.0.1', hostname: 'one', nodeName: 'n1', targetRef: target('p1') }],
      notReadyAddresses: [{ ip: '10.0.0.2', nodeName: 'n1', targetRef: target('p2') }],
      ports: [{ name: 'http', protocol: 'TCP', port: 8080 }],
    },
  ]);
  stage.store.put('pods', aPod('p2', '10.0.0.2', { since: 9 }));
  await run();
  t.is(of().subsets[0].addresses.length, 2);
  t.is(of().metadata.annotations[TRIGGER], '2026-01-01T00:00:09Z');

  stage.store.put('services', aService('web', { publishNotReadyAddresses: true }));
  await run();
  t.is(of().subsets[0].addresses.length, 3);
});

test('a Service without ports gets addresses only if it is headless', async (t) => {
  const { stage, run, of } = await start();
  stage.store.put('services', aService('web', { clusterIP: 'None', ports: undefined }));
  stage.store.put('pods', aPod('p1', '10.0.0.1'));
  await run();
  t.deepEqual(Object.keys(of().subsets[0]), ['addresses']);
  t.is(of().metadata.labels['service.kubernetes.io/headless'], '');
  stage.store.put('services', aService('web', { ports: undefined }));
  await run();
  t.is(of().subsets, undefined);
});

test('Endpoints over 1000 addresses are truncated, annotated and not rewritten', async (t) => {
  const { stage, run, of } = await start((before) => {
    before.store.put('services', aService());
    for (let i = 0; i < 1001; i++) before.store.put('pods', aPod(`p${i}`, `10.0.${i >> 8}.${i & 255}`));
  });
  t.is(of().subsets[0].addresses.length, 1000);
  t.is(of().metadata.annotations['endpoints.kubernetes.io/over-capacity'], 'truncated');
  const written = stage.client.calls.length;
  stage.store.put('services', aService());
  await run();
  t.is(stage.client.calls.length, written);
});

test('startup deletes orphaned Endpoints, except for leader election and the kubernetes Service', async (t) => {
  const { stage, run } = await start(({ store }) => {
    store.put('endpoints', byHand('left'));
    store.put('endpoints', byHand('election', { 'control-plane.alpha.kubernetes.io/leader': '{}' }));
    store.put('endpoints', byHand('kubernetes'));
    store.put('endpoints', byHand('outside'));
    store.put('services', aService('outside', { selector: undefined }));
  });
  stage.store.put('endpoints', byHand('early'));
  await run();
  t.deepEqual(
    stage.list('endpoints').map(({ metadata }) => metadata.name),
    ['election', 'kubernetes', 'outside', 'early'],
  );
});

test('deleted or edited Endpoints are restored', async (t) => {
  const { stage, run, of } = await start(({ store }) => void store.put('services', aService()));
  stage.store.remove('endpoints', 'default/web');
  await run();
  t.truthy(of());
  stage.store.put('endpoints', byHand('web'));
  await run();
  t.is(of().subsets, undefined);
});

test('a rejected create emits a FailedToCreateEndpoint event', async (t) => {
  const { stage, run } = await start();
  stage.client.refuse = () => {
    throw new ForbiddenError({ group: '', resource: 'endpoints', name: 'web' }, 'no');
  };
  stage.store.put('services', aService());
  await run();
  t.regex(stage.messages[0]!, /^FailedToCreateEndpoint: Failed to create endpoint for service default\/web: /);
});
