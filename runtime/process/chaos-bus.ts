/**
 * A bus that injects faults: it drops, delays or duplicates this process's messages as ChaosFaults decides.
 *
 * The caller draws separate faults for a request and for its reply. Each subscriber draws its own for an event. Frames
 * of an open stream are not affected, because streams guarantee their order.
 */
import {
  type Ask,
  type AskOptions,
  AskTimeoutError,
  type Bus,
  type EventHandler,
  type GatherReply,
  type Subscription,
} from '../../bus/bus.js';
import { ForwardingBus } from '../../bus/forwarding-bus.js';
import type { BusStream } from '../../bus/stream.js';
import type { ChaosFaults } from './chaos-faults.js';
import { type Clock, sleep } from './clock.js';

export class ChaosBus extends ForwardingBus {
  constructor(
    bus: Bus,
    private readonly faults: ChaosFaults,
    private readonly clock: Clock,
  ) {
    super(bus);
  }

  override ask(subject: string, ask: Ask, options: AskOptions = {}): Promise<unknown> {
    const [outbound, back] = [this.faults.outcomeFor(subject), this.faults.outcomeFor(subject)];
    const endMs = this.clock.monotonic() + Math.min(options.waitMs ?? ask.budgetMs, ask.budgetMs);
    if (outbound.isLost) return this.#timeout(ask, endMs);
    const sent = this.#delay(outbound.delayMs, () => this.#sent(subject, ask, options, outbound.delayMs));
    // A duplicate without an ID could not be deduplicated and would be executed twice.
    if (outbound.isDoubled && ask.id) this.#sent(subject, ask, options, 0).catch(() => {});
    if (back.isLost) {
      sent.catch(() => {});
      return this.#timeout(ask, endMs);
    }
    return back.delayMs > 0 ? this.#answerLater(sent, ask, back.delayMs, endMs) : sent;
  }

  override async gather(subject: string, ask: Ask, expect: number): Promise<readonly GatherReply[]> {
    const { isLost, delayMs } = this.faults.outcomeFor(subject);
    if (!isLost) return this.#delay(delayMs, () => this.bus.gather(subject, lessBudget(ask, delayMs), expect));
    await sleep(this.clock, ask.budgetMs);
    return [];
  }

  override subscribe(subject: string, handler: EventHandler): Subscription {
    let isDone = false;
    const deliver: EventHandler = (message, at) => {
      if (!isDone) handler(message, at);
    };
    const subscription = this.bus.subscribe(subject, (message, at) => this.#received(deliver, message, at));
    return {
      unsubscribe: () => {
        isDone = true;
        subscription.unsubscribe();
      },
    };
  }

  override openStream(subject: string, open: unknown): Promise<BusStream> {
    const { isLost, delayMs } = this.faults.outcomeFor(subject);
    if (isLost)
      return Promise.reject(
        new AskTimeoutError(`timed out waiting for ${subject} to accept the stream (injected fault)`),
      );
    return this.#delay(delayMs, () => this.bus.openStream(subject, open));
  }

  #sent(subject: string, ask: Ask, options: AskOptions, lateMs: number): Promise<unknown> {
    const waitMs = options.waitMs === undefined ? undefined : Math.max(1, options.waitMs - lateMs);
    return this.bus.ask(subject, lessBudget(ask, lateMs), waitMs === undefined ? {} : { waitMs });
  }

  #received(deliver: EventHandler, message: unknown, at: string): void {
    const { isLost, isDoubled, delayMs } = this.faults.outcomeFor(at);
    if (isLost) return;
    if (delayMs === 0) deliver(message, at);
    else void this.#delay(delayMs, async () => deliver(message, at));
    if (isDoubled) deliver(message, at);
  }

  async #answerLater(sent: Promise<unknown>, ask: Ask, delayMs: number, endMs: number): Promise<unknown> {
    const settled = await sent.then(
      (answer) => () => answer,
      (error: Error) => () => {
        throw error;
      },
    );
    const leftMs = endMs - this.clock.monotonic();
    if (delayMs > leftMs) return this.#timeout(ask, endMs);
    await this.faults.trackDelayed(() => sleep(this.clock, delayMs));
    return settled();
  }

  #delay<T>(delayMs: number, work: () => Promise<T>): Promise<T> {
    if (delayMs === 0) return work();
    return this.faults.trackDelayed(() => sleep(this.clock, delayMs)).then(work);
  }

  async #timeout(ask: Ask, endMs: number): Promise<never> {
    await sleep(this.clock, Math.max(0, endMs - this.clock.monotonic()));
    throw new AskTimeoutError(`${ask.method} request to ${ask.address} timed out`);
  }
}

function lessBudget(ask: Ask, usedMs: number): Ask {
  return usedMs === 0 ? ask : { ...ask, budgetMs: Math.max(1, ask.budgetMs - usedMs) };
}
