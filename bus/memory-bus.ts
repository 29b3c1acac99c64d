/** The in-process bus. It passes values by reference and never loses a message. */
import {
  type Ask,
  type AskHandler,
  type AskOptions,
  AskTimeoutError,
  type Bus,
  type EventHandler,
  type GatherReply,
  NoResponderError,
  type Subscription,
} from './bus.js';
import { LocalEvents } from './local-events.js';
import { gatherFrom } from './local-gather.js';
import { createStreamPair } from './memory-stream.js';
import type { BusClock } from './ports.js';
import type { BusStream } from './stream.js';

type StreamHandler = (open: unknown, stream: BusStream) => void;

export class MemoryBus implements Bus {
  readonly #servers = new Map<string, AskHandler>();
  readonly #gatherers = new Map<string, Set<AskHandler>>();
  readonly #streamServers = new Map<string, StreamHandler>();
  readonly #events = new LocalEvents();

  /** Without a clock, requests never time out, and handlers are trusted to finish within their budget. */
  constructor(private readonly clock?: BusClock) {}

  ask(subject: string, ask: Ask, options?: AskOptions): Promise<unknown> {
    const handler = this.#servers.get(subject);
    if (!handler) return Promise.reject(new NoResponderError(`no responder for ${subject}`));
    const answer = handler(ask);
    return this.clock ? this.#withTimeout(this.clock, answer, ask, options?.waitMs) : answer;
  }

  getHandler(subject: string): AskHandler | undefined {
    return this.#servers.get(subject);
  }

  serves(subject: string): boolean {
    return this.#servers.has(subject);
  }

  serve(subject: string, handler: AskHandler): Subscription {
    return register(this.#servers, subject, handler);
  }

  serveQueue(subject: string, handler: AskHandler): Subscription {
    return this.serve(subject, handler);
  }

  gather(subject: string, ask: Ask, expect: number): Promise<readonly GatherReply[]> {
    return gatherFrom(this.#gatherers.get(subject) ?? [], ask, expect, this.clock);
  }

  serveGather(subject: string, handler: AskHandler): Subscription {
    const handlers = this.#gatherers.get(subject) ?? new Set();
    this.#gatherers.set(subject, handlers.add(handler));
    return { unsubscribe: () => void handlers.delete(handler) };
  }

  gatherers(subject: string): readonly AskHandler[] {
    return [...(this.#gatherers.get(subject) ?? [])];
  }

  publish(subject: string, message: unknown): void {
    this.#events.publish(subject, message);
  }

  subscribe(subject: string, handler: EventHandler): Subscription {
    return this.#events.subscribe(subject, handler);
  }

  openStream(subject: string, open: unknown): Promise<BusStream> {
    const handler = this.#streamServers.get(subject);
    if (!handler) return Promise.reject(new NoResponderError(`no responder for ${subject}`));
    const [near, far] = createStreamPair();
    handler(open, far);
    return Promise.resolve(near);
  }

  servesStreams(subject: string): boolean {
    return this.#streamServers.has(subject);
  }

  serveStreams(subject: string, handler: StreamHandler): Subscription {
    return register(this.#streamServers, subject, handler);
  }

  isConnected(): boolean {
    return true;
  }

  onConnection(): Subscription {
    return { unsubscribe() {} };
  }

  onGap(): Subscription {
    return { unsubscribe() {} };
  }

  roundTrip(): Promise<void> {
    return Promise.resolve();
  }

  #withTimeout(clock: BusClock, answer: Promise<unknown>, ask: Ask, waitMs = ask.budgetMs): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const onTimeout = () => reject(new AskTimeoutError(`${ask.method} request to ${ask.address} timed out`));
      const timer = clock.after(Math.min(waitMs, ask.budgetMs), onTimeout);
      answer.then(resolve, reject).finally(() => timer.cancel());
    });
  }
}

function register<T>(registry: Map<string, T>, subject: string, served: T): Subscription {
  registry.set(subject, served);
  return {
    unsubscribe: () => {
      if (registry.get(subject) === served) registry.delete(subject);
    },
  };
}
