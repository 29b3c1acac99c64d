import test from 'ava';
import { ServiceUnavailableError } from '../../../../../schemas/errors.js';
import { aNode, aPod, Hall } from '../../../../harness/stage/hall.js';

/** Two pools of two nodes. */
const open = async () => {
  const hall = new Hall(undefined, 2);
  hall.put('nodes', ...['n1', 'n2', 'n3', 'n4'].map((name) => aNode(name)));
  await hall.auctioneer.start();
  await hall.settle();
  return hall;
};

const never = () => new Promise<void>(() => {});
const scheduled = (pod: any) => pod.status.conditions?.find(({ type }: any) => type === 'PodScheduled');

async function pass(hall: Hall, ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += 50) {
    hall.clock.jump(50);
    await hall.settle();
  }
}

test('a pending pod reports a pool without an owner within a second, and is bound there once it is back', async (t) => {
  const hall = await open();
  hall.put('pods', ...Array.from({ length: 4 }, (_, i) => aPod(`first-${i}`, { cpu: '3' })));
  await hall.settle();
  const freed = [...hall.store.of('pods').values()].find((pod) => pod['spec'].nodeName === 'n3')!;
  hall.store.remove('pods', `default/${freed.metadata.name}`);
  await hall.settle();
  let isBack = false;
  hall.reaching = async (bidder) => {
    if (bidder === 'pool-2' && !isBack) throw new ServiceUnavailableError('nobody serves bidder/pool-2 now');
  };
  hall.put('pods', aPod('late', { cpu: '3' }));
  await hall.settle();
  t.is(scheduled(hall.pod('late')), undefined, 'it is not reported at once, because the bidder may only be moving');
  await pass(hall, 900);
  const message =
    '0/4 nodes are available: 2 Insufficient cpu, 2 node(s) were in a pool that has no owner at the moment.';
  t.like(scheduled(hall.pod('late')), { status: 'False', reason: 'Unschedulable', message });
  t.is(hall.events.filter(({ reason }) => reason === 'FailedScheduling').length, 1);
  isBack = true;
  await pass(hall, 500);
  t.is(hall.pod('late').spec.nodeName, 'n3');
});

test('a bidder that hangs is reported within a second, and its late response still counts', async (t) => {
  const hall = await open();
  let answer = () => {};
  hall.reaching = async (bidder, method) => {
    if (bidder === 'pool-2' && method === 'bid') await new Promise<void>((resolve) => (answer = resolve));
  };
  hall.put('pods', aPod('web', { cpu: '1' }, { nodeSelector: { 'kubernetes.io/hostname': 'n4' } }));
  await pass(hall, 900);
  t.is(
    scheduled(hall.pod('web'))?.message,
    "0/4 nodes are available: 2 node(s) didn't match Pod's node affinity/selector, 2 node(s) were in a pool that has no owner at the moment.",
  );
  answer();
  await hall.settle();
  t.is(hall.pod('web').spec.nodeName, 'n4');
});

test('a pod does not wait for a bidder that hangs if other pools have capacity', async (t) => {
  const hall = await open();
  hall.reaching = (bidder, method) => (bidder === 'pool-2' && method === 'bid' ? never() : Promise.resolve());
  hall.put('pods', aPod('web', { cpu: '1' }));
  await pass(hall, 800);
  t.regex(hall.pod('web').spec.nodeName, /^n[12]$/);
  t.is(hall.events.filter(({ reason }) => reason === 'FailedScheduling').length, 0);
});
