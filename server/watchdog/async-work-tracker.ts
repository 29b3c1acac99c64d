/** Knows the work in hand at any instruction of the main thread. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Work, WorkTracker } from '../../runtime/containment/work.js';

interface Tracked {
  readonly work: Work;
  /** The heartbeat in which it ended. */
  endedAt: number | undefined;
}

export class AsyncWorkTracker implements WorkTracker {
  /** Counted up by the watchdog while the event loop turns. */
  heartbeats = 0;
  readonly #tracked = new AsyncLocalStorage<Tracked>();
  #synchronous: Work | undefined;

  constructor(private readonly onWork: (work: Work) => void) {}

  /**
   * Timers and sockets inherit the context of the work that created them, and then serve others. Work that has ended
   * therefore counts only until the next heartbeat, which covers a promise that it did not await.
   */
  get current(): Work | undefined {
    const tracked = this.#tracked.getStore();
    const isInHand = tracked?.endedAt === undefined || tracked.endedAt === this.heartbeats;
    return this.#synchronous ?? (isInHand ? tracked?.work : undefined);
  }

  track<T>(work: Work, fn: () => T): T {
    this.onWork(work);
    const tracked: Tracked = { work, endedAt: this.heartbeats };
    const result = this.#tracked.run(tracked, fn);
    if (result instanceof Promise) {
      tracked.endedAt = undefined;
      const end = (): void => void (tracked.endedAt = this.heartbeats);
      result.then(end, end);
    }
    return result;
  }

  trackSync<T>(work: Work, fn: () => T): T {
    this.onWork(work);
    const outer = this.#synchronous;
    this.#synchronous = work;
    try {
      return fn();
    } finally {
      this.#synchronous = outer;
    }
  }
}
