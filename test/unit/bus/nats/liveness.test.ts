import test from 'ava';
import { Liveness } from '../../../../bus/nats/liveness.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

/** A connection whose server never answers a ping. */
function stage() {
  const clock = new ManualClock();
  const link = { bytes: 0, pings: 0, isDead: false };
  const liveness = new Liveness({
    clock,
    probeMs: 5_000,
    receivedBytes: () => link.bytes,
    ping: () => new Promise(() => link.pings++),
    onDead: () => {
      link.isDead = true;
    },
  });
  liveness.start();
  const wait = (seconds: number) => {
    for (let step = 0; step < seconds * 10; step++) clock.jump(100);
  };
  const exchange = (seconds: number) => {
    liveness.recordSent();
    wait(seconds);
    link.bytes += 100;
    liveness.recordReceived();
  };
  return { liveness, link, wait, exchange };
}

test('an answered heartbeat every minute needs no ping', (t) => {
  const { link, wait, exchange } = stage();
  for (let minute = 0; minute < 60; minute++) {
    exchange(3);
    wait(57);
  }
  t.like(link, { pings: 0, isDead: false });
});

test('a fast link is dead ten seconds after an unanswered message, and a slow one later', (t) => {
  for (const [roundTrip, seconds] of [
    [0, 10],
    [0.6, 28],
    [3, 65],
  ] as const) {
    const { liveness, link, wait, exchange } = stage();
    exchange(roundTrip);
    liveness.recordSent();
    wait(seconds - 1);
    t.like(link, { pings: 1, isDead: false });
    wait(2);
    t.true(link.isDead);
  }
});

test('the bytes of an incomplete message keep the connection alive until they stop', (t) => {
  const { liveness, link, wait } = stage();
  liveness.recordSent();
  for (let second = 0; second < 300; second++) {
    link.bytes++;
    wait(1);
  }
  t.like(link, { pings: 0, isDead: false });
  wait(15);
  t.true(link.isDead);
});

test('an agent that sends nothing still notices a dead connection, unless the watch was stopped', (t) => {
  const [watched, stopped] = [stage(), stage()];
  stopped.liveness.stop();
  stopped.liveness.recordSent();
  for (const { wait } of [watched, stopped]) wait(190);
  t.deepEqual([watched.link.isDead, stopped.link.isDead], [true, false]);
});
