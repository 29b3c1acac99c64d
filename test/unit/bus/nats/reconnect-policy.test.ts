import test from 'ava';
import { ReconnectPolicy } from '../../../../bus/nats/reconnect-policy.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

function stage(random = 1) {
  const clock = new ManualClock();
  const policy = new ReconnectPolicy(clock, { next: () => random, bytes: (count) => new Uint8Array(count) });
  const attempt = (servers: number, times = 1) => Array.from({ length: times }, () => policy.beginAttempt(servers));
  return { clock, policy, attempt };
}

test('each server is tried once without delay, and later rounds allow more time for the handshake', (t) => {
  const { policy, attempt } = stage();
  t.deepEqual(attempt(3, 2), [5_000, 5_000]);
  t.is(policy.intervalMs, 0);
  t.deepEqual(attempt(3, 8), [5_000, 15_000, 15_000, 15_000, 30_000, 30_000, 30_000, 30_000]);
  t.true(policy.intervalMs > 0);
});

test('a single server gets the longest timeout at once', (t) => {
  t.deepEqual(stage().attempt(1), [30_000]);
});

test('the interval grows to between half a minute and a minute', (t) => {
  for (const [random, expected] of [
    [0, 30_000],
    [1, 60_000],
  ] as const) {
    const { policy, attempt } = stage(random);
    attempt(1, 3);
    t.true(policy.intervalMs <= 400);
    attempt(1, 5_000);
    t.is(policy.intervalMs, expected);
  }
});

test('only a connection that lasts resets the back-off, and its handshake sets the next timeout', (t) => {
  const { clock, policy, attempt } = stage();
  const connectFor = (ms: number) => {
    attempt(2);
    clock.jump(4_000);
    policy.setConnected(true);
    clock.jump(ms);
    policy.setConnected(false);
  };
  attempt(2, 100);
  connectFor(1_000);
  t.is(policy.intervalMs, 60_000);
  connectFor(10_000);
  t.is(policy.intervalMs, 0);
  t.deepEqual(attempt(2), [12_000]);
});

test('an attempt that is due does not depend on the wall clock', (t) => {
  const { clock, policy, attempt } = stage();
  const { reconnectDelayHandler } = policy.clientOptions();
  attempt(1);
  t.is(reconnectDelayHandler!(), 200);
  clock.jump(200);
  t.is(reconnectDelayHandler!(), Number.NEGATIVE_INFINITY);
});
