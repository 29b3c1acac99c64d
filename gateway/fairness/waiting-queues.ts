/**
 * Fair queuing within one priority level. The next request comes from the queue that has used the least seat time, so
 * each flow gets its share regardless of other flows' load.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import { shuffleShard } from './shuffle-shard.js';
import type { Queuing } from '../../schemas/kinds/flow-control/level-spec.js';

export interface SeatRequest {
  /** The name of its priority level. */
  readonly level: string;
  /** Requests with the same value share their queues. Read only if the request has to wait. */
  readonly flow: string;
  /** At least 1, and at most the level's nominal seats. */
  readonly seats: number;
  /** Called once for a queued request, when it may start or has timed out. */
  onDecided(rejection: 'time-out' | undefined): void;
}

/** A request that is queued, or is running after being queued. */
export interface Waiter {
  readonly request: SeatRequest;
  readonly seats: number;
  readonly queue: Queue;
  timer?: Timer;
  startedMs: number;
}

interface Queue {
  readonly number: number;
  readonly waiters: Waiter[];
  /** The seats of its queued and running requests. */
  seats: number;
  /** The queue's virtual time, in seat-milliseconds. An idle queue is advanced to `#servedMs` when it is used again. */
  virtualTimeMs: number;
}

/** As in kube-apiserver: a quarter of the one-minute request timeout. */
export const WAIT_MS_MAX = 15_000;
/** The estimate charged when a request starts. The difference is charged when it finishes. */
const GUESSED_MS = 3;
/** Caps the charge for one request, so that a slow request does not starve its queue. */
const CHARGED_MS_MAX = 1_000;

export class WaitingQueues {
  readonly #queues = new Map<number, Queue>();
  /** The virtual time of the queue served last. An idle queue resumes from here, so it cannot accumulate credit. */
  #servedMs = 0;
  count = 0;
  seats = 0;

  constructor(private readonly clock: Pick<Clock, 'monotonic' | 'after'>) {}

  /** Returns undefined if the queue is full. Calls `giveUp` if the request is neither started nor dropped in time. */
  add(request: SeatRequest, queuing: Queuing, giveUp: (waiter: Waiter) => void): Waiter | undefined {
    const { flow, seats } = request;
    const hand = shuffleShard(flow, queuing.queues, queuing.handSize).map((number) => this.#queue(number));
    const queue = hand.reduce((best, candidate) => (candidate.seats < best.seats ? candidate : best));
    if (queue.waiters.length >= queuing.queueLengthLimit) return undefined;
    if (queue.waiters.length === 0) queue.virtualTimeMs = Math.max(queue.virtualTimeMs, this.#servedMs);
    const waiter: Waiter = { request, seats, queue, startedMs: 0 };
    waiter.timer = this.clock.after(WAIT_MS_MAX, () => giveUp(waiter));
    queue.waiters.push(waiter);
    queue.seats += seats;
    this.count++;
    this.seats += seats;
    return waiter;
  }

  next(): Waiter | undefined {
    let best: Waiter | undefined;
    for (const { waiters } of this.#queues.values()) {
      const [first] = waiters;
      if (first && (!best || isBefore(first, best))) best = first;
    }
    return best;
  }

  /** Dequeues a request that starts now. */
  start(waiter: Waiter): void {
    this.#remove(waiter);
    const { queue, seats } = waiter;
    this.#servedMs = Math.max(this.#servedMs, queue.virtualTimeMs);
    queue.virtualTimeMs += seats * GUESSED_MS;
    waiter.startedMs = this.clock.monotonic();
  }

  finish({ queue, seats, startedMs }: Waiter): void {
    const tookMs = Math.min(Math.max(this.clock.monotonic() - startedMs, 1), CHARGED_MS_MAX);
    queue.virtualTimeMs += seats * (tookMs - GUESSED_MS);
    this.#release(queue, seats);
  }

  /** Dequeues a request that will not start. */
  drop(waiter: Waiter): void {
    this.#remove(waiter);
    this.#release(waiter.queue, waiter.seats);
  }

  #queue(number: number): Queue {
    const known = this.#queues.get(number);
    if (known) return known;
    const queue: Queue = { number, waiters: [], seats: 0, virtualTimeMs: 0 };
    this.#queues.set(number, queue);
    return queue;
  }

  #remove(waiter: Waiter): void {
    const { waiters } = waiter.queue;
    waiter.timer?.cancel();
    waiters.splice(waiters.indexOf(waiter), 1);
    this.count--;
    this.seats -= waiter.seats;
  }

  /** Deletes an empty queue unless its virtual time is still ahead of the level's. */
  #release(queue: Queue, seats: number): void {
    queue.seats -= seats;
    if (queue.seats === 0 && queue.virtualTimeMs <= this.#servedMs) this.#queues.delete(queue.number);
  }
}

/** Orders by the queues' virtual time, then by the requests' seats. */
const isBefore = (waiter: Waiter, other: Waiter): boolean =>
  waiter.queue.virtualTimeMs === other.queue.virtualTimeMs
    ? waiter.seats < other.seats
    : waiter.queue.virtualTimeMs < other.queue.virtualTimeMs;
