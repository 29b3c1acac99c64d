/**
 * Decides whether a request starts, waits or is rejected. A request occupies seats of its priority level, and a level
 * can borrow the idle seats of others. This class does no I/O.
 */
import type { Clock } from '../../runtime/process/clock.js';
import type { LevelLimits } from './seat-limits.js';
import { type SeatRequest, type Waiter, WaitingQueues } from './waiting-queues.js';

export type SeatDecision = 'go' | 'wait' | 'refuse';
interface Level {
  limits: LevelLimits;
  inUse: number;
  readonly waiting: WaitingQueues;
}

export class FairSeats {
  readonly #levels = new Map<string, Level>();
  /** The running requests that were queued first. */
  readonly #waited = new Map<SeatRequest, Waiter>();
  #seatsMax = 0;
  #waitingCount = 0;

  constructor(private readonly clock: Pick<Clock, 'monotonic' | 'after'>) {}

  /** A removed level is retained until its running and queued requests have finished. */
  setLimits(all: readonly LevelLimits[]): void {
    this.#seatsMax = all.reduce((sum, { nominal }) => sum + nominal, 0);
    for (const [name, level] of this.#levels) {
      if (level.inUse + level.waiting.count === 0) this.#levels.delete(name);
      else level.limits = { ...level.limits, least: 0 };
    }
    for (const limits of all) {
      const level = this.#levels.get(limits.name);
      if (level) level.limits = limits;
      else this.#levels.set(limits.name, { limits, inUse: 0, waiting: new WaitingQueues(this.clock) });
    }
    this.#startWaiting();
  }

  /** A request that starts, immediately or after waiting, must call `release` exactly once. */
  enter(request: SeatRequest): SeatDecision {
    const level = this.#levelOf(request);
    if (level.waiting.count === 0 && this.#hasRoom(level, request.seats)) {
      level.inUse += request.seats;
      return 'go';
    }
    return this.#wait(level, request);
  }

  release(request: SeatRequest): void {
    const level = this.#levelOf(request);
    level.inUse -= request.seats;
    const waiter = this.#waited.size > 0 ? this.#waited.get(request) : undefined;
    if (waiter) {
      this.#waited.delete(request);
      level.waiting.finish(waiter);
    }
    if (this.#waitingCount > 0) this.#startWaiting();
  }

  /** For metrics. */
  *levels(): Generator<{ limits: LevelLimits; inUse: number; waitingCount: number; waitingSeats: number }> {
    for (const { limits, inUse, waiting } of this.#levels.values())
      yield { limits, inUse, waitingCount: waiting.count, waitingSeats: waiting.seats };
  }

  #levelOf({ level: name }: SeatRequest): Level {
    const level = this.#levels.get(name);
    if (!level) throw new Error(`no priority level ${name}`);
    return level;
  }

  /** Wide requests must leave some seats free. Otherwise short requests would have to wait for a list to finish. */
  #hasRoom(level: Level, seats: number): boolean {
    const spared = seats > 1 && level.inUse > 0 ? Math.ceil(level.limits.nominal / 4) : 0;
    const wanted = level.inUse + seats + spared;
    if (wanted <= level.limits.least) return true; // These seats are never lent.
    if (wanted > level.limits.most) return false;
    let left = this.#seatsMax;
    for (const other of this.#levels.values()) if (other !== level) left -= claimOf(other);
    return wanted <= left;
  }

  #wait(level: Level, request: SeatRequest): SeatDecision {
    const { queuing } = level.limits;
    const waiter = queuing && level.waiting.add(request, queuing, (late) => this.#giveUp(level, late));
    if (!waiter) return 'refuse';
    this.#waitingCount++;
    if (level.waiting.next() !== waiter || !this.#hasRoom(level, waiter.seats)) return 'wait';
    this.#start(level, waiter); // Only a wider request was blocked.
    return 'go';
  }

  #giveUp(level: Level, waiter: Waiter): void {
    level.waiting.drop(waiter);
    this.#waitingCount--;
    waiter.request.onDecided('time-out');
    this.#startWaiting(); // It may have blocked a narrower request.
  }

  /** Starts queued requests, round robin across levels, while there is room. */
  #startWaiting(): void {
    for (let hasStarted = this.#waitingCount > 0; hasStarted;) {
      hasStarted = false;
      for (const level of this.#levels.values()) {
        const next = level.waiting.next();
        if (!next || !this.#hasRoom(level, next.seats)) continue;
        this.#start(level, next);
        hasStarted = true;
        next.request.onDecided(undefined);
      }
    }
  }

  #start(level: Level, waiter: Waiter): void {
    level.waiting.start(waiter);
    level.inUse += waiter.seats;
    this.#waitingCount--;
    this.#waited.set(waiter.request, waiter);
  }
}

/** The seats that a level cannot lend now: those in use, those never lent, and own seats that queued requests need. */
const claimOf = ({ limits, inUse, waiting }: Level): number =>
  Math.max(inUse, limits.least, Math.min(limits.nominal, inUse + waiting.seats));
