import test from 'ava';
import { gangOf, nodes, PolicyHall } from './policy-hall.js';

const ON = { gangReservation: { maxSeconds: 60 } };
const WHOLE_NODE = { cpu: '4' };

test('the explanation of a running pod on a reserved node shows that it fits there', async (t) => {
  const hall = await PolicyHall.open(nodes(2), ON);
  const [pod] = hall.submit('small', 2);
  await hall.run();
  hall.submit('ml', 2, WHOLE_NODE, gangOf('g', 2));
  await hall.run();
  const { now, reservation } = await hall.explain(pod);
  t.deepEqual([now?.best.map(({ node }) => node), reservation?.nodes], [[hall.nodeOf(pod)], 2]);
});

test('a nominated pod keeps a reserved node, although it is auctioned together with other pods', async (t) => {
  const hall = await PolicyHall.open(nodes(2), ON);
  hall.submit('small', 2, { cpu: '3' });
  await hall.run();
  hall.submit('ml', 2, WHOLE_NODE, gangOf('g', 2));
  await hall.run();
  const [nominated, other] = hall.submit('web', 2);
  const pod = hall.store.of('pods').get(nominated!)!;
  hall.put('pods', { ...pod, status: { phase: 'Pending', nominatedNodeName: 'n2' } });
  await hall.run();
  t.deepEqual([hall.nodeOf(nominated), hall.nodeOf(other)], ['n2', undefined]);
});

test("the replacement of a running gang's member gets the reservation", async (t) => {
  const hall = await PolicyHall.open(nodes(2), ON);
  const [lost] = hall.submit('ml', 2, WHOLE_NODE, gangOf('g', 2));
  await hall.run();
  hall.remove(lost!);
  const small = hall.submit('small', 4);
  await hall.run();
  const [replacement] = hall.submit('ml', 1, WHOLE_NODE, gangOf('g', 2));
  for (const key of small) {
    await hall.run(1);
    hall.remove(key);
    hall.submit('small', 1);
  }
  await hall.run(1);
  t.truthy(hall.nodeOf(replacement));
});

test('a reservation moves away from a node that is cordoned', async (t) => {
  const all = nodes(3);
  const hall = await PolicyHall.open(all, ON);
  hall.submit('small', 3, { cpu: '3' });
  await hall.run();
  hall.submit('ml', 2, WHOLE_NODE, gangOf('g', 2));
  await hall.run();
  const [probe] = hall.submit('web', 1);
  await hall.run();
  const unreserved = hall.nodeOf(probe);
  hall.remove(probe!);
  hall.put('nodes', { ...all.find(({ metadata }) => metadata.name !== unreserved), spec: { unschedulable: true } });
  await hall.run(1);
  const [next] = hall.submit('web', 1);
  await hall.run();
  t.deepEqual([typeof unreserved, hall.nodeOf(next)], ['string', undefined]);
});
