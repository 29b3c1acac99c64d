import test from 'ava';
import { requireSafeLoss } from '../../../../fleet/maintenance/loss-guard.js';
import type { Clock } from '../../../../runtime/process/clock.js';
import { type Loss, SAFE, unknownLoss } from '../../../../schemas/fleet/fleet-health.js';

const UNSAFE: Loss = { verdict: 'unsafe', reasons: ['m3 is not responding'], fix: 'start m3' };

/** The last verdict repeats. Resolves with the printed lines. */
async function guard(verdicts: Loss[], allowUnsafe = false): Promise<string[]> {
  let nowMs = 0;
  const clock: Clock = {
    now: () => nowMs,
    monotonic: () => nowMs,
    after(ms, fn) {
      nowMs += ms;
      queueMicrotask(fn);
      return { cancel() {} };
    },
  };
  const lines: string[] = [];
  const judge = async () => (verdicts.length > 1 ? verdicts.shift() : verdicts[0]);
  await requireSafeLoss('m1', { judge, allowUnsafe, clock, print: (line) => void lines.push(line) });
  return lines;
}

test('an unsafe or unknown loss is refused with its reason and its fix', async (t) => {
  await t.throwsAsync(guard([UNSAFE]), {
    message: /^cannot take m1 out of service: m3 is not responding\. Fix: start m3/,
  });
  await t.throwsAsync(guard([unknownLoss('the record is stale')]), { message: /the record is stale/ });
});

test('a command waits for a node that is about to become whole', async (t) => {
  t.deepEqual(await guard([UNSAFE, UNSAFE, SAFE]), ['Waiting up to 15 s, because m3 is not responding.']);
});

test('--allow-unsafe turns the refusal into a warning', async (t) => {
  t.deepEqual(await guard([UNSAFE], true), ['Warning: Losing m1 is unsafe: m3 is not responding.']);
});
