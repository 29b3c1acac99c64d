/** What all probes share. A probe takes an address, so that it can test this node or one that serves no record. */
import type { Clock } from '../../runtime/process/clock.js';
import type { Fleet } from '../../schemas/fleet/machines.js';
import type { PartHealth } from '../../schemas/fleet/member-health.js';
import type { FleetDirectory } from '../state/fleet-directory.js';

/** Long enough for a TLS handshake on an overloaded machine. */
export const PROBE_DEADLINE_MS = 3_000;

export interface ProbeTarget {
  /** The configuration of the node under test. */
  readonly fleet: Fleet;
  readonly address: string;
  /** The credentials of the node that runs the probe. */
  readonly directory: FleetDirectory;
  readonly clock: Clock;
  /** How long each part has to respond. */
  readonly deadlineMs: number;
}

export const WORKING: PartHealth = { isWorking: true, isAnswering: true };

export const failing = (reason: string): PartHealth => ({ isWorking: false, isAnswering: true, reason });

export const catchingUp = (reason: string): PartHealth => ({ ...failing(reason), isCatchingUp: true });

export const unchecked = (needed: string): PartHealth => ({
  isWorking: false,
  reason: `cannot be checked without ${needed}`,
});

export function silent(error: unknown): PartHealth {
  const { code, message, cause } = error as NodeJS.ErrnoException;
  const detail = code ?? (cause as NodeJS.ErrnoException | undefined)?.code ?? message;
  return { isWorking: false, isAnswering: false, reason: `does not respond (${detail})` };
}

/** Rejects at the deadline. The signal aborts when the result is settled, so `work` can close its connections by it. */
export async function withDeadline<T>(
  clock: Clock,
  work: (signal: AbortSignal) => Promise<T>,
  deadlineMs: number = PROBE_DEADLINE_MS,
): Promise<T> {
  const end = new AbortController();
  const { promise: expiry, reject } = Promise.withResolvers<never>();
  const timer = clock.after(deadlineMs, () => reject(new Error(`timed out after ${deadlineMs / 1000} s`)));
  try {
    return await Promise.race([work(end.signal), expiry]);
  } finally {
    timer.cancel();
    end.abort();
  }
}

/** Calls `close` when the signal aborts, or at once if it has. */
export function closeOnAbort(signal: AbortSignal, close: () => void): void {
  if (signal.aborted) close();
  else signal.addEventListener('abort', close, { once: true });
}
