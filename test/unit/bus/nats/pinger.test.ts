import test from 'ava';
import { Pinger } from '../../../../bus/nats/pinger.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('a connection lives while any data arrives, even without pongs, and dies after two silent intervals', (t) => {
  const clock = new ManualClock();
  let [bytes, deaths] = [0, 0];
  const link = { receivedBytes: () => bytes, ping: () => new Promise<void>(() => {}), onDead: () => deaths++ };
  new Pinger(clock, 1_000, link).start();
  for (let i = 0; i < 5; i++) {
    bytes++;
    clock.jump(2_000);
  }
  t.is(deaths, 0);
  clock.jump(1_000);
  t.deepEqual([deaths, clock.nextMs()], [1, undefined]);
});
