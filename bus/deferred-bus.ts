/**
 * A placeholder for a bus that has not connected yet. Until then it behaves like a disconnected bus, which callers must
 * handle anyway. Handlers and subscriptions registered in the meantime take effect once the real bus is attached.
 */
import {
  type Ask,
  type AskHandler,
  type AskOptions,
  type Bus,
  type BusTraffic,
  type EventHandler,
  type GatherReply,
  NoResponderError,
  type Subscription,
} from './bus.js';
import type { BusStream } from './stream.js';

export class DeferredBus implements Bus {
  #bus: Bus | undefined;
  readonly #waiting = new Set<(bus: Bus) => void>();

  /** Attaches the real bus. Call it only once. */
  attach(bus: Bus): void {
    this.#bus = bus;
    for (const join of this.#waiting) join(bus);
    this.#waiting.clear();
  }

  ask(subject: string, ask: Ask, options?: AskOptions): Promise<unknown> {
    return this.#bus?.ask(subject, ask, options) ?? rejectDisconnected();
  }

  serve(subject: string, handler: AskHandler): Subscription {
    return this.#subscribeWhenAttached((bus) => bus.serve(subject, handler));
  }

  serveQueue(subject: string, handler: AskHandler): Subscription {
    return this.#subscribeWhenAttached((bus) => bus.serveQueue(subject, handler));
  }

  gather(subject: string, ask: Ask, expect: number): Promise<readonly GatherReply[]> {
    return this.#bus?.gather(subject, ask, expect) ?? Promise.resolve([]);
  }

  serveGather(subject: string, handler: AskHandler): Subscription {
    return this.#subscribeWhenAttached((bus) => bus.serveGather(subject, handler));
  }

  publish(subject: string, message: unknown, smaller?: () => unknown): void {
    this.#bus?.publish(subject, message, smaller);
  }

  subscribe(subject: string, handler: EventHandler): Subscription {
    return this.#subscribeWhenAttached((bus) => bus.subscribe(subject, handler));
  }

  openStream(subject: string, open: unknown): Promise<BusStream> {
    return this.#bus?.openStream(subject, open) ?? rejectDisconnected();
  }

  serveStreams(subject: string, handler: (open: unknown, stream: BusStream) => void): Subscription {
    return this.#subscribeWhenAttached((bus) => bus.serveStreams(subject, handler));
  }

  isConnected(): boolean {
    return this.#bus?.isConnected() ?? false;
  }

  onConnection(listener: (isConnected: boolean) => void): Subscription {
    const wasDeferred = this.#bus === undefined;
    return this.#subscribeWhenAttached((bus) => {
      const subscription = bus.onConnection(listener);
      if (wasDeferred && bus.isConnected()) listener(true);
      return subscription;
    });
  }

  onGap(listener: () => void): Subscription {
    return this.#subscribeWhenAttached((bus) => bus.onGap(listener));
  }

  traffic(): BusTraffic | undefined {
    return this.#bus?.traffic?.();
  }

  roundTrip(budgetMs: number): Promise<void> {
    return this.#bus?.roundTrip(budgetMs) ?? rejectDisconnected();
  }

  #subscribeWhenAttached(subscribe: (bus: Bus) => Subscription): Subscription {
    if (this.#bus) return subscribe(this.#bus);
    let subscription: Subscription | undefined;
    const join = (bus: Bus) => {
      subscription = subscribe(bus);
    };
    this.#waiting.add(join);
    return {
      unsubscribe: () => {
        this.#waiting.delete(join);
        subscription?.unsubscribe();
      },
      isRefused: () => subscription?.isRefused?.() ?? false,
    };
  }
}

const rejectDisconnected = () => Promise.reject(new NoResponderError('not connected to the bus yet'));
