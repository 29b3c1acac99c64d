import test from 'ava';
import { despiteExit } from '../../../../node-agent/cri/despite-exit.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const CLOSED = 'failed to forcibly stop container "01b4": failed to kill container "01b4": ttrpc: closed';

async function run(message: string, failures: number) {
  const clock = new ManualClock();
  let attempts = 0;
  const outcome = despiteExit(clock, async () => {
    if (++attempts <= failures) throw new Error(message);
    return 'removed';
  }).catch((error: Error) => error.message);
  for (let step = 0; step < 100; step++) await clock.advance(200);
  return { outcome: await outcome, attempts };
}

test('a removal that meets the exit of its container is repeated', async (t) => {
  t.deepEqual(await run(CLOSED, 2), { outcome: 'removed', attempts: 3 });
});

test('a shim that stays unreachable is reported', async (t) => {
  t.deepEqual(await run(CLOSED, Infinity), { outcome: CLOSED, attempts: 25 });
});

test('any other error is reported at once', async (t) => {
  t.deepEqual(await run('permission denied', 1), { outcome: 'permission denied', attempts: 1 });
});
