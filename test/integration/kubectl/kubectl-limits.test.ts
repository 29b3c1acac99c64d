/**
 * Namespace limits with the real kubectl: a ResourceQuota under concurrent creates, and a LimitRange that applies to
 * containers.
 */
import { until } from '../../harness/deadlines.js';
import { aDeployment, aPod } from '../../harness/fixtures/a-workload.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';

const check = await onCluster({ nodes: 2 });

check('of many concurrent creates, a quota admits exactly as many as fit', async (t, { k }) => {
  await until(
    () => k.run('get cm kube-root-ca.crt'),
    ({ code }) => code === 0,
  );
  await k.ok('create quota small --hard=configmaps=12');
  await k.ok('wait --for=jsonpath={.status.used.configmaps}=1 quota/small --timeout=30s');
  const writers = ['a', 'b', 'c', 'd', 'e', 'f'].map((writer) => {
    const metadata = (i: number) => ({ name: `${writer}-${i}` });
    // More than the quota admits, so that even a writer that is far ahead of the others is refused.
    const items = Array.from({ length: 12 }, (_, i) => ({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: metadata(i),
    }));
    return k.run('create -f -', { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) });
  });
  const said = await Promise.all(writers);
  t.is(said.flatMap(({ stdout }) => stdout.match(/ created/g) ?? []).length, 11);
  const why = 'exceeded quota: small, requested: configmaps=1, used: configmaps=12, limited: configmaps=12';
  t.true(said.every(({ stderr }) => stderr.includes(`is forbidden: ${why}`)));
  t.is((await k.get('cm')).items.length, 12);
  await k.ok('delete cm a-0 b-0 c-0 d-0 e-0 f-0 --ignore-not-found');
  const left = (await k.get('cm')).items.length;
  await k.ok(`wait --for=jsonpath={.status.used.configmaps}=${left} quota/small --timeout=30s`);
  await k.ok('create cm new');
});

check('a LimitRange applies to containers, and a Deployment reports which quota blocks it', async (t, { k }) => {
  await k.apply({
    apiVersion: 'v1',
    kind: 'LimitRange',
    metadata: { name: 'range' },
    spec: { limits: [{ type: 'Container', default: { memory: '200Mi' }, max: { memory: '300Mi' } }] },
  });
  await k.ok('create quota memory --hard=limits.memory=500Mi');
  await k.ok('wait --for=jsonpath={.status.used.limits\\.memory}=0 quota/memory --timeout=30s');
  const resources = { limits: { memory: '1Gi' } };
  const input = JSON.stringify(aPod('big', { container: { resources } }));
  t.regex(await k.fails('create -f -', { input }), /maximum memory usage per Container is 300Mi, but limit is 1Gi/);
  await k.apply(aDeployment('web', { replicas: 3 }));
  const { conditions } = await until(
    async () => (await k.get('deploy web')).status,
    ({ availableReplicas, conditions = [] }) =>
      availableReplicas === 2 && conditions.some(({ type }: any) => type === 'ReplicaFailure'),
  );
  const { message } = conditions.find(({ type }: any) => type === 'ReplicaFailure');
  t.regex(message, /exceeded quota: memory, requested: limits\.memory=200Mi, used: limits\.memory=400Mi, limited: /);
});
