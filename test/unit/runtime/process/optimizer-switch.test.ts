import test from 'ava';
import { optimizeWhileBusy } from '../../../../runtime/process/optimizer-switch.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

function newProcess() {
  const clock = new ManualClock();
  const changes: boolean[] = [];
  let busyMs = 0;
  optimizeWhileBusy({ busyMs: () => busyMs, setRunning: (isRunning) => changes.push(isRunning) }, clock);
  const work = async (seconds: number, share: number) => {
    for (let second = 0; second < seconds; second++) {
      busyMs += share * 1_000;
      await clock.advance(1_000);
    }
  };
  return { changes, work };
}

test('the optimizer stops after an idle minute, however long the process was busy', async (t) => {
  const { changes, work } = newProcess();
  await work(600, 1);
  await work(55, 0);
  t.deepEqual(changes, []);
  await work(10, 0);
  t.deepEqual(changes, [false]);
});

test('short bursts and a light load leave it off', async (t) => {
  const { changes, work } = newProcess();
  await work(70, 0);
  for (let minute = 0; minute < 10; minute++) {
    await work(1, 1);
    await work(59, 0.05);
  }
  t.deepEqual(changes, [false]);
});

for (const [share, seconds] of [
  [1, 2],
  [0.2, 16],
] as const)
  test(`a load of ${share} cores starts it within ${seconds} s`, async (t) => {
    const { changes, work } = newProcess();
    await work(70, 0);
    await work(seconds, share);
    t.deepEqual(changes, [false, true]);
  });
