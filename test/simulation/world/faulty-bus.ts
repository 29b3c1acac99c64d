/**
 * A bus between simulated processes with every fault that core NATS allows: messages that are lost, delayed, duplicated
 * or reordered between senders, one-way partitions, and subscriptions that are not yet visible to others. An ask
 * reaches every subscriber of its subject, including a former owner that has not noticed its loss of ownership.
 */
import {
  type Ask,
  type AskHandler,
  type AskOptions,
  AskTimeoutError,
  type Bus,
  type EventHandler,
  type GatherReply,
  NoResponderError,
  NotServedHereError,
  type Subscription,
} from '../../../bus/bus.js';
import { callHandler } from '../../../bus/local-gather.js';
import { matchesSubject } from '../../../bus/subject-pattern.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';

export interface LinkFaults {
  /**
   * Returns the delay of each copy of a message; an empty list means that it is lost. `told` is the subject, for a
   * published message.
   */
  arrivalsMs(from: SimProcess, to: SimProcess, told?: string): readonly number[];
  /** How long a new subscription is unknown to others. */
  unseenMs(): number;
  /** False if the process knows that it is disconnected, in which case nothing is sent. Defaults to true. */
  isConnected?(life: SimProcess): boolean;
  /** Whether a message to the process itself would come back. Defaults to true. */
  hearsItself?(life: SimProcess): boolean;
  /** How long a round trip waits behind the messages that the process has yet to read. */
  backlogMs?(life: SimProcess): number;
}

type ConnectionListener = (isConnected: boolean) => void;

interface Member<H> {
  readonly life: SimProcess;
  readonly handler: H;
  readonly pattern: string;
  readonly seenFromMs: number;
}

export class FaultyBus {
  readonly #servers = new Map<string, Set<Member<AskHandler>>>();
  readonly #gatherers = new Map<string, Set<Member<AskHandler>>>();
  readonly #subscribers = new Set<Member<EventHandler>>();
  readonly #connections = new Map<ConnectionListener, SimProcess>();
  readonly #gaps = new Map<() => void, SimProcess>();
  /** Messages between two processes stay in order, except for very late ones. */
  readonly #lastArrival = new WeakMap<SimProcess, WeakMap<SimProcess, number>>();
  readonly #received = new WeakMap<SimProcess, number>();

  /** Called for each copy of a request, reply or event that is sent to another process. */
  onDelivery: ((subject: string, message: unknown) => void) | undefined;

  constructor(private readonly faults: LinkFaults) {}

