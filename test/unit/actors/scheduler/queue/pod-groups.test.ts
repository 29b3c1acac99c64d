import test from 'ava';
import { aNode, aPod, Hall } from '../../../../harness/stage/hall.js';

const open = async (...nodes: any[]) => {
  const hall = new Hall();
  hall.put('nodes', ...nodes);
  await hall.auctioneer.start();
  await hall.settle();
  return hall;
};

const member = (name: string, min: number, cpu: string, spec: any = {}) => {
  const pod = aPod(name, { cpu }, spec);
  const labels = { 'scheduling.troupe.dev/pod-group': 'g' };
  return {
    ...pod,
    metadata: { ...pod.metadata, labels, annotations: { 'scheduling.troupe.dev/pod-group-min': `${min}` } },
  };
};

const message = (pod: any) => pod.status.conditions?.find(({ type }: any) => type === 'PodScheduled')?.message;

test('a pod group waits until it has its minimum number of pods, and reports that', async (t) => {
  const hall = await open(aNode('n1'));
  hall.put('pods', member('a', 3, '1'), member('b', 3, '1'));
  await hall.settle();
  t.deepEqual(hall.perNode(), { '': 2 });
  t.is(message(hall.pod('a')), 'pod group default/g needs 3 pods and has 2');
  hall.put('pods', member('c', 3, '1'));
  await hall.settle();
  t.deepEqual(hall.perNode(), { n1: 3 });
});

test('no member is bound until the minimum number fits, and other pods can use the capacity meanwhile', async (t) => {
  const hall = await open(aNode('n1'), aNode('n2'));
  hall.put('pods', member('a', 3, '3'), member('b', 3, '3'), member('c', 3, '3'));
  await hall.settle();
  t.deepEqual(hall.perNode(), { '': 3 });
  t.is(
    message(hall.pod('c')),
    '0/2 nodes are available: 2 Insufficient cpu. pod group default/g needs room for 3 pods, but there is room for only 2',
  );
  hall.put('pods', aPod('alone', { cpu: '4' }));
  await hall.settle();
  t.truthy(hall.pod('alone').spec.nodeName);
  hall.put('nodes', aNode('n3'), aNode('n4'));
  hall.clock.jump(20_000);
  await hall.settle();
  t.is(hall.perNode()[''], undefined);
});

test('members of a group can differ in size, and must all fit together', async (t) => {
  const hall = await open(aNode('n1'));
  hall.put('pods', member('leader', 3, '2'), member('worker-1', 3, '1500m'), member('worker-2', 3, '1500m'));
  await hall.settle();
  t.deepEqual(hall.perNode(), { '': 3 }, 'five cores do not fit on a node with four');
  hall.put('nodes', aNode('n2'));
  hall.clock.jump(20_000);
  await hall.settle();
  t.is(hall.perNode()[''], undefined);
});

test('members beyond the minimum are bound as capacity allows, and running members count toward it', async (t) => {
  const hall = await open(aNode('n1'));
  hall.put('pods', ...['a', 'b', 'c', 'd', 'e'].map((name) => member(name, 3, '1')));
  await hall.settle();
  t.deepEqual(hall.perNode(), { n1: 4, '': 1 });
  const [left] = [...hall.store.of('pods').values()].filter((pod) => !pod['spec'].nodeName);
  const [key] = [...hall.store.of('pods')].find(([, pod]) => pod['spec'].nodeName)!;
  hall.store.remove('pods', key);
  await hall.settle();
  t.is(hall.pod(left!.metadata.name).spec.nodeName, 'n1', 'three members of its group are already running');
});

test('with a minimum of 1, a member that does not fit blocks no other member', async (t) => {
  const hall = await open(aNode('n1'));
  hall.put('pods', member('a', 1, '8'), member('b', 1, '1'));
  await hall.settle();
  t.deepEqual([hall.pod('a').spec.nodeName, hall.pod('b').spec.nodeName], [undefined, 'n1']);
});

test('with a minimum of 1, each member is scheduled by its own constraints', async (t) => {
  const hall = await open(aNode('n1'));
  const resident = aPod('resident');
  hall.put('pods', { ...resident, metadata: { ...resident.metadata, labels: { app: 'web' } } });
  await hall.settle();
  const term = { labelSelector: { matchLabels: { app: 'web' } }, topologyKey: 'kubernetes.io/hostname' };
  const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
  hall.put('pods', member('plain', 1, '1'), member('shy', 1, '1', { affinity: { podAntiAffinity } }));
  await hall.settle();
  t.deepEqual([hall.pod('plain').spec.nodeName, hall.pod('shy').spec.nodeName], ['n1', undefined]);
});

test('members that arrive while other pods are auctioned are counted with their group', async (t) => {
  const hall = await open(aNode('n1'));
  hall.reaching = async (_, method) => {
    if (method !== 'bid') return;
    hall.reaching = undefined;
    hall.put('pods', member('b', 3, '1'), member('c', 3, '1'));
  };
  hall.put('pods', aPod('huge', { cpu: '8' }), member('a', 3, '1'));
  await hall.settle();
  t.deepEqual(hall.perNode(), { n1: 3, '': 1 });
});

test('a member that arrives while its group is being declined is retried with the group', async (t) => {
  const hall = await open(aNode('n1'));
  hall.reaching = async (_, method) => {
    if (method !== 'bid') return;
    hall.reaching = undefined;
    hall.put('pods', member('c', 2, '1'));
  };
  hall.put('pods', member('a', 2, '3'), member('b', 2, '3'));
  await hall.settle();
  t.deepEqual(hall.perNode(), { n1: 2, '': 1 });
});

test('a member that replaces another during the auction of its group is counted instead', async (t) => {
  const hall = await open(aNode('n1'));
  hall.reaching = async (_, method) => {
    if (method !== 'bid') return;
    hall.reaching = undefined;
    hall.store.remove('pods', 'default/b');
    hall.put('pods', member('c', 2, '1'));
  };
  hall.put('pods', member('a', 2, '1'), member('b', 2, '1'));
  await hall.settle();
  t.deepEqual(hall.perNode(), { n1: 2 });
});
