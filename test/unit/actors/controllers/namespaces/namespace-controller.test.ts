import test from 'ava';
import { NamespaceController } from '../../../../../actors/controllers/namespaces/namespace-controller.js';
import {
  defaultServiceAccounts,
  NamespaceDefaultsController,
  rootCaConfigMaps,
} from '../../../../../actors/controllers/namespaces/namespace-defaults-controller.js';
import { RemoteContent } from '../../../../../actors/controllers/namespaces/remote-content.js';
import { KindCatalog } from '../../../../../runtime/kinds/kind-catalog.js';
import { kinds } from '../../../../../schemas/kind-registry.js';
import { noApis, noServers } from '../../../../harness/stage/remote-servers.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const aNamespace = (name: string, metadata = {}) => ({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name, ...metadata },
  spec: { finalizers: ['kubernetes'] },
});
const going = { deletionTimestamp: '2026-01-01T00:00:00Z' };
const inTeam = (kind: string, name: string, more: any = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, namespace: 'team', ...more },
  spec: {},
});

test('namespace deletion blocks creates before listing, deletes pods first and removes the finalizer last', async (t) => {
  const stage = new Stage();
  const closed: string[] = [];
  const guards = { close: async (type: string) => void closed.push(type), sweep: async () => {} };
  const controller = new NamespaceController(guards, new KindCatalog(kinds), new RemoteContent(noApis, noServers));
  await stage.start(controller);
  stage.store.put('pods', { ...inTeam('Pod', 'p'), spec: { nodeName: 'n1' } });
  stage.store.put('configmaps', inTeam('ConfigMap', 'c', { finalizers: ['a.io/b'] }));
  stage.store.put('secrets', { ...inTeam('Secret', 's'), metadata: { name: 's', namespace: 'other' } });
  stage.store.put('namespaces', aNamespace('team', going));
  await stage.run(controller);
  const conditions = () =>
    Object.fromEntries(
      stage.get('namespaces', undefined, 'team').status.conditions.map(({ type, message }: any) => [type, message]),
    );
  // The pod is bound, so it terminates gracefully. No other resource has been touched yet.
  t.deepEqual(closed, ['pods']);
  t.is(conditions().NamespaceContentRemaining, 'Some resources are remaining: pods. has 1 resource instances');
  t.true(stage.client.calls.includes('delete pods team/p'));
  t.false(stage.client.calls.some((call) => call.startsWith('delete configmaps')));

  stage.store.remove('pods', 'team/p');
  await stage.run(controller);
  t.true(closed.includes('configmaps') && closed.includes('deployments.apps') && !closed.includes('nodes'));
  t.is(
    conditions().NamespaceFinalizersRemaining,
    'Some content in the namespace has finalizers remaining: a.io/b in 1 resource instances',
  );
  t.is(
    conditions().NamespaceDeletionContentFailure,
    'All content successfully deleted, may be waiting on finalization',
  );

  stage.store.remove('configmaps', 'team/c');
  stage.queue.add('team');
  await stage.run(controller);
  t.deepEqual(stage.get('namespaces', undefined, 'team').spec.finalizers, []);
  t.is(stage.client.calls.at(-1), 'replace/finalize namespaces team');
  t.is(stage.list('secrets').length, 1);
});

test('a finished pod with only the Job tracking finalizer does not block deleting other namespace content', async (t) => {
  const stage = new Stage();
  const guards = { close: async () => {}, sweep: async () => {} };
  const controller = new NamespaceController(guards, new KindCatalog(kinds), new RemoteContent(noApis, noServers));
  await stage.start(controller);
  const held = inTeam('Pod', 'p', { ...going, finalizers: ['batch.kubernetes.io/job-tracking'] });
  stage.store.put('pods', { ...held, spec: { nodeName: 'n1' }, status: { phase: 'Running' } });
  stage.store.put('jobs.batch', inTeam('Job', 'j'));
  stage.store.put('namespaces', aNamespace('team', going));
  await stage.run(controller);
  t.false(stage.client.calls.includes('delete jobs.batch team/j'));
  const ended = { ...held, spec: { nodeName: 'n1' }, status: { phase: 'Failed' } };
  const finalizers = ['batch.kubernetes.io/job-tracking', 'example.com/mine'];
  stage.store.put('pods', { ...ended, metadata: { ...held.metadata, finalizers } });
  await stage.run(controller);
  t.false(stage.client.calls.includes('delete jobs.batch team/j'), 'the pod has another finalizer too');
  stage.store.put('pods', ended);
  await stage.run(controller);
  t.true(stage.client.calls.includes('delete jobs.batch team/j'));
});

