import test from 'ava';
import { PendingPods } from '../../../../../actors/scheduler/queue/pending-pods.js';
import { ANY_CAUSE, cause, causesOfNode, wakeCausesOf } from '../../../../../actors/scheduler/queue/wake-causes.js';
import { nodeFacts } from '../../../../../actors/scheduler/facts/node-facts.js';
import type { UnboundPod } from '../../../../../actors/scheduler/facts/scheduling-views.js';
import { aNode } from '../../../../harness/stage/hall.js';

const requestOf = (size: number) => ({ class: `c${size}`, scoredCpuMillis: size, scoredMemoryBytes: 0 });

const waiting = (name: string, more: any = {}): UnboundPod =>
  ({
    key: `default/${name}`,
    name,
    namespace: 'default',
    uid: name,
    priority: 0,
    neverPreempts: false,
    createdMs: 0,
    request: requestOf(more.size ?? 100),
    ...more,
  }) as never;

const start = () => {
  let nowMs = 0;
  const pending = new PendingPods({ monotonic: () => nowMs });
  const batches = () => [...pending.batches(1024)].map(({ pods }) => pods.map(({ name }) => name).join(' '));
  const fail = (pod: UnboundPod, wakes: number = cause.podRemoved) => pending.wait(pod, wakes);
  return { pending, batches, fail, pass: (ms: number) => (nowMs += ms) };
};

test('pods are ordered by priority, then age, then size, and identical pods are batched', (t) => {
  const { pending, batches } = start();
  pending.add(waiting('new-big', { createdMs: 2000, size: 900 }));
  pending.add(waiting('old-small', { createdMs: 1000, size: 1 }));
  pending.add(waiting('old-big', { createdMs: 1000, size: 800 }));
  pending.add(waiting('new-like-old', { createdMs: 3000, size: 1 }));
  pending.add(waiting('urgent', { createdMs: 9000, priority: 5 }));
  t.deepEqual(batches(), ['urgent', 'old-big', 'old-small new-like-old', 'new-big']);
});

test('an older large pod is auctioned before a stream of newer small ones', (t) => {
  const { pending, batches, fail, pass } = start();
  const big = waiting('big', { createdMs: 1000, size: 4000 });
  pending.add(big);
  fail(big);
  for (let i = 0; i < 20; i++) {
    pass(1_000);
    pending.add(waiting(`small-${i}`, { createdMs: 2000 + i, size: 10 }));
    pending.wake(cause.podRemoved);
    pending.flushBackoff();
    const [first] = batches();
    if (pending.isReady('big')) {
      t.is(first, 'big');
      fail(big);
    }
    pending.award(waiting(`small-${i}`));
  }
  t.is(pending.ready, 0);
});

test('a round ends early for a higher-priority pod, but not for a newer one', (t) => {
  const { pending } = start();
  pending.add(waiting('a', { size: 1 }));
  pending.add(waiting('b', { size: 2 }));
  const round = pending.batches(1024);
  t.is(round.next().value.pods[0].name, 'b');
  pending.add(waiting('c', { size: 3 }));
  t.is(round.next().value.pods[0].name, 'a');
  pending.add(waiting('d', { size: 4 }));
  const again = pending.batches(1024);
  t.is(again.next().value.pods[0].name, 'd');
  pending.add(waiting('urgent', { priority: 1 }));
  t.true(again.next().done);
});

test('the backoff is 1 s after the first failure, 2 s after the second, and at most 10 s', (t) => {
  const { pending, fail, pass } = start();
  const pod = waiting('pod');
  pending.add(pod);
  pending.add(waiting('other', { size: 7 })); // Keeps the queue from being idle.
  for (const restMs of [1, 2, 4, 8, 10, 10].map((seconds) => seconds * 1000)) {
    fail(pod);
    pending.wake(cause.podRemoved);
    t.false(pending.isReady('pod'));
    t.is(pending.flushBackoff(), restMs);
    pass(restMs - 1);
    t.is(pending.flushBackoff(), 1);
    pass(1);
    t.is(pending.flushBackoff(), undefined);
    t.true(pending.isReady('pod'));
  }
});

test('the first failure causes no backoff while the queue is idle', (t) => {
  const { pending, fail } = start();
  const pod = waiting('pod');
  pending.add(pod);
  fail(pod);
  pending.wake(cause.podRemoved);
  t.true(pending.isReady('pod'));
  fail(pod);
  pending.wake(cause.podRemoved);
  t.false(pending.isReady('pod'));
});

test('an event that occurs while a bid is in flight is not missed', (t) => {
  const { pending, batches, fail } = start();
  const [first, second] = [waiting('a', { size: 1 }), waiting('b', { size: 2 })];
  for (const pod of [first, second]) pending.add(pod);
  t.deepEqual(batches(), ['b', 'a']);
  pending.wake(cause.podRemoved);
  pending.retry('b');
  fail(first, cause.nodeAdded);
  t.deepEqual(batches(), ['b'], 'no event could help the other pod');
  pending.retry('b');
  fail(second, cause.nodeAdded);
  t.deepEqual(batches(), ['b']);
  pending.wake(cause.podRemoved);
  fail(second, cause.podRemoved);
  t.deepEqual(batches(), [], 'the pod is in backoff now');
  t.is(pending.flushBackoff(), 2_000);
});

