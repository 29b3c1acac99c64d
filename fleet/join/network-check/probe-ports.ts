/** Tests whether this machine can open TCP connections. */
import { dialTcp } from '../../../bus/dial/dial-tcp.js';
import { Pending, waitFor } from '../../../client/wait-for.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { type Destination, describeUnreachable } from './needed-ports.js';

/** Long enough for lost packets, for a server that is restarting, and for a virtual IP that is moving. */
export const PROBE_MAX_MS = 10_000;
const RETRY_MS = 250;

export interface ProbeResult {
  /** One line for each destination that was not reached. */
  readonly problems: readonly string[];
  /** The fastest handshake, which is about one round trip. Infinite if there was none. */
  readonly roundTripMs: number;
}

interface ProbeOptions {
  /** The names of the two machines, for messages. */
  readonly from: string;
  readonly to: string;
  readonly clock: Clock;
  readonly timeoutMs?: number;
  /** Ends the attempts early. */
  readonly signal?: AbortSignal;
}

export async function probePorts(destinations: readonly Destination[], options: ProbeOptions): Promise<ProbeResult> {
  const results = await Promise.all(destinations.map((destination) => probe(destination, options)));
  return {
    problems: results.filter((result) => typeof result === 'string'),
    roundTripMs: Math.min(...results.filter((result) => typeof result === 'number')),
  };
}

/** Returns the duration of the handshake, or the problem. */
async function probe(
  destination: Destination,
  { from, to, clock, signal, timeoutMs = PROBE_MAX_MS }: ProbeOptions,
): Promise<number | string> {
  const { address: hostname, port, mayRefuse } = destination;
  const endMs = clock.monotonic() + timeoutMs;
  // Each attempt may take the time that is left, so none starts at the deadline.
  return waitFor<number | string>({ deadlineMs: Infinity, intervalMs: RETRY_MS, clock }, async () => {
    const startMs = clock.monotonic();
    try {
      (await dialTcp({ hostname, port }, { signal, tcpTimeoutMs: Math.max(endMs - startMs, RETRY_MS) })).destroy();
      return clock.monotonic() - startMs;
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (mayRefuse && code === 'ECONNREFUSED') return clock.monotonic() - startMs;
      if (signal?.aborted || clock.monotonic() + RETRY_MS >= endMs)
        return describeUnreachable(from, to, destination, code ?? message);
      return new Pending();
    }
  });
}
