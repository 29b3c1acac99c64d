import test from 'ava';
import { BoundedQueue } from '../../../../gateway/streams/bounded-queue.js';

test('a push beyond the limit waits until the reader catches up', async (t) => {
  const queue = new BoundedQueue<number>(1, () => 1);
  const reader = queue[Symbol.asyncIterator]();
  await queue.push(1);
  let hasRoom = false;
  const second = queue.push(2).then(() => (hasRoom = true));
  await Promise.resolve();
  t.false(hasRoom);
  t.is((await reader.next()).value, 1);
  await second;
  t.true(hasRoom);
});

test('a closed queue is drained, an aborted one is not, and neither blocks a writer', async (t) => {
  for (const [end, left] of [
    ['close', [1, 2]],
    ['abort', []],
  ] as const) {
    const queue = new BoundedQueue<number>(1, () => 1);
    const pushed = Promise.all([queue.push(1), queue.push(2)]);
    queue[end]();
    await pushed;
    const read: number[] = [];
    for await (const item of queue) read.push(item);
    t.deepEqual(read, [...left]);
  }
});
