import test from 'ava';
import type { PlacementExplanation } from '../../../../../schemas/messages/placement.js';
import { aNode, aPod, Hall } from '../../../../harness/stage/hall.js';

const open = async (...nodes: any[]) => {
  const hall = new Hall(undefined, 3);
  hall.put('nodes', ...nodes);
  await hall.auctioneer.start();
  await hall.settle();
  return hall;
};

const explain = async (hall: Hall, name: string) =>
  (await hall.auctioneer.explain({ key: `default/${name}` as never })) as PlacementExplanation;

test('the explanation of a pending pod lists each node once, with all obstacles and what is lacking', async (t) => {
  const hall = await open(
    aNode('full'),
    aNode('small', { allocatable: { cpu: '2' } }),
    aNode('tainted', { taints: [{ key: 'gpu', value: 'yes', effect: 'NoSchedule' }], allocatable: { cpu: '1' } }),
    aNode('cordoned', { unschedulable: true }),
    aNode('slow', { labels: { disk: 'hdd' } }),
  );
  const ssd = { nodeSelector: { disk: 'ssd' } };
  for (const name of ['full', 'small', 'tainted', 'cordoned'])
    hall.put('nodes', { ...hall.store.of('nodes').get(name as never), metadata: { name, labels: { disk: 'ssd' } } });
  hall.put('pods', {
    ...aPod('runs', { cpu: '3500m' }),
    spec: { ...aPod('runs', { cpu: '3500m' }).spec, nodeName: 'full' },
  });
  hall.put('pods', aPod('web', { cpu: '2500m' }, ssd));
  await hall.settle();
  const { standing, now, held, message } = await explain(hall, 'web');
  t.is(standing, 'waiting');
  t.is(now!.nodes, 5);
  t.is(now!.fitting, 0);
  t.is(
    now!.reasons.reduce((sum, { nodes }) => sum + nodes, 0),
    5,
  );
  t.regex(message!, /^0\/5 nodes are available: /);
  t.deepEqual(
    now!.obstacles.map(({ hurdles, names, lacking }) => [
      names.join(),
      hurdles.map(({ kind, what }) => `${kind} ${what}`.trim()).join(', '),
      lacking?.['cpu'],
    ]),
    [
      ['small,full', 'resource cpu', 500],
      ['cordoned', 'cordon', undefined],
      ['slow', 'label disk=ssd', undefined],
      ['tainted', 'taint gpu=yes:NoSchedule, resource cpu', 1500],
    ].sort(
      (a, b) =>
        now!.obstacles.findIndex(({ names }) => names.join() === a[0]) -
        now!.obstacles.findIndex(({ names }) => names.join() === b[0]),
    ),
  );
  t.is(held!.node, undefined);
  t.is(held!.asked.length, 2);
});

test('the explanation of a running pod excludes its own usage, and its scores add up to the total', async (t) => {
  const hall = await open(aNode('n1', { allocatable: { cpu: '1' } }));
  hall.put('pods', aPod('web', { cpu: '1' }));
  await hall.settle();
  t.is(hall.pod('web').spec.nodeName, 'n1');
  const { now, held, node } = await explain(hall, 'web');
  t.is(node, 'n1');
  t.is(held!.node, 'n1');
  t.is(now!.runsOn!.node, 'n1');
  const { parts, total } = now!.best[0]!;
  t.is(
    Object.values(parts).reduce((sum, points) => sum + points, 0),
    total,
  );
  t.is(held!.asked[0]!.best, total);
  // The dry run changed no state.
  hall.put('pods', aPod('other', { cpu: '500m' }));
  await hall.settle();
  t.is(hall.pod('other').spec.nodeName, undefined);
});

test('the explanation reports anti-affinity conflicts with other pods, but not with the pod itself', async (t) => {
  const antiAffinity = {
    affinity: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'web' } } },
        ],
      },
    },
  };
  const web = (name: string) => {
    const pod: any = aPod(name, {}, antiAffinity);
    return { ...pod, metadata: { ...pod.metadata, labels: { app: 'web' } } };
  };
  const hall = await open(aNode('n1'), aNode('n2'));
  hall.put('pods', web('a'), web('b'), web('c'));
  await hall.settle();
  const waiting = ['a', 'b', 'c'].find((name) => !hall.pod(name).spec.nodeName)!;
  const runs = ['a', 'b', 'c'].find((name) => hall.pod(name).spec.nodeName === 'n1')!;
  const ofWaiting = (await explain(hall, waiting)).now!;
  t.is(ofWaiting.fitting, 0);
  t.deepEqual(
    ofWaiting.reasons.map(({ reason, nodes }) => [reason, nodes]),
    [["node(s) didn't match pod anti-affinity rules", 2]],
  );
  const ofRunning = (await explain(hall, runs)).now!;
  t.deepEqual(
    ofRunning.best.map(({ node }) => node),
    ['n1'],
  );
});

test('a pod of another scheduler, a gated pod and a missing pod are reported as such', async (t) => {
  const hall = await open(aNode('n1'));
  hall.put(
    'pods',
    aPod('foreign', {}, { schedulerName: 'mine' }),
    aPod('gated', {}, { schedulingGates: [{ name: 'g' }] }),
  );
  await hall.settle();
  t.like(await explain(hall, 'foreign'), { standing: 'foreign', schedulerName: 'mine', now: undefined });
  const gated = await explain(hall, 'gated');
  t.is(gated.standing, 'gated');
  t.is(gated.now!.fitting, 1);
  t.deepEqual(await hall.auctioneer.explain({ key: 'default/nobody' as never }), { kind: 'absent' });
});

test('nodes of a pool that does not respond are counted separately', async (t) => {
  const hall = await open(...['n1', 'n2', 'n3', 'n4'].map((name) => aNode(name)));
  hall.put('pods', aPod('web', { cpu: '100' }));
  await hall.settle();
  hall.reaching = async (bidder) => {
    if (bidder === 'pool-2') throw new Error('away');
  };
  const { now } = await explain(hall, 'web');
  t.is(now!.nodes + now!.silentNodes, 4);
  t.deepEqual(
    now!.pools.map(({ said }) => said),
    ['declines', 'silent'],
  );
});

test('a dry run reaches the nodes of a bidder that has restarted since the last auction', async (t) => {
  const hall = await open(aNode('n1'), aNode('n2'));
  hall.put('pods', aPod('web', { cpu: '1' }));
  await hall.settle();
  hall.bidders.get('pool-1')!.stop();
  hall.bidders.delete('pool-1');
  t.like((await explain(hall, 'web')).now, { fitting: 2, silentNodes: 0 });
});
