import test from 'ava';
import { PullWatch } from '../../../../../node-agent/containers/docker/pull-watch.js';
import { PULL_SILENCE_MS } from '../../../../../node-agent/containers/pull-error.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

function twoPulls() {
  const clock = new ManualClock();
  const watch = new PullWatch(clock);
  const stalled: string[] = [];
  const pull = (name: string) => watch.begin(() => stalled.push(name));
  return { clock, stalled, first: pull('first'), second: pull('second') };
}

test('a pull that reports no progress for two minutes has stalled', async (t) => {
  const { clock, stalled, first, second } = twoPulls();
  first.onProgress({ id: 'a', status: 'Downloading' });
  second.stop();
  await clock.advance(PULL_SILENCE_MS - 1);
  t.deepEqual(stalled, []);
  await clock.advance(1);
  t.deepEqual(stalled, ['first']);
});

test('a pull with a longer limit on silence runs for hours while it reports some progress', async (t) => {
  const clock = new ManualClock();
  let hasStalled = false;
  const pull = new PullWatch(clock).begin(() => (hasStalled = true), 900_000);
  for (let report = 0; report < 20; report++) {
    pull.onProgress({ id: 'a', status: 'Downloading', progressDetail: { current: report } });
    await clock.advance(800_000);
  }
  t.false(hasStalled);
  await clock.advance(100_000);
  t.true(hasStalled);
});

test('a pull queued behind other pulls has not stalled while those make progress', async (t) => {
  const { clock, stalled, first, second } = twoPulls();
  second.onProgress({ id: 'b', status: 'Pulling fs layer' });
  for (let minute = 0; minute < 10; minute++) {
    first.onProgress({ id: 'a', status: 'Downloading', progressDetail: { current: minute } });
    await clock.advance(60_000);
  }
  t.deepEqual(stalled, []);
  await clock.advance(3 * PULL_SILENCE_MS);
  t.deepEqual(stalled.toSorted(), ['first', 'second'], 'neither pull makes progress any more');
});

test('a layer that Docker reports as Waiting does not stall, as it may be queued behind external pulls', async (t) => {
  const { clock, stalled, first, second } = twoPulls();
  second.stop();
  first.onProgress({ id: 'a', status: 'Waiting' });
  await clock.advance(10 * PULL_SILENCE_MS);
  t.deepEqual(stalled, []);
  first.onProgress({ id: 'a', status: 'Downloading' });
  await clock.advance(PULL_SILENCE_MS);
  t.deepEqual(stalled, ['first']);
});

test('lines that repeat their counts are no progress', async (t) => {
  const { clock, stalled, first, second } = twoPulls();
  second.stop();
  for (let half = 0; half < 2; half++) {
    for (const [current, id] of ['a', 'b'].entries())
      first.onProgress({ id, status: 'Downloading', progressDetail: { current } });
    await clock.advance(PULL_SILENCE_MS / 2);
  }
  t.deepEqual(stalled, ['first']);
});

test('a pull has stalled if its layers wait behind its own download', async (t) => {
  const { clock, stalled, first, second } = twoPulls();
  for (const pull of [first, second]) pull.onProgress({ id: 'b', status: 'Waiting' });
  first.onProgress({ id: 'a', status: 'Downloading' });
  second.onProgress({ id: 'c', status: 'Pulling fs layer' });
  await clock.advance(PULL_SILENCE_MS);
  t.deepEqual(stalled, ['first', 'second']);
});

test('a silent extraction has half an hour', async (t) => {
  const { clock, stalled, first, second } = twoPulls();
  first.onProgress({ id: 'a', status: 'Extracting' });
  second.onProgress({ id: 'b', status: 'Download complete' });
  await clock.advance(1_800_000 - 1);
  t.deepEqual(stalled, []);
  await clock.advance(1);
  t.deepEqual(stalled, ['first', 'second']);
});

test('a complete layer gives the download of another no more time', async (t) => {
  const { clock, stalled, first, second } = twoPulls();
  for (const pull of [first, second]) pull.onProgress({ id: 'a', status: 'Download complete' });
  first.onProgress({ id: 'b', status: 'Downloading' });
  second.onProgress({ id: 'c', status: 'Retrying in 1 second' });
  await clock.advance(PULL_SILENCE_MS);
  t.deepEqual(stalled, ['first', 'second']);
});

test('a pull that waits for its manifest is queued while another downloads layers, and only then', async (t) => {
  const { clock, stalled, first, second } = twoPulls();
  second.onProgress({ id: '1', status: 'Pulling from small' });
  for (let minute = 0; minute < 10; minute++) {
    first.onProgress({ id: 'a', status: 'Downloading', progressDetail: { current: minute } });
    await clock.advance(60_000);
  }
  t.deepEqual(stalled, []);
  for (let minute = 0; minute < 4; minute++) {
    first.onProgress({ id: String(minute), status: 'Pulling from other' });
    await clock.advance(60_000);
  }
  t.deepEqual(stalled, ['second']);
});
