import test from 'ava';
import { GapWait } from '../../../../runtime/views/gap-wait.js';

test('a late revision extends the wait for a while and up to a limit, and a lost one does not', (t) => {
  let nowMs = 0;
  const wait = new GapWait({ monotonic: () => nowMs });
  const waitAfter = (missed: number, arrived: number, delayMs: number) => {
    wait.giveUp(missed);
    nowMs += delayMs;
    wait.noteArrival(arrived);
    return wait.ms;
  };
  t.deepEqual(
    [waitAfter(1, 2, 50), waitAfter(3, 3, 50), waitAfter(4, 4, 5_000), waitAfter(5, 6, 10_000)],
    [150, 400, 1_000, 150],
  );
});
