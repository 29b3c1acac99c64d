/** Repeats a join while the cluster is busy with another, so that machines can be provisioned in parallel. */
import { type Wait, waitFor } from '../../client/wait-for.js';
import type { Clock } from '../../runtime/process/clock.js';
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
  let printed = '';
  const wait: Wait = {
    deadlineMs: Infinity, // The first attempt may install packages, so only the time since it failed counts.
    intervalMs: () => backOff.next(),
    tolerates: (error) => error instanceof JoinPostponedError,
    toleranceMs: STARTUP_MAX_MS,
    clock,
    quietMs: 0,
    onProgress(reason) {
      if (reason !== printed) print(`Retrying for up to ${STARTUP_MAX_MS / 60_000} min: ${reason}`);
      printed = reason;
    },
  };
  await waitFor(wait, attempt);
}
