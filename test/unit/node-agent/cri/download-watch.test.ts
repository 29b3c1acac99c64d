import test from 'ava';
import { DownloadWatch } from '../../../../node-agent/cri/download-watch.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const LIMIT_MS = 120_000;

/** Returns a function that watches one pull for ten minutes, and returns the limit at which it stalled. */
function watching(list: () => readonly object[]) {
  const clock = new ManualClock();
  const watch = new DownloadWatch({ call: async () => ({ items: list() }) as never }, clock);
  return async () => {
    const ended = new AbortController();
    const stalled = watch.waitForStall('shop', LIMIT_MS, ended.signal);
    for (let step = 0; step < 60; step++) await clock.advance(10_000);
    ended.abort();
    return stalled;
  };
}

test('a pull has not stalled while a download advances, or while there is none', async (t) => {
  let offset = 0;
  t.is(
    await watching(() => [
      { ref: 'abandoned', offset: 1 },
      { ref: 'a', offset: offset++ },
    ])(),
    undefined,
  );
  t.is(await watching(() => [])(), undefined);
});

test('the limit doubles with each stall of an image, until a pull of it ends', async (t) => {
  const pull = watching(() => [{ ref: 'a', offset: 1 }]);
  const limits = [];
  for (let attempt = 0; attempt < 5; attempt++) limits.push(await pull());
  t.deepEqual(limits, [LIMIT_MS, 2 * LIMIT_MS, 4 * LIMIT_MS, undefined, LIMIT_MS]);
});