test('namespace deletion covers aggregated APIs and waits for unavailable ones, except metrics APIs', async (t) => {
  const stage = new Stage();
  const left = ['a', 'b'];
  const asked: string[] = [];
  const verbs = ['deletecollection', 'list'];
  const resources = [
    { name: 'flunders', namespaced: true, verbs },
    { name: 'samples', namespaced: true, verbs: ['list'] },
  ];
  const ask = async (_: unknown, path: string, __: unknown, method = 'GET') => {
    asked.push(`${method} ${path}`);
    if (method === 'DELETE') left.pop();
    const body = path.endsWith('/flunders') ? { items: [...left] } : { resources };
    return { status: 200, body: Buffer.from(JSON.stringify(body)) };
  };
  const anApi = (apiVersion: string, isAvailable: boolean) => {
    return { apiVersion, group: apiVersion.split('/')[0], isAvailable };
  };
  const away = anApi('away.io/v1', false);
  const all = [anApi('example.com/v1', true), away, anApi('external.metrics.k8s.io/v1beta1', false)] as never;
  const guards = { close: async () => {}, sweep: async () => {} };
  const remote = new RemoteContent({ ...noApis, all }, { request: ask });
  const controller = new NamespaceController(guards, new KindCatalog(kinds), remote);
  await stage.start(controller);
  const said: string[] = [];
  stage.store.listen('namespaces', (_, __, { status }: any) => {
    said.push(...(status?.conditions ?? []).map(({ message }: any) => message));
  });
  stage.store.put('namespaces', aNamespace('team', going));
  await stage.run(controller);
  t.true(said.includes('Some resources are remaining: flunders.example.com has 1 resource instances'));
  t.is(
    said[0],
    'Discovery failed for some groups, 1 failing: unable to retrieve the complete list of server APIs: away.io/v1: stale GroupVersion discovery: away.io/v1',
  );
  const resync = async () => {
    stage.queue.add('team');
    await stage.run(controller);
    return stage.get('namespaces', undefined, 'team').spec.finalizers;
  };
  t.deepEqual(await resync(), ['kubernetes']);
  t.deepEqual(left, []);
  away.isAvailable = true;
  t.deepEqual(await resync(), []);
  t.false(asked.some((one) => one.includes('metrics') || one.endsWith('/samples')));
});

test('each namespace gets a default ServiceAccount and kube-root-ca.crt, which is restored if changed', async (t) => {
  const stage = new Stage();
  const controllers = [
    new NamespaceDefaultsController(defaultServiceAccounts),
    new NamespaceDefaultsController(rootCaConfigMaps('PEM')),
  ];
  stage.store.put('namespaces', aNamespace('team'));
  stage.store.put('namespaces', aNamespace('gone', going));
  for (const controller of controllers) {
    await stage.start(controller);
    await stage.run(controller);
  }
  t.deepEqual(
    stage.list('serviceaccounts').map(({ metadata }) => `${metadata.namespace}/${metadata.name}`),
    ['team/default'],
  );
  const ca = () => stage.get('configmaps', 'team', 'kube-root-ca.crt');
  t.deepEqual(ca().data, { 'ca.crt': 'PEM' });
  stage.store.put('configmaps', { ...ca(), data: { 'ca.crt': 'forged' } });
  await stage.run(controllers[1]!);
  t.deepEqual(ca().data, { 'ca.crt': 'PEM' });
  const { annotations } = ca().metadata;
  stage.store.put('configmaps', { ...ca(), metadata: { ...ca().metadata, annotations: { own: 'x' } } });
  await stage.run(controllers[1]!);
  t.deepEqual(ca().metadata.annotations, { own: 'x', ...annotations });
  stage.store.remove('configmaps', 'team/kube-root-ca.crt');
  await stage.run(controllers[1]!);
  t.deepEqual(ca().data, { 'ca.crt': 'PEM' });
});
