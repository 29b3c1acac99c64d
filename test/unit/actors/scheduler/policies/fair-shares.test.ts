import test from 'ava';
import { policyFacts } from '../../../../../schemas/placement/policy-texts.js';
import { QUEUE_POLICY_TYPE } from '../../../../../schemas/scheduling/queue-policy.js';
import { gangOf, nodes, PolicyHall } from './policy-hall.js';

const ON = { fairShares: {} };
const GPU = 'example.com/gpu';

test('the oldest pods take all capacity without the policy, and namespaces share it by weight with it', async (t) => {
  const hall = await PolicyHall.open(nodes(3));
  const compete = async () => {
    hall.remove(...hall.store.of('pods').keys());
    hall.submit('a', 20);
    hall.submit('b', 20);
    await hall.run();
    return hall.counts('a', 'b');
  };
  t.deepEqual(await compete(), [12, 0]);
  hall.setPolicy(ON);
  t.deepEqual(await compete(), [6, 6]);
  hall.setPolicy({ fairShares: { weights: { b: 3 } } });
  t.deepEqual(await compete(), [3, 9]);
  hall.store.remove(QUEUE_POLICY_TYPE, 'default');
  t.deepEqual(await compete(), [12, 0]);
});

test("the example of the DRF paper gives the paper's allocation", async (t) => {
  const hall = await PolicyHall.open(nodes(1, { cpu: '9', memory: '18Gi' }), ON);
  hall.submit('a', 9, { cpu: '1', memory: '4Gi' });
  hall.submit('b', 9, { cpu: '3', memory: '1Gi' });
  await hall.run();
  t.deepEqual(hall.counts('a', 'b'), [3, 2]);
});

test('a scarce extended resource dominates a share unless it is ignored', async (t) => {
  for (const [ignoredResources, counts] of [
    [[], [1, 7]],
    [[GPU], [4, 4]],
  ] as const) {
    const hall = await PolicyHall.open(nodes(1, { cpu: '8', [GPU]: '1' }), { fairShares: { ignoredResources } });
    hall.submit('a', 1, { cpu: '1', [GPU]: '1' });
    await hall.run();
    hall.submit('a', 8);
    hall.submit('b', 8);
    await hall.run();
    t.deepEqual(hall.counts('a', 'b'), [...counts]);
  }
});

test('pods without requests share the pod slots', async (t) => {
  const hall = await PolicyHall.open(nodes(1, { pods: '6' }), ON);
  for (const namespace of ['a', 'constructor']) hall.submit(namespace, 6, {});
  await hall.run();
  t.deepEqual(hall.counts('a', 'constructor'), [3, 3]);
});

test('a namespace that is behind takes several turns in a row, also after the auctioneer has moved', async (t) => {
  const hall = await PolicyHall.open(nodes(1), ON);
  hall.submit('a', 2);
  await hall.run();
  hall.submit('a', 1);
  hall.submit('b', 2);
  await hall.restart();
  t.deepEqual(hall.counts('a', 'b'), [2, 2]);
});

test('large weights and tiny shares are not rounded into a tie', async (t) => {
  const hall = await PolicyHall.open(nodes(1, { pods: '5', cpu: '100000' }), {
    fairShares: { weights: { a: 10_000, b: 9_999 }, ignoredResources: ['pods'] },
  });
  for (const namespace of ['b', 'a']) hall.submit(namespace, 5, { cpu: '100' });
  await hall.run();
  t.deepEqual(hall.counts('a', 'b'), [3, 2]);
});

test('a higher priority goes first whatever its share, and a low share evicts nothing', async (t) => {
  const hall = await PolicyHall.open(nodes(1), ON);
  hall.submit('b', 4);
  hall.submit('a', 4, { cpu: '1' }, { spec: { priority: 1 } });
  await hall.run(20);
  t.deepEqual(hall.counts('a', 'b'), [4, 0]);
  t.false(hall.client.calls.some((call) => /^(evict|delete)/.test(call)));
});

test('namespaces take turns in preempting pods of a lower priority', async (t) => {
  const hall = await PolicyHall.open(nodes(2), ON);
  hall.submit('low', 8);
  await hall.run();
  for (const namespace of ['a', 'b']) hall.submit(namespace, 8, { cpu: '1' }, { spec: { priority: 1 } });
  await hall.run();
  hall.remove(...hall.running('low'));
  await hall.run(20);
  t.deepEqual(hall.counts('a', 'b'), [4, 4]);
});

