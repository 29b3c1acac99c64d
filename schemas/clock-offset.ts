/** How far the clocks of the control plane may differ. */

/** Far above the error of the measurement, and below what makes tokens, leases and timestamps misbehave visibly. */
export const CLOCK_OFFSET_MAX_MS = 10_000;

/** A host whose clock differs from a gateway's by more than the limit. */
export interface HostClockOffset {
  readonly host: string;
  /** Positive if the host is ahead. */
  readonly offsetMs: number;
  /** How long the gateway has observed it. */
  readonly forMs: number;
}

/** For example `90 s ahead of`. */
export const describeClockOffset = (offsetMs: number): string =>
  `${Math.round(Math.abs(offsetMs) / 1000)} s ${offsetMs > 0 ? 'ahead of' : 'behind'}`;
