/** A subscription that is retried whenever the server denies it, until it is cancelled. */
import type { Msg, NatsConnection, Subscription } from '@nats-io/nats-core';
import type { RefusedSubscription, RefusedSubscriptions } from './refused-subscriptions.js';

export interface WantedParts {
  readonly nats: NatsConnection;
  readonly refused: RefusedSubscriptions;
  readonly trouble: (message: string) => void;
}

export class WantedSubscription implements RefusedSubscription {
  #current: Subscription;
  #isReported = false;
  #isRefused = false;

  constructor(
    readonly wire: string,
    private readonly queue: string | undefined,
    private readonly onMessage: (message: Msg) => void,
    private readonly parts: WantedParts,
  ) {
    this.#current = this.#subscribe();
  }

  isRefused(): boolean {
    return this.#isRefused;
  }

  begin(): void {
    this.#isRefused = false;
    if (!this.parts.nats.isClosed()) this.#current = this.#subscribe();
  }

  end(): void {
    if (this.#isOver()) return;
    this.#current.unsubscribe();
  }

  /** Delivers the messages that are already in flight, then unsubscribes. */
  drain(): void {
    if (this.#isOver() || this.#current.isDraining()) return;
    this.#current.drain().catch(() => undefined);
  }

  #isOver(): boolean {
    this.parts.refused.delete(this);
    return this.parts.nats.isClosed() || this.#current.isClosed();
  }

  #subscribe(): Subscription {
    const callback = (error: Error | null, message: Msg) => (error ? this.#refuse(error) : this.onMessage(message));
    return this.parts.nats.subscribe(this.wire, this.queue ? { queue: this.queue, callback } : { callback });
  }

  #refuse(error: Error): void {
    if (!this.#isReported) this.parts.trouble(`NATS refused the subscription to ${this.wire}: ${error.message}`);
    this.#isReported = true;
    this.#isRefused = true;
    this.parts.refused.add(this);
  }
}
