/**
 * Retries subscriptions that the server denied, with exponential backoff, because permissions can be corrected while
 * processes run.
 */
import { BackOff } from '../../schemas/back-off.js';
import type { BusClock, BusTimer } from '../ports.js';
import { natsLimits } from './limits.js';

export interface DeniedSubscription {
  readonly wire: string;
  /** Subscribes again. If the server denies it again, the subscription must add itself again. */
  resubscribe(): void;
}

interface DeniedSubscriptionsDependencies {
  readonly clock: BusClock;
  /** Resolves once the server has responded to everything that was sent before the call. */
  readonly roundTrip: () => Promise<void>;
  /** Called with the subjects that are now allowed. Earlier messages on them were missed. */
  readonly onAllowed: (wires: readonly string[]) => void;
}

export class DeniedSubscriptions {
  readonly #denied = new Set<DeniedSubscription>();
  #timer: BusTimer | undefined;
  readonly #backOff = new BackOff(natsLimits.refusedFirstMs, natsLimits.refusedMaxMs);

  constructor(private readonly dependencies: DeniedSubscriptionsDependencies) {}

  add(subscription: DeniedSubscription): void {
    this.#denied.add(subscription);
    this.#timer ??= this.dependencies.clock.after(this.#backOff.delayMs, () => this.retry());
  }

  delete(subscription: DeniedSubscription): void {
    this.#denied.delete(subscription);
  }

  /** Retries immediately, for example after reconnecting. */
  retry(): void {
    this.cancelRetry();
    if (this.#denied.size === 0) return;
    const tried = [...this.#denied];
    this.#denied.clear();
    this.#backOff.next();
    for (const subscription of tried) subscription.resubscribe();
    // If the connection is lost meanwhile, the client resubscribes to everything and the server decides again.
    this.dependencies.roundTrip().then(
      () => this.#reportAllowed(tried),
      () => {},
    );
  }

  /** Cancels the scheduled retry. */
  cancelRetry(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #reportAllowed(tried: readonly DeniedSubscription[]): void {
    const allowed = tried.filter((subscription) => !this.#denied.has(subscription));
    if (allowed.length === 0) return;
    this.#backOff.reset();
    this.dependencies.onAllowed(allowed.map(({ wire }) => wire));
  }
}
