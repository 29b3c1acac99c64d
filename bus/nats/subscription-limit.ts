/**
 * Notices that the server's `max_subscriptions` is exceeded. The server does not say which subscription it has refused,
 * so only a new connection can try it again.
 */
import type { NatsConnection } from '@nats-io/nats-core';
import type { BusClock, BusTimer } from '../ports.js';

const RETRY_MS = 30_000;

export class SubscriptionLimit {
  #retry: BusTimer | undefined;

  constructor(nats: Pick<NatsConnection, 'status' | 'reconnect'>, clock: BusClock) {
    void this.#watch(nats, clock);
  }

  get isExceeded(): boolean {
    return this.#retry !== undefined;
  }

  async #watch(nats: Pick<NatsConnection, 'status' | 'reconnect'>, clock: BusClock): Promise<void> {
    const reconnect = (): void => void nats.reconnect().catch(() => {}); // It may be closing.
    for await (const status of nats.status()) {
      if (status.type === 'disconnect') this.#forget();
      else if (status.type === 'error' && /maximum subscriptions exceeded/i.test(status.error.message))
        this.#retry ??= clock.after(RETRY_MS, reconnect);
    }
    this.#forget();
  }

  #forget(): void {
    this.#retry?.cancel();
    this.#retry = undefined;
  }
}
