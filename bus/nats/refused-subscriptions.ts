/**
 * Retries subscriptions that the server denied, with exponential backoff, because permissions can be corrected while
 * processes run.
 */
import type { BusClock, BusTimer } from '../ports.js';
import { natsLimits } from './limits.js';

export interface RefusedSubscription {
  readonly wire: string;
  /** Subscribes again. If the server denies it again, the subscription must add itself again. */
  begin(): void;
}

interface RefusedParts {
  readonly clock: BusClock;
  /** Resolves once the server has responded to everything that was sent before the call. */
  readonly roundTrip: () => Promise<void>;
  /** Called with the subjects that are now allowed. Earlier messages on them were missed. */
  readonly onAllowed: (wires: readonly string[]) => void;
}

export class RefusedSubscriptions {
  readonly #refused = new Set<RefusedSubscription>();
  #timer: BusTimer | undefined;
  #pauseMs: number = natsLimits.refusedFirstMs;

  constructor(private readonly parts: RefusedParts) {}

  add(subscription: RefusedSubscription): void {
    this.#refused.add(subscription);
    this.#timer ??= this.parts.clock.after(this.#pauseMs, () => this.tryAgain());
  }

  delete(subscription: RefusedSubscription): void {
    this.#refused.delete(subscription);
  }

  /** Retries immediately, for example after reconnecting. */
  tryAgain(): void {
    this.end();
    if (this.#refused.size === 0) return;
    const tried = [...this.#refused];
    this.#refused.clear();
    this.#pauseMs = Math.min(natsLimits.refusedMaxMs, this.#pauseMs * 2);
    for (const subscription of tried) subscription.begin();
    // If the connection is lost meanwhile, the client resubscribes to everything and the server decides again.
    this.parts.roundTrip().then(
      () => this.#answered(tried),
      () => {},
    );
  }

  /** Cancels the scheduled retry. */
  end(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #answered(tried: readonly RefusedSubscription[]): void {
    const allowed = tried.filter((subscription) => !this.#refused.has(subscription));
    if (allowed.length === 0) return;
    this.#pauseMs = natsLimits.refusedFirstMs;
    this.parts.onAllowed(allowed.map(({ wire }) => wire));
  }
}
