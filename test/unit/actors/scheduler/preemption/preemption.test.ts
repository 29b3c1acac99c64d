import test from 'ava';
import { aNode, aPod, Hall } from '../../../../harness/stage/hall.js';

const open = (...nodes: any[]) => openWith(new Hall(), ...nodes);

const openWith = async (hall: Hall, ...nodes: any[]) => {
  hall.put('nodes', ...nodes);
  await hall.auctioneer.start();
  await hall.settle();
  return hall;
};

const running = (name: string, node: string, cpu: string, more: any = {}) => {
  const pod = aPod(name, { cpu }, { nodeName: node, priority: more.priority });
  const { labels, startTime = '2026-01-01T00:00:00Z' } = more;
  return { ...pod, metadata: { ...pod.metadata, labels }, status: { phase: 'Running', startTime } };
};

const urgent = (name: string, cpu: string, more: any = {}) => aPod(name, { cpu }, { priority: 1000, ...more });
const scheduled = (pod: any) => pod.status.conditions?.find(({ type }: any) => type === 'PodScheduled');
const going = (hall: Hall) =>
  [...hall.store.of('pods').values()]
    .filter(({ metadata }) => metadata.deletionTimestamp)
    .map(({ metadata }) => metadata.name);

test('the node is nominated before the victim is evicted with an event, and the preemptor is then bound', async (t) => {
  const hall = await open(aNode('n1'));
  hall.put('pods', running('low', 'n1', '3'));
  hall.put('pods', urgent('high', '2'));
  await hall.settle();
  const calls = hall.client.calls.filter((call) => /high|low/.test(call));
  t.deepEqual(calls, [
    'status pods default/high',
    'evict(PreemptionByScheduler) pods default/low',
    'delete pods default/low',
  ]);
  t.is(hall.pod('high').status.nominatedNodeName, 'n1');
  t.is(
    scheduled(hall.pod('high')).message,
    '0/1 nodes are available: 1 Insufficient cpu. no new claims to deallocate, preemption: found a potential placement for pod on node n1, preempting 1 victims',
  );
  t.true(
    hall.events.some(({ reason, message, involved }) => {
      return reason === 'Preempted' && involved.name === 'low' && message === 'Preempted by pod uid-high on node n1';
    }),
  );
  t.is(hall.pod('high').spec.nodeName, undefined, 'the preemptor waits for its victim to terminate');
  hall.store.remove('pods', 'default/low');
  await hall.settle();
  t.is(hall.pod('high').spec.nodeName, 'n1');
});

test('capacity reserved for a nominated pod is not given to a pod of equal or lower priority', async (t) => {
  const hall = await open(aNode('n1'));
  hall.put('pods', running('low', 'n1', '3'));
  hall.put('pods', urgent('high', '3'));
  await hall.settle();
  t.is(hall.pod('high').status.nominatedNodeName, 'n1');
  hall.put('pods', aPod('small', { cpu: '1' }), urgent('equal', '1'));
  await hall.settle();
  t.deepEqual(hall.perNode(), { n1: 1, '': 3 }, 'the free core is reserved for the nominated pod');
  hall.store.remove('pods', 'default/low');
  await hall.settle();
  t.deepEqual(hall.perNode(), { n1: 2, '': 1 });
  t.is(hall.pod('high').spec.nodeName, 'n1');
  t.is(hall.pod('equal').spec.nodeName, 'n1');
});

test('there is no preemption at equal priority, with preemptionPolicy Never, or if it would not help', async (t) => {
  const hall = await open(aNode('n1'), aNode('n2', { taints: [{ key: 'a', effect: 'NoSchedule' }] }));
  hall.put('pods', running('low', 'n1', '3', { priority: 5 }));
  hall.put(
    'pods',
    aPod('equal', { cpu: '2' }, { priority: 5 }),
    urgent('polite', '2', { preemptionPolicy: 'Never' }),
    urgent('huge', '8'),
  );
  await hall.settle();
  t.deepEqual(going(hall), []);
  t.regex(scheduled(hall.pod('polite')).message, /preemption: not eligible due to preemptionPolicy=Never\.$/);
  t.regex(
    scheduled(hall.pod('huge')).message,
    /preemption: 0\/2 nodes are available: 2 Preemption is not helpful for scheduling\.$/,
  );
  const none =
    /preemption: 0\/2 nodes are available: 1 No preemption victims found for incoming pod, 1 Preemption is not helpful for scheduling\.$/;
  t.regex(scheduled(hall.pod('equal')).message, none);
});

