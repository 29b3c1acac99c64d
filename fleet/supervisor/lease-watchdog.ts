/**
 * Under the Stop policy, only the agent stops the node's pods. If it does not react when their lease expires, it is
 * killed, and its successor stops them before the control plane replaces them. The monitor applies the same rule.
 */
import { type Clock, sleep } from '../../runtime/process/clock.js';

/** Together with a restart of the agent, these must fit into the margin of `stoppedAfterMs`. */
const CHECK_INTERVAL_MS = 5_000;
export const LEASE_TOLERANCE_MS = 5_000;

export interface LeaseWatchdogDependencies {
  /** Returns how long ago the lease expired, unless there is none or the agent has recorded the expiry. */
  readonly readOverdueMs: () => Promise<number | undefined>;
  /** Resolves when the agent may have saved a lease, or on abort. Most nodes never have one. Never rejects. */
  readonly waitForLease: (signal: AbortSignal) => Promise<void>;
  readonly killAgent: () => void;
  readonly clock: Clock;
}

/** Kills the agent once per expiry, so that a successor that starts slowly is left alone. Resolves on abort. */
export async function watchPodLease(deps: LeaseWatchdogDependencies, signal: AbortSignal): Promise<void> {
  let wasOverdue = false;
  while (!signal.aborted) {
    await deps.waitForLease(signal);
    if (signal.aborted) return;
    const isOverdue = ((await deps.readOverdueMs()) ?? 0) > LEASE_TOLERANCE_MS;
    if (isOverdue && !wasOverdue) deps.killAgent();
    wasOverdue = isOverdue;
    await sleep(deps.clock, CHECK_INTERVAL_MS, signal).catch(() => {});
  }
}
