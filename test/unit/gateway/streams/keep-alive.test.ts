import test from 'ava';
import { KeepAlive } from '../../../../gateway/streams/keep-alive.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

function start() {
  const clock = new ManualClock();
  let isGone = false;
  const keepAlive = new KeepAlive(clock, { ping: () => {}, isReading: () => true, onTimeout: () => (isGone = true) });
  return { clock, keepAlive, isGone: () => isGone };
}

test('a peer that answers no pings times out', async (t) => {
  const { clock, isGone } = start();
  await clock.advance(60_000);
  t.false(isGone());
  await clock.advance(20_000);
  t.true(isGone());
});

test('a peer with unread data does not time out, since pings are queued behind the data', async (t) => {
  const { clock, keepAlive, isGone } = start();
  keepAlive.markSent();
  await clock.advance(3_600_000);
  t.false(isGone());
  keepAlive.markReceived();
  await clock.advance(80_000);
  t.true(isGone());
});
