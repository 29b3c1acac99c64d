import test from 'ava';
import { optimizeWhileBusy } from '../../../../runtime/process/optimizer-switch.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

function newProcess() {
  const clock = new ManualClock();
  const changes: boolean[] = [];
  const time = { eventLoopMs: 0, cpuMs: 0 };
  const check = optimizeWhileBusy({ readWorkTime: () => time, setRunning: (isOn) => changes.push(isOn) }, clock);
  const work = async (seconds: number, share: number, kind: keyof typeof time = 'eventLoopMs') => {
    for (let second = 0; second < seconds; second++) {
      time[kind] += share * 1_000;
      await clock.advance(1_000);
    }
  };
  return { changes, work, time, check };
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

test('a recurring burst starts it once, and a lasting load still does', async (t) => {
  const { changes, work } = newProcess();
  await work(70, 0);
  for (const seconds of [2, 3, 2, 3, 2]) {
    await work(seconds, 1);
    await work(60, 0);
  }
  t.deepEqual(changes.splice(0), [false, true, false]);
  await work(7, 1);
  await work(70, 0);
  await work(2, 1);
  t.deepEqual(changes, [true, false, true]);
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

test('the work of another thread starts it', async (t) => {
  const { changes, work } = newProcess();
  await work(70, 0);
  await work(2, 1, 'cpuMs');
  t.deepEqual(changes, [false, true]);
});

test('a check starts it during work that blocks the timers', async (t) => {
  const { changes, work, time, check } = newProcess();
  await work(70, 0);
  time.cpuMs += 2_000;
  check();
  t.deepEqual(changes, [false, true]);
});
