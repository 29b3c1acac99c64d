/** Stops or removes a container or sandbox that may be exiting by itself. */
import { type Clock, sleep } from '../../runtime/process/clock.js';

const RETRY_MS = 200;
/** containerd records an exit within moments. A shim that stays unreachable is reported instead. */
const ATTEMPTS_MAX = 25;

/** Repeats `attempt` while containerd has closed its connection to the shim, but has not yet recorded the exit. */
export async function despiteExit<T>(clock: Clock, attempt: () => Promise<T>): Promise<T> {
  for (let attempts = 1; ; attempts++) {
    try {
      return await attempt();
    } catch (error) {
      if (!(error as Error).message.includes('ttrpc: closed') || attempts === ATTEMPTS_MAX) throw error;
    }
    await sleep(clock, RETRY_MS);
  }
}
