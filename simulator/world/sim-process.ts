/**
 * A simulated process. Once it is dead, its timers never fire, its promises never settle, and its calls to the
 * simulated world have no effect.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Turn } from '../../runtime/process/turn.js';
import type { World } from './world.js';

export class SimProcess {
  readonly clock: Clock;
  readonly turn: Turn;
  /** Callbacks queued for later turns, in order. */
  readonly turns: (() => void)[] = [];
  /** Whether the process is in the world's ready queue. */
  isQueued = false;
  /** Callbacks that became due while the process was frozen. */
  readonly #held: (() => void)[] = [];
  #isAlive = true;
  #isFrozen = false;
  /** The skew of the process's wall clock. */
  clockOffsetMs = 0;
  readonly #onDeath: (() => void)[] = [];
  readonly #threads: SimProcess[] = [];

  constructor(
    readonly name: string,
    readonly world: World,
  ) {
    const bornMs = world.elapsedMs;
    this.clock = {
      now: () => world.nowMs + this.clockOffsetMs,
      monotonic: () => world.elapsedMs - bornMs,
      after: (ms, fn) => this.#after(ms, fn),
    };
    this.turn = { afterThisTurn: (fn) => this.#afterThisTurn(fn) };
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  get isFrozen(): boolean {
    return this.#isFrozen;
  }

  /** Suspends the process, like SIGSTOP or a sleeping machine: time passes, but none of its code runs. */
  freeze(): void {
    this.stall();
    for (const thread of this.#threads) thread.freeze();
  }

  /** Suspends only the main thread, like a long computation. `thaw` resumes it. */
  stall(): void {
    if (this.#isAlive) this.#isFrozen = true;
  }

  /** Resumes the process. Everything that became due in the meantime runs immediately. */
  thaw(): void {
    for (const thread of this.#threads) thread.thaw();
    if (!this.#isFrozen) return;
    this.#isFrozen = false;
    if (!this.#isAlive) return;
    this.turns.unshift(...this.#held.splice(0));
    if (this.turns.length > 0) this.world.hasTurns(this);
  }

  /** Starts a thread that freezes and dies with this process. Started with the process, it has the same clock. */
  startThread(name: string): SimProcess {
    const thread = this.world.life(`${this.name}/${name}`);
    this.#threads.push(thread);
    this.onDeath(() => thread.kill());
    return thread;
  }

  /** Runs `fn` now, or on resuming if the process is frozen. */
  whenAwake(fn: () => void): void {
    if (this.#isFrozen) this.#held.push(fn);
    else fn();
  }

  onDeath(fn: () => void): void {
    if (this.#isAlive) this.#onDeath.push(fn);
    else fn();
  }

  kill(): void {
    if (!this.#isAlive) return;
    this.#isAlive = false;
    this.#isFrozen = false;
    this.#held.length = 0;
    this.turns.length = 0;
    for (const fn of this.#onDeath.splice(0)) fn();
  }

  #after(ms: number, fn: () => void): Timer {
    return this.#isAlive ? this.world.schedule(this, ms, fn) : { cancel() {} };
  }

  #afterThisTurn(fn: () => void): void {
    if (!this.#isAlive) return;
    this.turns.push(fn);
    this.world.hasTurns(this);
  }

  /**
   * Ties a port to this process: once the process is dead, calls are not made and pending responses never arrive.
   * `syncReads` are exempt, because the rest of the step in which the process dies still needs their results.
   */
  scoped<T extends object>(port: T, syncReads: readonly (keyof T)[] = []): T {
    return new Proxy(port, {
      get: (target, name) => {
        const member = Reflect.get(target, name, target) as unknown;
        if (typeof member !== 'function') return member;
        if (syncReads.includes(name as keyof T)) return member.bind(target) as unknown;
        return (...args: unknown[]) => this.#call(() => Reflect.apply(member, target, args) as unknown);
      },
    });
  }

  #call(call: () => unknown): unknown {
    if (!this.#isAlive) return nothing();
    const result = call();
    if (result instanceof Promise) return this.whileAlive(result);
    if (typeof (result as AsyncIterable<unknown> | undefined)?.[Symbol.asyncIterator] === 'function')
      return this.#pages(result as AsyncIterable<unknown>);
    return result;
  }

  /** Settles as the promise does, unless the process dies first. */
  whileAlive<T>(promise: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      promise.then(
        (value) => this.whenAwake(() => this.#isAlive && resolve(value)),
        (error: Error) => this.whenAwake(() => this.#isAlive && reject(error)),
      );
    });
  }

  async *#pages(pages: AsyncIterable<unknown>): AsyncIterable<unknown> {
    for await (const page of pages) {
      if (!this.#isAlive) await new Promise(() => {});
      if (this.#isFrozen) await new Promise<void>((resolve) => this.whenAwake(resolve));
      yield page;
    }
  }
}

/** The result of a dead process's call: a promise that never settles, and also a handle that can be closed. */
function nothing(): unknown {
  return Object.assign(new Promise(() => {}), { cancel() {}, close() {}, end() {}, unsubscribe() {} });
}
