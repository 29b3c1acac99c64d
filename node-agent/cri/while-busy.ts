/** Waits for a CRI runtime to finish or undo the request of an agent that was killed. */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import { CALL_MS } from './cri-client.js';

const RETRY_MS = 200;
/** The wording of containerd and CRI-O for an object that is being created, started, stopped or removed. */
const BUSY = /is reserved|failed to reserve|is (already )?in (starting|removing) state|is still running, to stop first/;

/**
 * Repeats `attempt` while its object is busy. An object is not listed while it is being created, so an attempt to create
 * one must look for it first.
 */
export async function whileBusy<T>(clock: Clock, attempt: () => Promise<T>): Promise<T> {
  for (const endMs = clock.monotonic() + CALL_MS; ; await sleep(clock, RETRY_MS)) {
    try {
      return await attempt();
    } catch (error) {
      if (!BUSY.test((error as Error).message) || clock.monotonic() > endMs) throw error;
    }
  }
}