test('a group label does not let a namespace take more than its turn beyond the minimum', async (t) => {
  const hall = await PolicyHall.open(nodes(2), ON);
  hall.submit('a', 8, { cpu: '1' }, gangOf('g', 2));
  hall.submit('b', 8);
  await hall.run();
  t.deepEqual(hall.counts('a', 'b'), [4, 4]);
});

test('many pods that fit nowhere do not stall another namespace, although capacity is freed all the time', async (t) => {
  const hall = await PolicyHall.open(nodes(1, { cpu: '16' }), ON);
  hall.submit('b', 1);
  for (let i = 0; i < 40; i++) hall.submit('a', 1, { cpu: `${100 + i}` });
  await hall.run();
  let bids = 0;
  hall.answering = (_, method) => {
    if (method === 'bid' && ++bids < 1_000) hall.remove(...hall.submit('c', 1, {}, { spec: { nodeName: 'n1' } }));
  };
  hall.submit('b', 10);
  await hall.run();
  t.deepEqual(hall.counts('a', 'b'), [0, 11]);
  t.true(bids <= 40 + 9 * 10, `${bids} bids`);
});

test('a silent pool does not stop the turns on the other nodes', async (t) => {
  const hall = await PolicyHall.open(nodes(2), ON);
  hall.reaching = async (bidder) => {
    if (bidder === 'pool-2') throw new Error('no owner');
  };
  hall.submit('a', 1, { cpu: '1' }, { spec: { nodeSelector: { 'kubernetes.io/hostname': 'n2' } } });
  for (const namespace of ['b', 'c']) hall.submit(namespace, 4);
  await hall.run(1);
  t.deepEqual(hall.counts('a', 'b', 'c'), [0, 2, 2]);
  hall.reaching = undefined;
  await hall.run(1);
  t.is(hall.counts('a')[0], 1);
});

test('a backlog of equivalent pods is declined in one auction, and small pods are still placed in batches', async (t) => {
  const hall = await PolicyHall.open(nodes(1, { cpu: '1', pods: '100000' }), ON);
  let bids = 0;
  hall.answering = (_, method) => void (bids += Number(method === 'bid'));
  for (const namespace of ['a', 'b']) hall.submit(namespace, 50, { cpu: '2' });
  await hall.run();
  t.is(bids, 2);
  for (const namespace of ['a', 'b']) hall.submit(namespace, 50, {});
  await hall.run();
  t.deepEqual([bids, ...hall.counts('a', 'b')], [4, 50, 50]);
});

test("a waiting pod's condition, its explanation and the policy's status show the turn and the shares", async (t) => {
  const hall = await PolicyHall.open(nodes(1), { fairShares: { weights: { a: 3 } } });
  const [a] = [hall.submit('a', 4), hall.submit('b', 2, { cpu: '1', memory: '4Gi' })];
  await hall.run(10);
  t.regex(hall.messageOf(a.at(-1)), /Insufficient cpu.*\. Waiting for its turn: freed capacity goes to/);
  t.deepEqual(policyFacts(await hall.explain(a.at(-1))), [
    ['Fair share', "namespace a: 75% of the cluster's cpu, weight 3, weighted 25%"],
    ['Turn', 'first of 2 waiting namespaces'],
  ]);
  t.deepEqual(hall.status.shares, [
    { namespace: 'a', weight: 3, dominantResource: 'cpu', dominantShare: 0.75, waitingPods: 1 },
    { namespace: 'b', weight: 1, dominantResource: 'memory', dominantShare: 0.5, waitingPods: 1 },
  ]);
  const { revision } = hall.store;
  await hall.run(600);
  t.is(hall.store.revision, revision, 'an unchanged cluster causes no writes');
});

test('a pod that is deleted while a new auctioneer loads its views does not stay in the share', async (t) => {
  const hall = await PolicyHall.open(nodes(1), ON);
  const pods = hall.submit('a', 2);
  await hall.run();
  const { views } = hall.context('auctioneer', 'main', '');
  const open = views.of.bind(views);
  views.of = (spec: { type: string }) => {
    if (spec.type.startsWith('deviceclasses')) hall.remove(pods[0]!);
    return open(spec);
  };
  await hall.restart();
  t.is((await hall.explain(pods[1])).share?.dominantShare, 0.25);
});