test('only an event that may help a pod requeues it', (t) => {
  const { pending, fail, pass } = start();
  const [lacksCpu, dislikesNode] = [waiting('a', { size: 1 }), waiting('b', { size: 2 })];
  for (const pod of [lacksCpu, dislikesNode]) pending.add(pod);
  fail(lacksCpu, wakeCausesOf({ 'Insufficient cpu': 3 }));
  fail(dislikesNode, wakeCausesOf({ "node(s) didn't match Pod's node affinity/selector": 3 }));
  pass(60_000);
  pending.wake(cause.nodeTaints | cause.podAdded | cause.podLabels);
  t.is(pending.ready, 0);
  pending.wake(cause.podRemoved);
  t.deepEqual([pending.isReady('a'), pending.isReady('b')], [true, false]);
  pending.wake(cause.nodeLabels);
  t.true(pending.isReady('b'));
});

test('each filter failure reason maps to the events that can resolve it', (t) => {
  const wakes = (reason: string, event: number) => (wakeCausesOf({ [reason]: 1 }) & event) !== 0;
  t.true(wakes('Too many pods', cause.podRemoved));
  t.false(wakes('Insufficient memory', cause.nodeLabels));
  t.true(wakes('Insufficient memory', cause.nodeAllocatable));
  t.true(wakes('node(s) had untolerated taint(s)', cause.nodeTaints));
  t.false(wakes('node(s) were unschedulable', cause.podRemoved));
  t.true(wakes("node(s) didn't match pod affinity rules", cause.podAdded));
  t.false(wakes("node(s) didn't match pod anti-affinity rules", cause.podAdded));
  t.true(wakes("node(s) didn't satisfy existing pods anti-affinity rules", cause.podRemoved));
  t.true(wakes("node(s) didn't match pod topology spread constraints", cause.nodeRemoved));
  t.true(wakes("node(s) didn't match pod topology spread constraints (missing required label)", cause.nodeLabels));
  t.is(wakeCausesOf({ 'something that nobody knows': 1 }), ANY_CAUSE);
  t.is(wakeCausesOf({}), cause.nodeAdded);
});

test('node changes map to wake causes, and reduced allocatable resources wake nothing', (t) => {
  const facts = (more: any = {}) => nodeFacts({ ...aNode('n1', more) } as never);
  t.is(causesOfNode(undefined, facts()), cause.nodeAdded);
  t.is(causesOfNode(facts(), undefined), cause.nodeRemoved);
  t.is(causesOfNode(facts(), facts({ allocatable: { cpu: '5' } })), cause.nodeAllocatable);
  t.is(causesOfNode(facts(), facts({ allocatable: { cpu: '3' } })), 0);
  t.is(causesOfNode(facts(), facts({ unschedulable: true })), cause.nodeTaints);
  t.is(causesOfNode(facts(), facts({ labels: { a: 'b' } })), cause.nodeLabels);
});

test('a nominated pod becomes ready without backoff when a pod leaves its node', (t) => {
  const { pending, fail } = start();
  const pod = waiting('pod', { nominatedNode: undefined });
  pending.add(pod);
  fail(pod);
  pending.refresh(waiting('pod', { nominatedNode: 'n1' }));
  pending.wakeNominated('n2');
  t.false(pending.isReady('pod'));
  pending.wakeNominated('n1');
  t.true(pending.isReady('pod'));
  pending.remove('pod');
  pending.wakeNominated('n1');
  t.is(pending.ready, 0);
});

test('a pod group is queued as a whole when one member is woken or added', (t) => {
  const { pending, batches, fail, pass } = start();
  const group = { key: 'default/g', min: 3 };
  const members = [waiting('a', { group, size: 1 }), waiting('b', { group, size: 2, priority: 7 })];
  for (const pod of members) pending.add(pod);
  t.deepEqual(batches(), ['b a']);
  for (const pod of members) fail(pod, ANY_CAUSE);
  t.is(pending.ready, 0);
  pending.add(waiting('c', { group, size: 3 }));
  t.deepEqual(batches(), ['b a c']);
  for (const pod of [...members, waiting('c')]) {
    fail(pod, cause.podRemoved);
    pass(5);
  }
  pending.wake(cause.podRemoved);
  pass(1990);
  pending.flushBackoff();
  t.is(pending.ready, 3);
});

test('an awarded pod is not queued again until the award is cancelled', (t) => {
  const { pending, fail, batches } = start();
  const pod = waiting('pod');
  pending.add(pod);
  pending.award(pod);
  pending.add(pod);
  fail(pod);
  pending.wake(ANY_CAUSE);
  t.deepEqual(batches(), []);
  pending.cancelAward('pod');
  t.deepEqual(batches(), ['pod']);
});
