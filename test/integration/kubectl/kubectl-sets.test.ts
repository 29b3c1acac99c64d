/**
 * DaemonSets and StatefulSets, operated with kubectl: rollout status, history, undo and restart, and adoption of
 * orphaned pods by a recreated set.
 */
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { until } from '../../harness/deadlines.js';

const check = await onCluster({ nodes: 2 });

const aSet = (kind: 'DaemonSet' | 'StatefulSet', name: string, spec: object = {}) => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name },
  spec: {
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: { terminationGracePeriodSeconds: 1, containers: [{ name: 'main', image: 'example.test/app:1' }] },
    },
    ...spec,
  },
});

interface Seen {
  readonly name: string;
  readonly uid: string;
  readonly node: string;
  readonly image: string;
}

async function podsOf(k: KubectlSession, app: string): Promise<Seen[]> {
  const { items } = await k.get(`pods -l app=${app}`);
  const living = items.filter(({ metadata }: any) => !metadata.deletionTimestamp);
  return living.map(({ metadata, spec }: any) => ({
    name: metadata.name,
    uid: metadata.uid,
    node: spec.nodeName,
    image: spec.containers[0].image,
  }));
}

check('a DaemonSet has a pod on each node, and rolls out, rolls back and restarts', async (t, { k }) => {
  await k.apply(aSet('DaemonSet', 'agent'));
  t.regex(await k.ok('rollout status ds/agent --timeout=30s'), /daemon set "agent" successfully rolled out\n$/);
  const first = await podsOf(k, 'agent');
  t.is(new Set(first.map(({ node }) => node)).size, 2);
  await k.ok('set image ds/agent main=example.test/app:2');
  await k.ok('rollout status ds/agent --timeout=30s');
  t.deepEqual(
    (await podsOf(k, 'agent')).map(({ image }) => image),
    ['example.test/app:2', 'example.test/app:2'],
  );
  t.regex(await k.ok('rollout history ds/agent'), /^daemonset.apps\/agent \nREVISION +CHANGE-CAUSE\n1 +.*\n2 +/);
  t.is(await k.ok('rollout undo ds/agent'), 'daemonset.apps/agent rolled back\n');
  await k.ok('rollout status ds/agent --timeout=30s');
  t.deepEqual(
    (await podsOf(k, 'agent')).map(({ image }) => image),
    ['example.test/app:1', 'example.test/app:1'],
  );
  t.regex(await k.ok('rollout history ds/agent'), /\n2 +.*\n3 +/);
  t.regex(await k.ok('rollout history ds/agent --revision=2'), /revision #2\n(.*\n)*? +Image:\s+example.test\/app:2\n/);
  t.regex(await k.fails('rollout pause ds/agent'), /pausing is not supported/);
  await k.ok('rollout restart ds/agent');
  await k.ok('rollout status ds/agent --timeout=30s');
  t.regex(await k.ok('describe ds agent'), /Desired Number of Nodes Scheduled: 2\n(.*\n)*.*SuccessfulCreate/);
});

check('a StatefulSet rolls out, rolls back from a template that cannot start, and restarts', async (t, { k }) => {
  await k.apply(aSet('StatefulSet', 'db', { replicas: 2, serviceName: 'db' }));
  t.regex(
    await k.ok('rollout status sts/db --timeout=30s'),
    /statefulset rolling update complete 2 pods|partitioned roll out complete/,
  );
  await k.ok('set image sts/db main=example.test/missing:1');
  await until(
    () => k.ok('get pod db-1'),
    (said) => /ImagePullBackOff|ErrImagePull/.test(said),
  );
  t.is(await k.ok('rollout undo sts/db'), 'statefulset.apps/db rolled back\n');
  await k.ok('rollout status sts/db --timeout=60s');
  const pods = await podsOf(k, 'db');
  t.deepEqual(
    pods.map(({ name, image }) => `${name} ${image}`),
    ['db-0 example.test/app:1', 'db-1 example.test/app:1'],
  );
  t.regex(await k.ok('rollout history sts/db'), /^statefulset.apps\/db \nREVISION +CHANGE-CAUSE\n2 +.*\n3 +/);
  await k.ok('rollout restart sts/db');
  await k.ok('rollout status sts/db --timeout=30s');
  t.false((await podsOf(k, 'db')).some(({ uid }) => pods.some((old) => old.uid === uid)));
});

check('a DaemonSet that was deleted without its pods adopts them when it is recreated', async (t, { k }) => {
  await k.apply(aSet('DaemonSet', 'agent'));
  await k.ok('rollout status ds/agent --timeout=30s');
  const before = await podsOf(k, 'agent');
  await k.ok('delete ds agent --cascade=orphan');
  await k.apply(aSet('DaemonSet', 'agent'));
  await until(
    () => k.get('ds agent'),
    ({ status }: any) => status.updatedNumberScheduled === 2,
  );
  t.deepEqual(await podsOf(k, 'agent'), before);
});

check('a StatefulSet that was deleted without its pods adopts them when it is recreated', async (t, { k }) => {
  const set = aSet('StatefulSet', 'db', { replicas: 2, serviceName: 'db', podManagementPolicy: 'Parallel' });
  await k.apply(set);
  await k.ok('rollout status sts/db --timeout=30s');
  const before = await podsOf(k, 'db');
  await k.ok('delete sts db --cascade=orphan');
  await k.apply(set);
  await until(
    () => k.get('sts db'),
    ({ status }: any) => status.readyReplicas === 2,
  );
  t.deepEqual(await podsOf(k, 'db'), before);
});
