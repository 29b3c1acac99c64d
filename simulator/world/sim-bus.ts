/**
 * The bus between simulated processes. Asks arrive after a delay. Events can be lost or delayed, but stay in order per
 * sender and receiver. Within one process it is the memory bus.
 */
import {
  type Ask,
  type AskHandler,
  type AskOptions,
  AskTimeoutError,
  type Bus,
  type GatherReply,
  NoResponderError,
  type Subscription,
} from '../../bus/bus.js';
import { callHandler } from '../../bus/local-gather.js';
import { createStreamPair } from '../../bus/memory-stream.js';
import type { BusStream } from '../../bus/stream.js';
import { matchesSubject } from '../../bus/subject-pattern.js';
import type { SimProcess } from './sim-process.js';

type Handler = (message: unknown, subject: string) => void;
type StreamHandler = (open: unknown, stream: BusStream) => void;

export interface BusFaults {
  /** The latency of a message between two processes. */
  latencyMs(): number;
  /** The delay of an event, or undefined if it is lost. */
  eventDelayMs(subject: string): number | undefined;
}

interface Subscriber {
  readonly life: SimProcess;
  readonly handler: Handler;
}

export class SimBus {
  readonly #servers = new Map<string, { life: SimProcess; handler: AskHandler }>();
  readonly #gatherers = new Map<string, Set<{ life: SimProcess; handler: AskHandler }>>();
  readonly #streams = new Map<string, { life: SimProcess; handler: StreamHandler }>();
  readonly #subscribers = new Map<string, Set<Subscriber>>();
  /** When the last message from one process to another arrives. */
  readonly #lastArrival = new WeakMap<SimProcess, WeakMap<SimProcess, number>>();

  constructor(private readonly faults: BusFaults) {}

  /** Returns the bus as seen by one process. */
  of(life: SimProcess): Bus {
    return life.scoped<Bus>({
      ask: (subject, ask, options) => this.#ask(life, subject, ask, options),
      serve: (subject, handler) => register(this.#servers, subject, { life, handler }),
      serveQueue: (subject, handler) => register(this.#servers, subject, { life, handler }),
      gather: (subject, ask, expect) => this.#gather(life, subject, ask, expect),
      serveGather: (subject, handler) => this.#serveGather(subject, { life, handler }),
      publish: (subject, message) => this.#publish(life, subject, message),
      subscribe: (subject, handler) => this.#subscribe(subject, { life, handler }),
      openStream: (subject, open) => this.#openStream(subject, open),
      serveStreams: (subject, handler) => register(this.#streams, subject, { life, handler }),
      isConnected: () => true,
      onConnection: () => ({ unsubscribe() {} }),
      onGap: () => ({ unsubscribe() {} }),
      roundTrip: () => Promise.resolve(),
    });
  }

  #ask(from: SimProcess, subject: string, ask: Ask, options?: AskOptions): Promise<unknown> {
    const served = this.#servers.get(subject);
    if (!served) return Promise.reject(new NoResponderError(`nobody serves ${subject}`));
    if (served.life === from) return served.handler(ask);
    return new Promise((resolve, reject) => {
      const timeout = from.clock.after(Math.min(ask.budgetMs, options?.waitMs ?? ask.budgetMs), () =>
        reject(new AskTimeoutError(`${ask.address} did not answer`)),
      );
      const answer = (settle: () => void) => {
        this.#deliver(served.life, from, this.faults.latencyMs(), () => {
          timeout.cancel();
          settle();
        });
      };
      this.#deliver(from, served.life, this.faults.latencyMs(), () => {
        served.handler(ask).then(
          (value) => answer(() => resolve(value)),
          (error: Error) => answer(() => reject(error)),
        );
      });
    });
  }

  #gather(from: SimProcess, subject: string, ask: Ask, expect: number): Promise<readonly GatherReply[]> {
    const asked = [...(this.#gatherers.get(subject) ?? [])];
    const wanted = Math.min(expect, asked.length);
    if (wanted === 0) return Promise.resolve([]);
    return new Promise((resolve) => {
      const gathered: GatherReply[] = [];
      const timeout = from.clock.after(ask.budgetMs, () => resolve(gathered));
      for (const { life, handler } of asked) {
        this.#deliver(from, life, this.faults.latencyMs(), () => {
          void callHandler(handler, ask).then((said) =>
            this.#deliver(life, from, this.faults.latencyMs(), () => {
              if (gathered.push(said) !== wanted) return;
              timeout.cancel();
              resolve([...gathered]);
            }),
          );
        });
      }
    });
  }

  #serveGather(subject: string, member: { life: SimProcess; handler: AskHandler }): Subscription {
    const members = this.#gatherers.get(subject) ?? new Set();
    this.#gatherers.set(subject, members.add(member));
    const end = () => void members.delete(member);
    member.life.onDeath(end);
    return { unsubscribe: end };
  }

  #publish(from: SimProcess, subject: string, message: unknown): void {
    for (const [wanted, subscribers] of this.#subscribers) {
      if (!matchesSubject(wanted, subject)) continue;
      const receivers = Array.from(subscribers); // Copied, because handlers may subscribe and unsubscribe.
      for (const { life, handler } of receivers) {
        if (life === from) {
          handler(message, subject);
          continue;
        }
        const delayMs = this.faults.eventDelayMs(subject);
        if (delayMs !== undefined) this.#deliver(from, life, delayMs, () => handler(message, subject));
      }
    }
  }

  #deliver(from: SimProcess, to: SimProcess, delayMs: number, fn: () => void): void {
    const nowMs = to.world.elapsedMs;
    const arrivals = this.#lastArrival.get(from) ?? new WeakMap<SimProcess, number>();
    this.#lastArrival.set(from, arrivals);
    const atMs = Math.max(nowMs + delayMs, arrivals.get(to) ?? 0);
    arrivals.set(to, atMs);
    to.clock.after(atMs - nowMs, fn);
  }

  #subscribe(subject: string, subscriber: Subscriber): Subscription {
    const subscribers = this.#subscribers.get(subject) ?? new Set();
    this.#subscribers.set(subject, subscribers.add(subscriber));
    const end = () => void subscribers.delete(subscriber);
    subscriber.life.onDeath(end);
    return { unsubscribe: end };
  }

  #openStream(subject: string, open: unknown): Promise<BusStream> {
    const served = this.#streams.get(subject);
    if (!served) return Promise.reject(new NoResponderError(`nobody serves ${subject}`));
    const [near, far] = createStreamPair();
    served.handler(open, far);
    return Promise.resolve(near);
  }
}

function register<T extends { life: SimProcess }>(registry: Map<string, T>, subject: string, served: T): Subscription {
  registry.set(subject, served);
  const end = () => {
    if (registry.get(subject) === served) registry.delete(subject);
  };
  served.life.onDeath(end);
  return { unsubscribe: end };
}