test('preemption prefers the lowest-priority victims, then the fewest, then the most recently started', async (t) => {
  const hall = await open(aNode('n1'), aNode('n2'), aNode('n3'));
  hall.put(
    'pods',
    running('a', 'n1', '4', { priority: 9 }),
    running('b', 'n2', '4', { priority: 3 }),
    running('c', 'n3', '4', { priority: 6 }),
  );
  hall.put('pods', urgent('first', '1'));
  await hall.settle();
  t.deepEqual(going(hall), ['b']);
  const fewest = await open(aNode('n1'), aNode('n2'));
  fewest.put('pods', running('a', 'n1', '2'), running('b', 'n1', '2'), running('c', 'n2', '4'));
  fewest.put('pods', urgent('first', '4'));
  await fewest.settle();
  t.deepEqual(going(fewest), ['c']);
  const youngest = await open(aNode('n1'), aNode('n2'));
  youngest.put('pods', running('old', 'n1', '4'), running('new', 'n2', '4', { startTime: '2026-02-01T00:00:00Z' }));
  youngest.put('pods', urgent('first', '4'));
  await youngest.settle();
  t.deepEqual(going(youngest), ['new']);
});

test('only as many pods as necessary are preempted, lowest priority first', async (t) => {
  const hall = await open(aNode('n1'));
  hall.put(
    'pods',
    running('a', 'n1', '1', { priority: 3 }),
    running('b', 'n1', '1', { priority: 1 }),
    running('c', 'n1', '1', { priority: 2 }),
    running('d', 'n1', '1', { priority: 4 }),
  );
  hall.put('pods', urgent('high', '2'));
  await hall.settle();
  t.deepEqual(going(hall).sort(), ['b', 'c']);
});

test('pods protected by a PodDisruptionBudget are preempted only if there are no other victims', async (t) => {
  const hall = await open(aNode('n1'), aNode('n2'));
  const budget = {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'web', namespace: 'default', generation: 1 },
    spec: { minAvailable: 2, selector: { matchLabels: { app: 'web' } } },
    status: { observedGeneration: 1, disruptionsAllowed: 0, currentHealthy: 2, desiredHealthy: 2, expectedPods: 2 },
  };
  hall.store.put('poddisruptionbudgets.policy', budget);
  const labels = { app: 'web' };
  hall.put('pods', running('kept', 'n1', '4', { labels }), running('free', 'n2', '4', { priority: 9 }));
  hall.put('pods', urgent('first', '4'));
  await hall.settle();
  t.deepEqual(going(hall), ['free'], 'the unprotected pod is preempted despite its higher priority');
  hall.put('pods', urgent('second', '4'));
  await hall.settle();
  t.deepEqual(going(hall).sort(), ['free', 'kept']);
});

test('concurrent preemptors each get their own capacity, with no more victims than needed', async (t) => {
  const nodes = Array.from({ length: 5 }, (_, i) => aNode(`n${i}`));
  const hall = await open(...nodes);
  for (let i = 0; i < 5; i++) for (let k = 0; k < 4; k++) hall.put('pods', running(`low-${i}-${k}`, `n${i}`, '1'));
  hall.put('pods', ...Array.from({ length: 8 }, (_, i) => urgent(`high-${i}`, '2')));
  await hall.settle();
  t.is(going(hall).length, 16);
  for (const name of going(hall)) hall.store.remove('pods', `default/${name}`);
  await hall.settle();
  const high = [...hall.store.of('pods').values()].filter(({ metadata }) => metadata.name.startsWith('high'));
  t.true(high.every((pod) => pod['spec'].nodeName));
  for (const node of nodes) {
    const cores = [...hall.store.of('pods').values()]
      .filter((pod) => pod['spec'].nodeName === node.metadata.name)
      .reduce((sum, pod) => sum + Number(pod['spec'].containers[0].resources.requests.cpu), 0);
    t.true(cores <= 4, node.metadata.name);
  }
});

test('a pod preempts no further pods while its victims terminate, even if capacity is freed elsewhere', async (t) => {
  const hall = await open(aNode('n1'), aNode('n2'));
  hall.put('pods', running('a', 'n1', '4'), running('b', 'n2', '3'), running('c', 'n2', '1'));
  hall.put('pods', urgent('high', '4'));
  await hall.settle();
  t.deepEqual(going(hall), ['a']);
  hall.store.remove('pods', 'default/c');
  hall.clock.jump(60_000);
  await hall.settle();
  t.deepEqual(going(hall), ['a']);
  t.regex(
    scheduled(hall.pod('high')).message,
    /preemption: not eligible due to a terminating pod on the nominated node\.$/,
  );
  t.is(hall.pod('high').status.nominatedNodeName, 'n1');
});

