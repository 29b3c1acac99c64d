import test from 'ava';
import { StorageFormat } from '../../../../runtime/snapshots/storage-format.js';
import { release } from '../../../../schemas/release.js';
import { ManualClock } from '../../../harness/manual-clock.js';

test('a process follows the format through a store outage, and stops polling at the newest one', async (t) => {
  const clock = new ManualClock();
  const answers = [release.format - 1, new Error('unavailable'), release.format, release.format];
  const format = await StorageFormat.follow(async () => {
    const answer = answers.shift()!;
    if (answer instanceof Error) throw answer;
    return answer;
  }, clock);
  let changes = 0;
  format.onChange(() => changes++);
  const seen: boolean[] = [];
  for (let i = 0; i < 4; i++) {
    await clock.advance(1_000);
    await new Promise(setImmediate);
    seen.push(format.atLeast(release.format));
  }
  t.deepEqual(seen, [false, true, true, true]);
  t.is(changes, 1);
  t.is(answers.length, 1);
});
