import test from 'ava';
import { gangOf, nodes, PolicyHall } from './policy-hall.js';

const ON = { fairShares: {} };

/** `high` fills the only node. `low` has a pod in backoff. */
async function contested(): Promise<PolicyHall> {
  const hall = await PolicyHall.open(nodes(1), ON);
  hall.submit('high', 4);
  await hall.run();
  hall.submit('low', 1);
  await hall.run();
  for (let i = 0; i < 2; i++) {
    wake(hall);
    await hall.run();
  }
  return hall;
}

/** Wakes the waiting pods without freeing any CPU. */
const wake = (hall: PolicyHall) => hall.remove(...hall.submit('other', 1, {}, { spec: { nodeName: 'n1' } }));

test('capacity that is freed at any moment of a pass goes to the lowest share', async (t) => {
  // The first bid is the probe for `low`, and the second is for `high`.
  for (const bid of [1, 2])
    for (const hook of ['reaching', 'answering'] as const) {
      const hall = await contested();
      let bids = 0;
      hall[hook] = async (_, method) => {
        if (method === 'bid' && ++bids === bid) hall.remove(hall.running('high')[0]!);
      };
      hall.submit('high', 1);
      await hall.run(11);
      t.deepEqual(hall.counts('low', 'high'), [1, 3], `${hook} bid ${bid}`);
    }
});

test('a gang is placed although a pod with a lower share arrives during each of its calls', async (t) => {
  const hall = await PolicyHall.open(nodes(1), ON);
  hall.submit('high', 1);
  await hall.run();
  hall.submit('high', 2, { cpu: '1' }, gangOf('g', 2));
  const hasLowPending = () => hall.store.of('pods').size - hall.running().length > 2;
  hall.answering = (_, method) => {
    if (method === 'bid' && hall.counts('high')[0] === 1 && !hasLowPending() && hall.counts('low')[0]! < 20)
      hall.submit('low', 1, {});
  };
  await hall.run();
  t.deepEqual(hall.counts('high', 'low'), [3, 2]);
});

test('the members beyond the minimum of a gang preempt only in their turns', async (t) => {
  const hall = await PolicyHall.open(nodes(2), ON);
  hall.submit('victim', 6);
  await hall.run();
  hall.submit('a', 8, { cpu: '1' }, gangOf('g', 2, { priority: 1 }));
  hall.submit('b', 8, { cpu: '1' }, { spec: { priority: 1 } });
  await hall.run();
  hall.remove(...hall.running('victim'));
  await hall.run(20);
  t.deepEqual(hall.counts('a', 'b'), [4, 4]);
});

test('a namespace whose pods fill cordoned nodes still gets free capacity elsewhere', async (t) => {
  const [full, empty] = nodes(2);
  const hall = await PolicyHall.open([full!], ON);
  hall.submit('a', 8);
  await hall.run();
  hall.put('nodes', { ...full, spec: { unschedulable: true } }, empty);
  await hall.run(11);
  t.deepEqual(hall.counts('a'), [8]);
});
