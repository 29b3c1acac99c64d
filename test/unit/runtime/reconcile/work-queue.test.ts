import test from 'ava';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { WorkQueue } from '../../../../runtime/reconcile/work-queue.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';

/** A queue whose runs finish when the test calls `end`. */
function aQueue(concurrency = 2) {
  const clock = new ManualClock();
  const started: string[] = [];
  const ends = new Map<string, () => void>();
  const queue = new WorkQueue(clock, new SystemTurn(), concurrency, (key) => {
    started.push(key);
    return new Promise((resolve) => ends.set(key, resolve));
  });
  const end = async (key: string) => {
    ends.get(key)!();
    await settle();
    await settle();
  };
  return { clock, queue, started, end };
}

test('a key that is added repeatedly before it runs is processed once', async (t) => {
  const { queue, started } = aQueue();
  for (let i = 0; i < 10; i++) queue.add('default/web');
  await settle();
  t.deepEqual(started, ['default/web']);
});

test('a key that is added while it runs is processed once more afterwards, never concurrently', async (t) => {
  const { queue, started, end } = aQueue();
  queue.add('a');
  await settle();
  queue.add('a');
  queue.add('a');
  await settle();
  t.deepEqual(started, ['a']);
  await end('a');
  t.deepEqual(started, ['a', 'a']);
  await end('a');
  t.deepEqual(started, ['a', 'a']);
  t.is(queue.depth, 0);
});

test('concurrency is limited, and the next key starts when one finishes', async (t) => {
  const { queue, started, end } = aQueue(2);
  for (const key of ['a', 'b', 'c']) queue.add(key);
  await settle();
  t.deepEqual(started, ['a', 'b']);
  await end('a');
  t.deepEqual(started, ['a', 'b', 'c']);
});

test('the earliest of several delayed adds applies', async (t) => {
  const { clock, queue, started } = aQueue();
  queue.addAfter('a', 5_000);
  queue.addAfter('a', 1_000);
  queue.addAfter('a', 3_000);
  await clock.advance(999);
  t.deepEqual(started, []);
  await clock.advance(1);
  await settle();
  t.deepEqual(started, ['a']);
});

test('a stopped queue starts nothing, including delayed keys', async (t) => {
  const { clock, queue, started } = aQueue();
  queue.addAfter('a', 1_000);
  queue.add('b');
  queue.stop();
  queue.add('c');
  await clock.advance(2_000);
  t.deepEqual(started, []);
});

test('namespaces take turns, each in its own order', async (t) => {
  const { queue, started } = aQueue(6);
  for (let i = 0; i < 1_000; i++) queue.add(`busy/${i}`);
  for (const key of ['quiet/a', 'quiet/b', 'node']) queue.add(key);
  await settle();
  t.deepEqual(started, ['busy/0', 'quiet/a', 'node', 'busy/1', 'quiet/b', 'busy/2']);
});

test('a cancelled delay frees its timer, and so does one that the current run adds, but not the next run', async (t) => {
  const { clock, queue, end } = aQueue();
  queue.addAfter('a', 1_000);
  queue.cancelDelay('a');
  t.is(clock.nextMs(), undefined);
  queue.add('a');
  await settle();
  queue.cancelDelay('a');
  queue.add('a');
  queue.addAfter('a', 1_000);
  await end('a');
  t.is(clock.nextMs(), undefined);
  queue.addAfter('a', 1_000);
  await end('a');
  t.is(queue.depth, 1);
});

test("a namespace whose slow keys occupy all workers delays another's keys by a second", async (t) => {
  const { clock, queue, started, end } = aQueue(2);
  for (const key of ['slow/1', 'slow/2', 'slow/3']) queue.add(key);
  await settle();
  for (const key of ['shop/1', 'shop/2']) queue.add(key);
  await clock.advance(999);
  t.deepEqual(started, ['slow/1', 'slow/2']);
  await clock.advance(1);
  await settle();
  t.deepEqual(started.slice(2), ['shop/1']);
  await end('shop/1');
  t.deepEqual(started.slice(2), ['shop/1', 'shop/2'], 'the next one does not wait again');
  await end('shop/2');
  await end('slow/1');
  t.deepEqual(started.slice(4), ['slow/3']);
});

for (const [concurrency, workersMax] of [
  [1, 1],
  [3, 6],
] as const)
  test(`with a concurrency of ${concurrency}, slow keys of many namespaces get ${workersMax} workers`, async (t) => {
    const { clock, queue, started } = aQueue(concurrency);
    for (let namespace = 0; namespace < 20; namespace++) queue.add(`team-${namespace}/web`);
    await settle();
    await clock.advance(60_000);
    await settle();
    t.is(started.length, workersMax);
  });
