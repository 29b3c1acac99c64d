import test from 'ava';
import { ExemptWrites, queueNameOf } from '../../../../gateway/fairness/exempt-writes.js';

function createWrites() {
  const clock = { nowMs: 0, monotonic: () => clock.nowMs };
  const writes = new ExemptWrites(clock);
  const counts = { started: 0, finished: 0, full: 0, timedOut: 0 };
  const write = { onDecided: (rejection: unknown) => void (rejection ? counts.timedOut++ : counts.started++) };
  const send = (count: number, name = 'pods.') => {
    for (let i = 0; i < count; i++) {
      const answer = writes.enter(name, write);
      if (answer === 'go') counts.started++;
      if (answer === 'full') counts.full++;
    }
  };
  const finish = (count: number, hasSucceeded = true) => {
    for (let i = 0; i < count && counts.finished < counts.started; i++, counts.finished++)
      writes.leave('pods.', hasSucceeded);
  };
  /** Offers and serves these numbers of writes in each tenth of a second. */
  const run = (seconds: number, offered: number, served: number) => {
    for (let i = 0; i < seconds * 10; i++, clock.nowMs += 100) {
      send(offered);
      finish(served);
    }
  };
  return { clock, counts, send, finish, run };
}

test('a burst waits for a slow host, and none of it is rejected', (t) => {
  const { counts, send, run } = createWrites();
  send(3_000);
  t.is(counts.started, 128);
  run(8, 0, 40);
  t.deepEqual(counts, { started: 3_000, finished: 3_000, full: 0, timedOut: 0 });
});

test('a burst is bounded', (t) => {
  const { counts, send } = createWrites();
  send(20_000);
  t.is(counts.full, 20_000 - 10_000 - 128);
});

test('under five times the load, the host stays busy with a short queue, and rejections end with the load', (t) => {
  const { counts, run } = createWrites();
  run(60, 200, 40);
  t.is(counts.finished, 60 * 400);
  t.true(counts.started - counts.finished <= 200);
  t.true(60 * 2_000 - counts.started - counts.full - counts.timedOut <= 600, 'the queue holds 1.5 s of work');
  const rejected = counts.full + counts.timedOut;
  run(10, 20, 40);
  t.is(counts.full + counts.timedOut, rejected);
  t.is(counts.finished + rejected, 60 * 2_000 + 10 * 200);
});

test('a client that keeps 512 writes in flight is never rejected', (t) => {
  const { counts, send, finish, clock } = createWrites();
  send(512);
  for (let i = 0; i < 600; i++, clock.nowMs += 100) {
    finish(10);
    send(10);
  }
  t.is(counts.full + counts.timedOut, 0);
});

for (const [hasSucceeded, inProgress] of [
  [true, 1_000],
  [false, 128],
] as const)
  test(`after 1,000 ${hasSucceeded ? 'successes' : 'failures'} in half a second, ${inProgress} writes are in progress`, (t) => {
    const { counts, send, finish } = createWrites();
    send(5_000);
    finish(1_001, hasSucceeded);
    t.is(counts.started - counts.finished, inProgress);
  });

test('writes that have waited for ten seconds are rejected instead of started', (t) => {
  const { counts, send, finish, clock } = createWrites();
  send(200);
  clock.nowMs += 10_001;
  finish(1);
  t.deepEqual(counts, { started: 128, finished: 1, full: 0, timedOut: 72 });
});

test('a full queue does not delay other resources', (t) => {
  const { counts, send } = createWrites();
  send(20_000);
  send(1, 'secrets.');
  t.is(counts.started, 129);
});

test('reads, deletes, evictions and Leases are not limited', (t) => {
  const nameOf = (attributes: object) => queueNameOf({ group: '', resource: 'pods', ...attributes } as never);
  for (const verb of ['create', 'update', 'patch']) t.is(nameOf({ verb }), 'pods.');
  for (const verb of ['get', 'list', 'watch', 'delete', 'deletecollection']) t.is(nameOf({ verb }), undefined);
  t.is(nameOf({ verb: 'create', subresource: 'eviction' }), undefined);
  t.is(nameOf({ verb: 'update', group: 'coordination.k8s.io', resource: 'leases' }), undefined);
  t.is(nameOf({ verb: 'patch', path: '/healthz' }), undefined);
});
