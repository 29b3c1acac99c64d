/** Limits warnings that others can trigger, by default to one per second, so that they cannot flood the log. */
import type { Clock } from './clock.js';
import type { Logger } from './logger.js';

const EVERY_MS = 1_000;

export class RateLimitedWarnings {
  #loggedMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly logger: Pick<Logger, 'warn'>,
    private readonly everyMs = EVERY_MS,
  ) {}

  warn(facts: Readonly<Record<string, unknown>>, message: string): void {
    const now = this.clock.monotonic();
    if (now - this.#loggedMs < this.everyMs) return;
    this.#loggedMs = now;
    this.logger.warn(facts, message);
  }
}