test('a pod that loses its nominated node preempts elsewhere, or its nomination is cleared', async (t) => {
  const hall = await open(aNode('n1'), aNode('n2'));
  hall.put('pods', running('a', 'n1', '4'), running('b', 'n2', '4', { priority: 5 }));
  hall.put('pods', urgent('high', '4'));
  await hall.settle();
  t.is(hall.pod('high').status.nominatedNodeName, 'n1');
  hall.store.remove('nodes', 'n1');
  hall.store.remove('pods', 'default/a');
  hall.clock.jump(10_000);
  await hall.settle();
  t.is(hall.pod('high').status.nominatedNodeName, 'n2');
  t.deepEqual(going(hall), ['b']);
  hall.put('nodes', aNode('n2', { allocatable: { cpu: '3' } }));
  hall.store.remove('pods', 'default/b');
  hall.clock.jump(20_000);
  await hall.settle();
  t.is(hall.pod('high').status.nominatedNodeName, undefined);
});

test('no further pod is preempted if the last victim is removed while a bid is being declined', async (t) => {
  const hall = await openWith(new Hall(undefined, 1), aNode('n1'));
  hall.put('pods', running('a', 'n1', '2'), running('b', 'n1', '2'));
  hall.put('pods', urgent('high', '4'));
  await hall.settle();
  t.deepEqual(going(hall), ['a', 'b']);
  const others = Array.from({ length: 12 }, (_, i) => `other-${i}`);
  hall.put('pods', ...others.map((name) => running(`on-${name}`, name, '4', { priority: 5 })));
  hall.put('nodes', ...others.map((name) => aNode(name)));
  await hall.settle();
  hall.removeAfterBid('b');
  hall.store.remove('pods', 'default/a');
  await hall.settle();
  t.deepEqual(going(hall), []);
  await hall.clock.advance(10_000);
  await hall.settle();
  t.is(hall.pod('high').spec.nodeName, 'n1');
});

test('a victim stuck terminating on an unreachable node does not block preemption elsewhere', async (t) => {
  const hall = await open(aNode('n1'), aNode('n2'));
  hall.put('pods', running('a', 'n1', '4'), running('b', 'n2', '4', { priority: 5 }));
  hall.put('pods', urgent('high', '4'));
  await hall.settle();
  t.is(hall.pod('high').status.nominatedNodeName, 'n1');
  hall.put('nodes', aNode('n1', { taints: [{ key: 'node.kubernetes.io/unreachable', effect: 'NoExecute' }] }));
  await hall.clock.advance(300_000);
  await hall.settle();
  t.is(hall.pod('high').status.nominatedNodeName, 'n2');
  t.deepEqual(going(hall), ['a', 'b']);
});

test('a higher-priority pod takes over the nominated node of a lower one, whose nomination is cleared', async (t) => {
  const hall = await open(aNode('n1'));
  hall.put('pods', running('low', 'n1', '4'));
  hall.put('pods', aPod('middle', { cpu: '4' }, { priority: 10 }));
  await hall.settle();
  t.is(hall.pod('middle').status.nominatedNodeName, 'n1');
  hall.put('pods', urgent('high', '4'));
  await hall.settle();
  t.is(hall.pod('high').status.nominatedNodeName, 'n1');
  t.is(hall.pod('middle').status.nominatedNodeName, undefined);
  hall.store.remove('pods', 'default/low');
  await hall.settle();
  t.is(hall.pod('high').spec.nodeName, 'n1');
});

test('a pod preempts only the pod that conflicts with its anti-affinity', async (t) => {
  const term = { labelSelector: { matchLabels: { app: 'web' } }, topologyKey: 'kubernetes.io/hostname' };
  const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
  const hall = await open(aNode('n1'));
  hall.put(
    'pods',
    running('in-the-way', 'n1', '100m', { labels: { app: 'web' }, priority: 7 }),
    running('bystander', 'n1', '100m'),
  );
  hall.put('pods', urgent('alone', '100m', { affinity: { podAntiAffinity } }));
  await hall.settle();
  t.deepEqual(going(hall), ['in-the-way']);
  hall.store.remove('pods', 'default/in-the-way');
  await hall.settle();
  t.is(hall.pod('alone').spec.nodeName, 'n1');
});
