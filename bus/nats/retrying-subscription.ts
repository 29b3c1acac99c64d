/** A subscription that is retried whenever the server denies it, until it is cancelled. */
import type { Msg, NatsConnection, Subscription } from '@nats-io/nats-core';
import type { DeniedSubscription, DeniedSubscriptions } from './denied-subscriptions.js';

export interface RetryingSubscriptionDependencies {
  readonly nats: NatsConnection;
  readonly denied: DeniedSubscriptions;
  readonly onProblem: (message: string) => void;
}

export class RetryingSubscription implements DeniedSubscription {
  #current: Subscription;
  #isReported = false;
  #isDenied = false;

  constructor(
    readonly wire: string,
    private readonly queue: string | undefined,
    private readonly onMessage: (message: Msg) => void,
    private readonly dependencies: RetryingSubscriptionDependencies,
  ) {
    this.#current = this.#subscribe();
  }

  isRefused(): boolean {
    return this.#isDenied;
  }

  resubscribe(): void {
    this.#isDenied = false;
    if (!this.dependencies.nats.isClosed()) this.#current = this.#subscribe();
  }

  unsubscribe(): void {
    if (this.#stopRetrying()) return;
    this.#current.unsubscribe();
  }

  /** Delivers the messages that are already in flight, then unsubscribes. */
  drain(): void {
    if (this.#stopRetrying() || this.#current.isDraining()) return;
    this.#current.drain().catch(() => undefined);
  }

  /** Cancels any retry. Returns true if the subscription is already closed. */
  #stopRetrying(): boolean {
    this.dependencies.denied.delete(this);
    return this.dependencies.nats.isClosed() || this.#current.isClosed();
  }

  #subscribe(): Subscription {
    const callback = (error: Error | null, message: Msg) =>
      error ? this.#handleDenied(error) : this.onMessage(message);
    return this.dependencies.nats.subscribe(this.wire, this.queue ? { queue: this.queue, callback } : { callback });
  }

  #handleDenied(error: Error): void {
    if (!this.#isReported)
      this.dependencies.onProblem(`NATS refused the subscription to ${this.wire}: ${error.message}`);
    this.#isReported = true;
    this.#isDenied = true;
    this.dependencies.denied.add(this);
  }
}
