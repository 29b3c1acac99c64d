/**
 * Bounds the registrations and resumed sessions that one host works on. Without a bound, thousands of agents that
 * reconnect together would keep the host too busy to renew its lease. The bounds follow the host's speed, because a
 * late reply is wasted, and the retries would keep all further replies late.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import { type Logger, silentLogger } from '../../runtime/process/logger.js';
import { RateLimitedWarnings } from '../../runtime/process/rate-limited-warnings.js';
import type { Turn } from '../../runtime/process/turn.js';
import { TooManyRequestsError } from '../../schemas/errors.js';

/** Enough for their commits to share batches. */
const ACTIVE_MAX = 64;
/** Twice what one node can occupy. */
const ACTIVE_MIN = 8;
/** Each request that takes longer lowers the limit of active ones by one, and each quicker one raises it. */
const SLOW_WORK_MS = 3_000;
/** Leaves most of an agent's shortest budget, 10 s, for the work and for the time on the bus. */
const WAIT_MAX_MS = 3_000;
/** Bounds the queue's memory. A fast host drains this many within a second. */
const WAITING_MAX = 192;
/** Allows for retries that overlap, but keeps one node from filling the queue. */
const PER_NODE_MAX = 4;
/** Rejected agents are scheduled to return this far apart, which is 200 per second. */
const RETRY_SPACING_MS = 5;
/** Below the default grace period, so that the retries alone keep a waiting node Ready. */
const RETRY_AFTER_MAX_MS = 12_000;
/** Active requests wait for the same read. If they all continued in one turn, a slow host would appear to be hung. */
const SNAPSHOTS_PER_TURN_MAX = 8;
/** Even fewer snapshots can take that long, because their allocations drive the garbage collector. */
const SNAPSHOTS_MS_PER_TURN_MAX = 500;
const WARN_EVERY_MS = 30_000;

/** Runs a request's costly step in a turn that has room for it. */
export type InTurn = <T>(takeSnapshot: () => T) => Promise<T>;

interface Waiter {
  readonly untilMs: number;
  readonly timer: Timer;
  readonly resolve: (isAdmitted: boolean) => void;
}

export class RegistrationAdmission {
  #active = 0;
  #activeLimit = ACTIVE_MAX;
  /** In order of arrival. */
  readonly #waiting = new Set<Waiter>();
  readonly #countByNode = new Map<string, number>();
  /** The monotonic time at which the most recently rejected agent should return. */
  #lastRetryMs = Number.NEGATIVE_INFINITY;
  #rejectedTotal = 0;
  #inThisTurn = { count: 0, ms: 0 };
  #nextTurn = Promise.resolve();
  readonly #warnings: RateLimitedWarnings;

  constructor(
    private readonly clock: Clock,
    private readonly turn: Turn,
    logger: Logger = silentLogger,
  ) {
    this.#warnings = new RateLimitedWarnings(clock, logger, WARN_EVERY_MS);
  }

  /**
   * Runs `work` when its turn comes. Throws TooManyRequestsError, with the time to retry, if the queue is full or the
   * wait too long. `inTurn` throws the same if the budget has expired.
   */
  async admit<T>(node: string, budgetMs: number, work: (inTurn: InTurn) => Promise<T>): Promise<T> {
    if ((this.#countByNode.get(node) ?? 0) >= PER_NODE_MAX)
      throw new TooManyRequestsError(`failed to register node ${node}: its earlier registrations are still running`);
    if (this.#waiting.size >= WAITING_MAX) throw this.#reject(node);
    const deadlineMs = this.clock.monotonic() + budgetMs;
    const inTurn: InTurn = (takeSnapshot) =>
      this.#takeTurn(() => {
        if (this.clock.monotonic() > deadlineMs) throw this.#reject(node);
        return takeSnapshot();
      });
    this.#count(node, 1);
    try {
      if (this.#active < this.#activeLimit) this.#active++;
      else if (!(await this.#wait(Math.min(WAIT_MAX_MS, budgetMs / 2)))) throw this.#reject(node);
      return await this.#run(() => work(inTurn));
    } finally {
      this.#count(node, -1);
    }
  }

  #count(node: string, change: number): void {
    const count = (this.#countByNode.get(node) ?? 0) + change;
    if (count > 0) this.#countByNode.set(node, count);
    else this.#countByNode.delete(node);
  }

  /** Resolves with whether the request has become active. */
  #wait(waitMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = this.clock.after(waitMs, () => this.#dequeue(waiter, false));
      const waiter: Waiter = { untilMs: this.clock.monotonic() + waitMs, timer, resolve };
      this.#waiting.add(waiter);
    });
  }

  #dequeue(waiter: Waiter, isAdmitted: boolean): void {
    this.#waiting.delete(waiter);
    waiter.timer.cancel();
    if (isAdmitted) this.#active++;
    waiter.resolve(isAdmitted);
  }

  async #run<T>(work: () => Promise<T>): Promise<T> {
    const startedMs = this.clock.monotonic();
    try {
      return await work();
    } finally {
      const nowMs = this.clock.monotonic();
      const change = nowMs - startedMs > SLOW_WORK_MS ? -1 : 1;
      this.#activeLimit = Math.min(Math.max(this.#activeLimit + change, ACTIVE_MIN), ACTIVE_MAX);
      this.#active--;
      for (const waiter of this.#waiting) {
        if (this.#active >= this.#activeLimit) break;
        this.#dequeue(waiter, nowMs < waiter.untilMs); // The timers of a busy host fire late.
      }
    }
  }

  async #takeTurn<T>(step: () => T): Promise<T> {
    while (this.#inThisTurn.count >= SNAPSHOTS_PER_TURN_MAX || this.#inThisTurn.ms >= SNAPSHOTS_MS_PER_TURN_MAX)
      await this.#nextTurn;
    if (this.#inThisTurn.count++ === 0) this.#resetAfterThisTurn();
    const startedMs = this.clock.monotonic();
    const result = step();
    this.#inThisTurn.ms += this.clock.monotonic() - startedMs;
    return result;
  }

  #resetAfterThisTurn(): void {
    this.#nextTurn = new Promise((resolve) =>
      this.turn.afterThisTurn(() => {
        this.#inThisTurn = { count: 0, ms: 0 };
        resolve();
      }),
    );
  }

  #reject(node: string): TooManyRequestsError {
    this.#warnings.warn(
      { node, active: this.#active, waiting: this.#waiting.size, rejectedTotal: ++this.#rejectedTotal },
      'nodes are connecting faster than this host can admit them; their agents will retry',
    );
    const nowMs = this.clock.monotonic();
    this.#lastRetryMs = Math.min(Math.max(this.#lastRetryMs, nowMs) + RETRY_SPACING_MS, nowMs + RETRY_AFTER_MAX_MS);
    return new TooManyRequestsError(
      `failed to register node ${node}: too many nodes are registering; the agent will retry`,
      Math.ceil((this.#lastRetryMs - nowMs) / 1_000),
    );
  }
}
