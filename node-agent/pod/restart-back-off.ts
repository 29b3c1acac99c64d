/**
 * Backoff for repeated failures, like the kubelet's flowcontrol.Backoff: 10 s doubling to 5 min, reset after 10 min
 * without a failure.
 */
import { backOffMs } from '../../schemas/back-off.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { Container } from '../../schemas/meta/object.js';
import { SparseMap } from '../../schemas/meta/sparse.js';
import { agentLimits } from '../agent-limits.js';

interface Delays {
  readonly firstMs: number;
  readonly maxMs: number;
}

/** For the containers of stacks. The first restart, which Docker delays by 100 ms, is immediate. */
export const DOCKER_DELAYS: Delays = { firstMs: 200, maxMs: 60_000 };

interface Entry {
  readonly retries: number;
  readonly delayMs: number;
  readonly updatedMs: number;
}

/**
 * Keyed by container or image; all times are monotonic milliseconds. One per pod, so it is bounded by the pod's spec.
 */
export class RestartBackOff {
  readonly #entries = new SparseMap<string, Entry>();

  constructor(
    readonly firstMs: number = agentLimits.backOffMs,
    readonly maxMs: number = agentLimits.backOffMaxMs,
  ) {}

  /**
   * Returns when something that failed at `failedMs` may be retried and the delay to show to users, or undefined if it
   * may be retried now.
   */
  waitAfter(key: string, failedMs: number, nowMs: number): { untilMs: number; delayMs: number } | undefined {
    const entry = this.#entries.get(key);
    if (!entry || this.#expired(entry, failedMs)) return undefined;
    const untilMs = failedMs + entry.delayMs;
    return untilMs > nowMs ? { untilMs, delayMs: entry.delayMs } : undefined;
  }

  /** Like `waitAfter`, measured from the last call of `next`. Used for image pulls, which call it when they fail. */
  waitSinceUpdate(key: string, nowMs: number): { untilMs: number; delayMs: number } | undefined {
    const entry = this.#entries.get(key);
    return entry && this.waitAfter(key, entry.updatedMs, nowMs);
  }

  /** Records one more attempt. */
  next(key: string, failedMs: number, nowMs: number, { firstMs, maxMs }: Delays = this): void {
    const entry = this.#entries.get(key);
    const fresh = !entry || this.#expired(entry, failedMs);
    const retries = fresh ? 0 : entry.retries + 1;
    this.#entries.set(key, { retries, delayMs: backOffMs(retries, firstMs, maxMs), updatedMs: nowMs });
  }

  delayMs(key: string): number | undefined {
    return this.#entries.get(key)?.delayMs;
  }

  reset(key: string): void {
    this.#entries.delete(key);
  }

  #expired(entry: Entry, eventMs: number): boolean {
    return eventMs - entry.updatedMs > 2 * this.maxMs;
  }
}

/** Whether the image or resources have changed, in which case the earlier backoff no longer applies. */
export const isCorrected = (before: Container, after: Container): boolean =>
  before.image !== after.image || !deepEqual(before.resources ?? {}, after.resources ?? {});
