import test from 'ava';
import { SECOND_WAVE_MS, secondWaveOf, waitForWave } from '../../../../fleet/settings/restart-waves.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('every second worker of a site restarts later than the others', async (t) => {
  const sites = { a1: 'a', b1: 'b', a3: 'a', a2: 'a', w1: undefined, w2: undefined };
  const machines = Object.entries(sites).map(([name, site]) => ({ name, site, since: '', keys: {} }));
  const [second, clock] = [secondWaveOf(machines), new ManualClock()];
  const restarted: string[] = [];
  for (const { name } of machines) {
    const settings = { revision: 1, flags: {}, files: {}, isSecondWave: second.has(name) || undefined };
    void waitForWave({ readSettings: () => settings }, clock).then(() => restarted.push(name));
  }
  await clock.advance(SECOND_WAVE_MS - 1);
  t.deepEqual(restarted, ['a1', 'b1', 'a3', 'w1', 'w2']);
  await clock.advance(1);
  t.is(restarted.at(-1), 'a2');
});
