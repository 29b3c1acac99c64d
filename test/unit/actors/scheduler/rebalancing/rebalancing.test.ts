import test from 'ava';
import { defaultConfiguration } from '../../../../../actors/scheduler/profiles/default-profile.js';
import { defaultRebalancing } from '../../../../../actors/scheduler/rebalancing/rebalance-settings.js';
import { aNode, aPod, Hall } from '../../../../harness/stage/hall.js';

const open = async (rebalances: boolean, ...nodes: any[]) => {
  const hall = new Hall({ ...defaultConfiguration, ...(rebalances ? { rebalancing: defaultRebalancing } : {}) });
  hall.put('nodes', ...nodes);
  await hall.auctioneer.start();
  await hall.settle();
  return hall;
};

const owned = (name: string, node: string, requests: any = {}, more: any = {}) => {
  const pod: any = aPod(name, requests, { nodeName: node, ...more.spec });
  const owner = {
    apiVersion: 'apps/v1',
    kind: 'ReplicaSet',
    name: 'rs',
    uid: `rs-${name}`,
    controller: true,
    ...more.owner,
  };
  const metadata = { ...pod.metadata, labels: more.labels, ownerReferences: [owner], ...more.metadata };
  return { ...pod, metadata, status: { phase: 'Running', ...more.status } };
};

const evicted = (hall: Hall) =>
  hall.client.calls.filter((call) => call.startsWith('evict')).map((call) => call.replace(/.* default\//, ''));

async function look(hall: Hall): Promise<void> {
  hall.clock.jump(60_000);
  await hall.settle();
}

const tainted = (name: string) => aNode(name, { taints: [{ key: 'gpu', effect: 'NoSchedule' }] });

test('a pod on a newly tainted node is evicted with an event if it fits elsewhere', async (t) => {
  const hall = await open(true, tainted('n1'), aNode('n2'));
  hall.put('pods', owned('web', 'n1'));
  await hall.settle();
  await look(hall);
  t.deepEqual(evicted(hall), ['web']);
  t.deepEqual(
    hall.events.filter(({ reason }) => reason === 'Rebalanced').map(({ message }) => message),
    ['Evicted for rebalancing: n1: node(s) had untolerated taint(s); the pod fits on n2'],
  );
});

test('no pod is evicted if rebalancing is disabled or the pod fits on no other node', async (t) => {
  const off = await open(false, tainted('n1'), aNode('n2'));
  off.put('pods', owned('web', 'n1'));
  await off.settle();
  await look(off);
  t.deepEqual(evicted(off), []);
  const full = await open(true, tainted('n1'), aNode('n2', { allocatable: { cpu: '1' } }));
  full.put('pods', owned('web', 'n1', { cpu: '2' }));
  await full.settle();
  await look(full);
  t.deepEqual(evicted(full), []);
});

test('bare, DaemonSet, critical and mirror pods, and pods on a cordoned node, are not evicted', async (t) => {
  const hall = await open(true, tainted('n1'), aNode('n2'), aNode('n3', { unschedulable: true }));
  hall.put(
    'pods',
    { ...owned('bare', 'n1'), metadata: aPod('bare').metadata },
    owned('daemon', 'n1', {}, { owner: { kind: 'DaemonSet' } }),
    owned('critical', 'n1', {}, { spec: { priority: 2_000_001_000 } }),
    owned('mirror', 'n1', {}, { metadata: { annotations: { 'kubernetes.io/config.mirror': 'x' } } }),
    owned('cordoned', 'n3'),
  );
  await hall.settle();
  await look(hall);
  t.deepEqual(evicted(hall), []);
});

test('rebalancing evicts only as many pods as a PodDisruptionBudget allows', async (t) => {
  const hall = await open(true, tainted('n1'), aNode('n2'));
  const budget = (disruptionsAllowed: number) => ({
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'web', namespace: 'default', generation: 1 },
    spec: { selector: { matchLabels: { app: 'web' } } },
    status: {
      disruptionsAllowed,
      currentHealthy: 2,
      desiredHealthy: 2 - disruptionsAllowed,
      expectedPods: 2,
      observedGeneration: 1,
    },
  });
  hall.store.put('poddisruptionbudgets.policy', budget(0));
  const ready = { labels: { app: 'web' }, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
  hall.put('pods', owned('a', 'n1', {}, ready), owned('b', 'n1', {}, ready));
  await hall.settle();
  await look(hall);
  t.deepEqual(evicted(hall), []);
  hall.store.put('poddisruptionbudgets.policy', budget(1));
  await look(hall);
  t.is(evicted(hall).length, 1);
  t.is((hall.store.of('poddisruptionbudgets.policy').get('default/web') as any).status.disruptionsAllowed, 0);
});

test('an overutilized node loses one pod at a time, lowest priority first, until it is below the limit', async (t) => {
  const hall = await open(true, aNode('n1'), aNode('n2'));
  hall.put(
    'pods',
    ...[3, 1, 2, 4].map((priority) => owned(`p${priority}`, 'n1', { cpu: '950m' }, { spec: { priority } })),
  );
  await hall.settle();
  await look(hall);
  t.deepEqual(evicted(hall), ['p1']);
  hall.store.remove('pods', 'default/p1');
  hall.put('pods', owned('p1b', 'n2', { cpu: '950m' }));
  await hall.settle();
  await look(hall);
  t.deepEqual(evicted(hall), ['p1']);
});

test('of the pods that violate their topology spread constraint, one is evicted at a time', async (t) => {
  const spread = {
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey: 'kubernetes.io/hostname',
        whenUnsatisfiable: 'DoNotSchedule',
        labelSelector: { matchLabels: { app: 'web' } },
      },
    ],
  };
  const hall = await open(true, aNode('n1'), aNode('n2'));
  hall.put(
    'pods',
    ...['a', 'b', 'c'].map((name) =>
      owned(name, 'n1', {}, { labels: { app: 'web' }, spec: spread, owner: { uid: 'one' } }),
    ),
  );
  await hall.settle();
  await look(hall);
  t.is(evicted(hall).length, 1, 'only one pod of an owner is evicted at a time');
});

test('a node that shrinks gets no new pods, and loses existing ones only once they fit elsewhere', async (t) => {
  const hall = await open(true, aNode('n1'));
  hall.put('pods', owned('a', 'n1', { cpu: '1500m' }), owned('b', 'n1', { cpu: '1500m' }));
  await hall.settle();
  hall.put('nodes', aNode('n1', { allocatable: { cpu: '2' } }));
  hall.put('pods', aPod('new', { cpu: '100m' }));
  await hall.settle();
  t.regex(hall.pod('new').status.conditions[0].message, /^0\/1 nodes are available: 1 Insufficient cpu\. /);
  await look(hall);
  t.deepEqual(evicted(hall), [], 'the pods fit on no other node');
  t.deepEqual(hall.perNode(), { n1: 2, '': 1 });
  hall.put('nodes', aNode('n2'));
  await hall.settle();
  t.is(hall.pod('new').spec.nodeName, 'n2');
  await look(hall);
  t.is(evicted(hall).length, 1);
});
