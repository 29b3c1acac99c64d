import test from 'ava';
import { PULL_SILENCE_MS, PullWatch } from '../../../../../node-agent/containers/docker/pull-watch.js';
import { ManualClock } from '../../../../harness/manual-clock.js';

function twoPulls() {
  const clock = new ManualClock();
  const watch = new PullWatch(clock);
  const stalled: string[] = [];
  const pull = (name: string) => watch.begin(() => stalled.push(name));
  return { clock, stalled, first: pull('first'), second: pull('second') };
}

test('a pull that says nothing for two minutes has stalled', async (t) => {
  const { clock, stalled, first, second } = twoPulls();
  first.onProgress({ id: 'a', status: 'Downloading' });
  second.stop();
  await clock.advance(PULL_SILENCE_MS - 1);
  t.deepEqual(stalled, []);
  await clock.advance(1);
  t.deepEqual(stalled, ['first']);
});

test('a pull whose layers wait behind those of others has not, however long that takes', async (t) => {
  const { clock, stalled, first, second } = twoPulls();
  second.onProgress({ id: 'b', status: 'Pulling fs layer' });
  for (let minute = 0; minute < 10; minute++) {
    first.onProgress({ id: 'a', status: 'Downloading' });
    await clock.advance(60_000);
  }
  t.deepEqual(stalled, []);
  await clock.advance(3 * PULL_SILENCE_MS);
  t.deepEqual(stalled.toSorted(), ['first', 'second'], 'nobody moves on any more');
});

test('a layer of which the engine itself says that it waits may wait for pulls of other programs', async (t) => {
  const { clock, stalled, first, second } = twoPulls();
  second.stop();
  first.onProgress({ id: 'a', status: 'Waiting' });
  await clock.advance(10 * PULL_SILENCE_MS);
  t.deepEqual(stalled, []);
  first.onProgress({ id: 'a', status: 'Downloading' });
  await clock.advance(PULL_SILENCE_MS);
  t.deepEqual(stalled, ['first']);
});
