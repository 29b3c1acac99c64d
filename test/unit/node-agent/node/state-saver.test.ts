import test from 'ava';
import { DesiredState } from '../../../../node-agent/node/desired-state.js';
import { StateSaver } from '../../../../node-agent/node/state-saver.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('flush starts the pending write immediately, waits for it and resolves even if it fails', async (t) => {
  const writes: PromiseWithResolvers<void>[] = [];
  const dataStore = {
    load: async () => undefined,
    save() {
      const write = Promise.withResolvers<void>();
      writes.push(write);
      return write.promise;
    },
  };
  const parts = { nodeName: 'n', dataStore, clock: new ManualClock(), logger: silentLogger };
  const saver = new StateSaver(parts, new DesiredState());
  await saver.flush();
  t.is(writes.length, 0, 'nothing has changed');
  saver.saveLater();
  let isSaved = false;
  const saved = saver.flush().then(() => (isSaved = true));
  await new Promise(setImmediate);
  t.deepEqual([writes.length, isSaved], [1, false]);
  writes[0]!.reject(new Error('no room'));
  t.true(await saved);
});

test('a failed write is repeated until it succeeds', async (t) => {
  const clock = new ManualClock();
  let attempts = 0;
  const save = () => (++attempts < 3 ? Promise.reject(new Error('no room')) : Promise.resolve());
  new StateSaver(
    { nodeName: 'n', dataStore: { save }, clock, logger: silentLogger },
    new DesiredState(),
  ).scheduleSave();
  for (let step = 0; step < 10; step++) await clock.advance(10_000);
  t.is(attempts, 3);
});
