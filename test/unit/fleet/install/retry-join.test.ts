import test from 'ava';
import { retryJoin, STARTUP_MAX_MS } from '../../../../fleet/install/retry-join.js';
import { toRefusal } from '../../../../fleet/join/join-client.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

/** The cluster refuses with `code` until `untilMs`. Returns the printed lines. */
async function join(code: number, untilMs: number): Promise<readonly string[]> {
  const clock = new ManualClock();
  const lines: string[] = [];
  const attempt = async (): Promise<void> => {
    if (clock.monotonic() < untilMs) throw toRefusal(code, 'busy');
  };
  await Promise.all([retryJoin(attempt, clock, (line) => void lines.push(line)), clock.advance(2 * STARTUP_MAX_MS)]);
  return lines;
}

test('a join waits for a busy cluster for a limited time, and does not repeat a rejected request', async (t) => {
  t.deepEqual(await join(503, 60_000), ['Retrying for up to 3 min: busy']);
  await t.throwsAsync(join(503, Infinity), { message: 'busy' });
  for (const code of [403, 409]) await t.throwsAsync(join(code, 1), { message: /^busy/ });
});
