/** Repeats a join while the cluster is busy with another, so that machines can be provisioned in parallel. */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import { BackOff } from '../../schemas/back-off.js';
import { JoinPostponedError } from '../join/join-client.js';

/** How long a control-plane node may take from its admission until it serves, on a slow machine. */
export const STARTUP_MAX_MS = 180_000;
const RETRY_FIRST_MS = 1_000;
const RETRY_MAX_MS = 4_000;

/** Rejects with the last error after `STARTUP_MAX_MS`, and at once with any but a `JoinPostponedError`. */
export async function retryJoin(
  attempt: () => Promise<void>,
  clock: Clock,
  print: (line: string) => void,
): Promise<void> {
  const backOff = new BackOff(RETRY_FIRST_MS, RETRY_MAX_MS);
  let endMs: number | undefined;
  for (let printed = ''; ; await sleep(clock, backOff.next())) {
    try {
      return await attempt();
    } catch (error) {
      endMs ??= clock.monotonic() + STARTUP_MAX_MS; // The first attempt may have installed packages.
      if (!(error instanceof JoinPostponedError) || clock.monotonic() >= endMs) throw error;
      if (error.message !== printed) print(`Retrying for up to ${STARTUP_MAX_MS / 60_000} min: ${error.message}`);
      printed = error.message;
    }
  }
}
