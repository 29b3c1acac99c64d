import test from 'ava';
import { ReplyTimes } from '../../../../node-agent/node/reply-times.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('budgets grow with slow replies up to a limit, and return to normal after a period of quick ones', (t) => {
  const clock = new ManualClock();
  const times = new ReplyTimes(clock);
  const budgetAfter = (replyMs: number) => {
    const onReply = times.start();
    clock.jump(replyMs);
    onReply();
    return times.extend(5_000);
  };
  t.deepEqual([10, 3_000, 10, 11_000].map(budgetAfter), [5_000, 12_000, 12_000, 30_000]);
  clock.jump(60_000);
  t.is(budgetAfter(10), 5_000);
});
