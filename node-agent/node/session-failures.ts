/** Warns when an agent's session keeps failing, whether it cannot be resumed or ends again each time. */
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import { RateLimitedWarnings } from '../../runtime/process/rate-limited-warnings.js';

/** Fewer are normal while a shard moves to another host. */
const FAILURES_MIN = 7;
/** Longer than the longest backoff and budget together. After this long without a failure, the count restarts. */
const QUIET_MS = 120_000;
/** A node in a site may be offline for days. */
const WARN_EVERY_MS = 300_000;

export class SessionFailures {
  readonly #warnings: RateLimitedWarnings;
  #count = 0;
  #lastMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly deps: { readonly nodeName: string; readonly clock: Clock; readonly logger: Logger }) {
    this.#warnings = new RateLimitedWarnings(deps.clock, deps.logger, WARN_EVERY_MS);
  }

  record(error: Error): void {
    const nowMs = this.deps.clock.monotonic();
    this.#count = nowMs - this.#lastMs > QUIET_MS ? 1 : this.#count + 1;
    this.#lastMs = nowMs;
    if (this.#count < FAILURES_MIN) return;
    this.#warnings.warn(
      { node: this.deps.nodeName, failures: this.#count, error: error.message },
      'requests to the control plane keep failing; will retry',
    );
  }
}