  isServedBy(life: SimProcess, subject: string): boolean {
    return [...(this.#servers.get(subject) ?? [])].some((member) => member.life === life);
  }

  /** Returns the bus as seen by one process. */
  of(life: SimProcess): Bus {
    const unused = () => Promise.reject(new Error('not part of this simulation'));
    return life.scoped<Bus>({
      ask: (subject, ask, options) => this.#ask(life, subject, ask, options),
      serve: (subject, handler) => this.#serve(life, subject, handler),
      publish: (subject, message) => this.#publish(life, subject, message),
      subscribe: (subject, handler) => this.#member(this.#subscribers, life, subject, handler),
      serveQueue: (subject, handler) => this.#serve(life, subject, handler),
      gather: (subject, ask, expect) => this.#gather(life, subject, ask, expect),
      serveGather: (subject, handler) => this.#serveIn(this.#gatherers, life, subject, handler),
      openStream: unused,
      serveStreams: () => ({ unsubscribe() {} }),
      isConnected: () => this.#isConnected(life),
      onConnection: (listener) => listening(this.#connections, life, listener),
      onGap: (listener) => listening(this.#gaps, life, listener),
      roundTrip: (budgetMs) => this.#roundTrip(life, budgetMs),
      traffic: () => ({ sentBytes: 0, receivedBytes: this.#received.get(life) ?? 0 }),
    });
  }

  /**
   * Notifies listeners that the server went down or came back, and in the latter case that messages may have been
   * missed.
   */
  connectionChanged(isConnected: boolean): void {
    for (const [listener, life] of Array.from(this.#connections)) life.clock.after(0, () => listener(isConnected));
    if (isConnected) for (const [listener, life] of Array.from(this.#gaps)) life.clock.after(0, listener);
  }

  #isConnected(life: SimProcess): boolean {
    return this.faults.isConnected?.(life) ?? true;
  }

  async #roundTrip(life: SimProcess, budgetMs: number): Promise<void> {
    if (!this.#isConnected(life)) throw new NoResponderError('there is no connection');
    const hears = () => this.faults.hearsItself?.(life) ?? true;
    const tripMs = 1 + (this.faults.backlogMs?.(life) ?? 0);
    const heardFirst = hears() && tripMs < budgetMs;
    await sleep(life.clock, heardFirst ? tripMs : budgetMs);
    if (!heardFirst || !hears()) throw new AskTimeoutError('the echo did not come back');
  }

  #serve(life: SimProcess, subject: string, handler: AskHandler): Subscription {
    return this.#serveIn(this.#servers, life, subject, handler);
  }

  #serveIn(
    servers: Map<string, Set<Member<AskHandler>>>,
    life: SimProcess,
    subject: string,
    handler: AskHandler,
  ): Subscription {
    let members = servers.get(subject);
    if (!members) servers.set(subject, (members = new Set()));
    return this.#member(members, life, subject, handler);
  }

  #member<H>(members: Set<Member<H>>, life: SimProcess, pattern: string, handler: H): Subscription {
    const member = { life, handler, pattern, seenFromMs: life.world.elapsedMs + this.faults.unseenMs() };
    members.add(member);
    const end = () => void members.delete(member);
    life.onDeath(end);
    return { unsubscribe: end };
  }

  #ask(from: SimProcess, subject: string, ask: Ask, options?: AskOptions): Promise<unknown> {
    const nowMs = from.world.elapsedMs;
    if (!this.#isConnected(from)) return Promise.reject(new NoResponderError('there is no connection'));
    const members = this.#servers.get(subject) ?? new Set();
    const served = [...members].filter(({ life, seenFromMs }) => life === from || seenFromMs <= nowMs);
    if (served.length === 0) return Promise.reject(new NoResponderError(`nobody serves ${subject}`));
    return new Promise((resolve, reject) => {
      const waitMs = Math.min(ask.budgetMs, options?.waitMs ?? ask.budgetMs);
      const timeout = from.clock.after(waitMs, () => reject(new AskTimeoutError(`${ask.address} did not answer`)));
      const settle = (fn: () => void) => {
        timeout.cancel();
        fn();
      };
      for (const member of served) {
        const onDelivery = member.life === from ? undefined : this.onDelivery;
        onDelivery?.(subject, ask);
        this.#send(from, member.life, () => {
          // The server delivers to the subscribers at the time of sending. One that has since unsubscribed rejects the
          // ask.
          const answer = members.has(member)
            ? member.handler(ask)
            : Promise.reject(new NotServedHereError(`${ask.address} is not served here`));
          answer.then(
            (value) => {
              onDelivery?.('reply', value);
              this.#send(member.life, from, () => settle(() => resolve(value)));
            },
            (error: Error) => this.#send(member.life, from, () => settle(() => reject(error))),
          );
        });
      }
    });
  }

  #gather(from: SimProcess, subject: string, ask: Ask, expect: number): Promise<readonly GatherReply[]> {
    const members = [...(this.#gatherers.get(subject) ?? [])];
    const wanted = Math.min(expect, members.length);
    if (wanted === 0 || !this.#isConnected(from)) return Promise.resolve([]);
    return new Promise((resolve) => {
      const gathered: GatherReply[] = [];
      const timeout = from.clock.after(ask.budgetMs, () => resolve(gathered));
      for (const { life, handler } of members) {
        this.#send(from, life, () => {
          void callHandler(handler, ask).then((said) =>
            this.#send(life, from, () => {
              if (gathered.push(said) !== wanted) return;
              timeout.cancel();
              resolve([...gathered]);
            }),
          );
        });
      }
    });
  }

  #publish(from: SimProcess, subject: string, message: unknown): void {
    const nowMs = from.world.elapsedMs;
    for (const { life, handler, pattern, seenFromMs } of Array.from(this.#subscribers)) {
      if (!matchesSubject(pattern, subject)) continue;
      if (life === from) handler(message, subject);
      else if (seenFromMs <= nowMs) {
        this.onDelivery?.(subject, message);
        this.#send(from, life, () => handler(message, subject), subject);
      }
    }
  }

  #send(from: SimProcess, to: SimProcess, fn: () => void, told?: string): void {
    if (from === to) return void to.clock.after(0, fn);
    const nowMs = to.world.elapsedMs;
    for (const delayMs of this.faults.arrivalsMs(from, to, told)) {
      const isDelayed = delayMs > 100;
      const arrivals = this.#lastArrival.get(from) ?? new WeakMap<SimProcess, number>();
      this.#lastArrival.set(from, arrivals);
      const atMs = isDelayed ? nowMs + delayMs : Math.max(nowMs + delayMs, arrivals.get(to) ?? 0);
      if (!isDelayed) arrivals.set(to, atMs);
      to.clock.after(atMs - nowMs, () => {
        this.#received.set(to, (this.#received.get(to) ?? 0) + 1);
        fn();
      });
    }
  }
}

function listening<L>(listeners: Map<L, SimProcess>, life: SimProcess, listener: L): Subscription {
  listeners.set(listener, life);
  const end = () => void listeners.delete(listener);
  life.onDeath(end);
  return { unsubscribe: end };
}
