/** Resource usage of nodes and pods on a new cluster, as `kubectl top` and other clients of metrics.k8s.io see it. */
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { until } from '../../harness/deadlines.js';

const check = await onCluster({ nodes: 2 });

const LOAD = { 'simulated.troupe.dev/cpu-usage': '250m', 'simulated.troupe.dev/memory-usage': '64Mi' };

check('kubectl top shows pods, their containers and nodes without an add-on', async (t, { k, namespace }) => {
  for (const [name, annotations] of [
    ['busy', LOAD],
    ['idle', {}],
  ] as const) {
    const containers = ['main', 'side'].map((container) => ({ name: container, image: 'example.test/app:1' }));
    await k.apply({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, annotations, labels: { app: name } },
      spec: { terminationGracePeriodSeconds: 1, containers },
    });
  }
  await k.ok('wait pod --all --for=condition=Ready --timeout=30s');
  // A busy machine reads counters late, so a single sample can be off.
  await until(
    () => k.run('top pods --no-headers'),
    ({ stdout }) => /^busy +[45]\d\dm +128Mi *$/m.test(stdout) && stdout.includes('idle'),
  );
  await until(
    () => k.ok('top pods --containers -l app=busy'),
    (rows) => /^busy +main +2\d\dm +64Mi *\nbusy +side +2\d\dm +64Mi *$/m.test(rows),
  );
  t.regex(await k.ok('top nodes'), /^\S+ +\d+m +\d+% +\d+Mi +\d+% *$/m);
  const path = `/apis/metrics.k8s.io/v1beta1/namespaces/${namespace}/pods`;
  const { items } = JSON.parse(await k.ok(`get --raw ${path}?labelSelector=app%3Dbusy`));
  t.like(items, [
    { metadata: { name: 'busy', labels: { app: 'busy' } }, containers: [{ usage: { memory: '65536Ki' } }] },
  ]);
  t.regex(await k.fails(`get --raw ${path}/none`), /NotFound/);
});
