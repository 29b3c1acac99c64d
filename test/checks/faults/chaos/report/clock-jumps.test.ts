import { setTimeout as pause } from 'node:timers/promises';
import test from 'ava';
import { noteClockJumps } from './clock-jumps.js';
import { Diary } from './diary.js';

test('a clock jump is recorded as a fault for the time it skipped, and clock drift is not', async (t) => {
  const lines: string[] = [];
  const diary = new Diary((line) => lines.push(line));
  let leadMs = 0;
  t.teardown(noteClockJumps(diary, () => leadMs));
  for (let i = 0; i < 3; i++) {
    await pause(300);
    leadMs += 100;
  }
  t.deepEqual(diary.deeds, []);
  leadMs += 14_700;
  while (diary.deeds.length === 0) await pause(10);
  t.true(diary.isExcused(Date.now() - 10_000, 0));
  t.false(diary.isExcused(Date.now() - 20_000, 0));
  t.regex(lines.join(), /the machine's clock jumps by 14\.[78] s/);
});
