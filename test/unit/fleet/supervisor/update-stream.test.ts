import type { IncomingMessage } from 'node:http';
import test, { type ExecutionContext } from 'ava';
import type { FleetDirectory } from '../../../../fleet/state/fleet-directory.js';
import { followUpdates } from '../../../../fleet/supervisor/update-stream.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import type { Random } from '../../../../runtime/process/random.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const fleet = { machine: 'w1', controlMachines: [{ name: 'm1', address: '192.0.2.1' }], ports: { join: 5 } };

/** Each attempt is refused, or opens a stream that ends at once. Returns the seconds between the attempts. */
async function pausesBetween(t: ExecutionContext, outcomes: readonly ('refused' | 'opened')[]): Promise<number[]> {
  const [clock, stop] = [new ManualClock(), new AbortController()];
  t.teardown(() => stop.abort());
  const attemptsMs: number[] = [];
  async function request(): Promise<IncomingMessage> {
    if (outcomes[attemptsMs.push(clock.monotonic()) - 1] !== 'opened') throw new Error('ECONNREFUSED');
    return { statusCode: 200, setEncoding: () => [] } as unknown as IncomingMessage;
  }
  const directory = { read: () => fleet, secret: () => '', readProxy: () => undefined } as unknown as FleetDirectory;
  const random = { next: () => 1 } as Random;
  const listeners = { onFleetChange() {}, onSettings() {} };
  void followUpdates({ directory, clock, random, logger: silentLogger, request, ...listeners }, stop.signal);
  await clock.advance(600_000);
  return outcomes.map((_, index) => (attemptsMs[index + 1]! - attemptsMs[index]!) / 1_000);
}

test('an outage that is over does not delay the next stream', async (t) => {
  const pauses = await pausesBetween(t, ['refused', 'refused', 'refused', 'refused', 'opened', 'refused', 'refused']);
  t.deepEqual(pauses, [1, 2, 4, 8, 1, 1, 2]);
});

test('streams that break at once are opened less and less often', async (t) => {
  t.deepEqual(await pausesBetween(t, ['opened', 'opened', 'refused', 'opened', 'opened']), [1, 2, 1, 4, 8]);
});
