import test from 'ava';
import { openControllers } from './open-controllers.js';

const aDeployment = (replicas: number) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web', namespace: 'default' },
  spec: {
    replicas,
    selector: { matchLabels: { app: 'web' } },
    template: {
      metadata: { labels: { app: 'web' } },
      spec: { containers: [{ name: 'c', image: 'x:1', resources: { requests: { cpu: '100m' } } }] },
    },
  },
});

test('the pods of a Deployment are bound without overcommitting a node, and are deleted with it', async (t) => {
  const { client, objects, until, addNode } = await openControllers(t);
  for (const name of ['n1', 'n2']) await addNode(name);
  await client.create('deployments.apps', aDeployment(100));
  const bound = () => objects('pods').filter(({ spec }) => spec.nodeName);
  // Each of the two nodes has 4 CPUs and fits 40 pods.
  await until(
    () =>
      bound().length === 80 &&
      objects('pods').filter(({ status }) => status.conditions?.some(({ reason }: any) => reason === 'Unschedulable'))
        .length === 20,
  );
  t.is(objects('pods').length, 100);
  t.deepEqual(
    [...Map.groupBy(bound(), ({ spec }) => spec.nodeName).values()].map(({ length }) => length),
    [40, 40],
  );
  await addNode('n3');
  await until(() => bound().length === 100);
  const [deployment] = objects('deployments.apps');
  t.is(deployment.status.observedGeneration, deployment.metadata.generation);
  await client.delete('deployments.apps', 'default/web', { propagationPolicy: 'Background' });
  await until(
    () =>
      objects('replicasets.apps').length === 0 && objects('pods').every(({ metadata }) => metadata.deletionTimestamp),
  );
  t.is(objects('pods').length, 100);
});

test('deleting a namespace deletes everything in it', async (t) => {
  const { client, objects, until } = await openControllers(t);
  await client.create('namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'team' } });
  const inTeam = (type: string) => objects(type).filter(({ metadata }) => metadata.namespace === 'team');
  await until(() => inTeam('serviceaccounts').length === 1 && inTeam('configmaps').length === 1);
  await client.create('deployments.apps', { ...aDeployment(3), metadata: { name: 'web', namespace: 'team' } });
  await until(() => inTeam('pods').length === 3);
  await client.delete('namespaces', 'team');
  await until(() => !objects('namespaces').some(({ metadata }) => metadata.name === 'team'));
  for (const type of ['pods', 'replicasets.apps', 'deployments.apps', 'configmaps', 'serviceaccounts']) {
    t.deepEqual(inTeam(type), [], type);
  }
});

test('an ephemeral volume gets a PVC, which binds to an existing PersistentVolume', async (t) => {
  const { client, objects, until } = await openControllers(t);
  const storage = { accessModes: ['ReadWriteOnce'], storageClassName: 'hand' };
  await client.create('persistentvolumes', {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'disk' },
    spec: { ...storage, capacity: { storage: '10Gi' }, hostPath: { path: '/disk' } },
  });
  const spec = { ...storage, resources: { requests: { storage: '5Gi' } } };
  const scratch = { name: 'scratch', ephemeral: { volumeClaimTemplate: { spec } } };
  await client.create('pods', {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web', namespace: 'default' },
    spec: { containers: [{ name: 'c', image: 'x:1' }], volumes: [scratch] },
  });
  await until(() => objects('persistentvolumeclaims')[0]?.status.phase === 'Bound');
  const [[claim], [volume]] = [objects('persistentvolumeclaims'), objects('persistentvolumes')];
  t.deepEqual([claim.metadata.name, claim.spec.volumeName], ['web-scratch', 'disk']);
  t.deepEqual([volume.status.phase, volume.spec.claimRef.uid], ['Bound', claim.metadata.uid]);

  await client.delete('persistentvolumeclaims', 'default/web-scratch');
  await until(() => objects('persistentvolumes')[0].status.phase === 'Released');
  await until(() => objects('persistentvolumeclaims')[0]?.status.phase === 'Pending');
  t.not(objects('persistentvolumeclaims')[0].metadata.uid, claim.metadata.uid);
});
