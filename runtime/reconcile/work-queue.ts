/**
 * A deduplicating queue of keys to reconcile. A key never runs concurrently with itself: if it is added while it runs,
 * it is queued again afterwards. Namespaces take turns, so that one with thousands of keys does not delay the others.
 * If slow keys occupy all workers, each namespace that has none gets an extra one.
 */
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { Clock, Timer } from '../process/clock.js';
import type { Turn } from '../process/turn.js';
import type { QueueMetrics } from '../metrics/queue-metrics.js';
import { RoundRobinQueue } from '../process/round-robin-queue.js';

/** A queue is held up if all its workers are busy, and none has finished for this long. */
const HELD_UP_MS = 1_000;

/** A key ends in `NAMESPACE/NAME`, and may have a prefix. All keys without a namespace form one group. */
const namespaceOf = (key: ObjectKey): string => key.slice(0, key.lastIndexOf('/') + 1);

export class WorkQueue {
  /** The keys that wait for a worker, and since when. */
  readonly #ready = new Map<ObjectKey, number>();
  readonly #order = new RoundRobinQueue<ObjectKey>();
  /** The group of each running key. */
  readonly #running = new Map<ObjectKey, string>();
  readonly #requeued = new Set<ObjectKey>();
  readonly #delayed = new Map<ObjectKey, { atMs: number; timer: Timer }>();
  /** Running keys whose run began before `cancelDelay`. */
  readonly #outdated = new Set<ObjectKey>();
  #scheduled = false;
  #stopped = false;
  #held = false;
  /** Lasts until a regular worker is free. */
  #isHeldUp = false;
  #heldUpTimer: Timer | undefined;
  #finishedCount = 0;

  constructor(
    private readonly clock: Clock,
    private readonly turn: Turn,
    private readonly concurrency: number,
    private readonly run: (key: ObjectKey) => Promise<void>,
    private readonly metrics?: QueueMetrics,
    private readonly groupOf = namespaceOf,
  ) {}

  /** The number of keys that are waiting, running or delayed. */
  get depth(): number {
    return this.#ready.size + this.#running.size + this.#delayed.size;
  }

  /** The number of keys that are waiting or running. Unlike delayed keys, an idle controller has none. */
  get backlog(): number {
    return this.#ready.size + this.#running.size;
  }

  add(key: ObjectKey): void {
    if (this.#stopped) return;
    if (this.#running.has(key)) {
      this.#requeued.add(key);
      return;
    }
    this.#makeReady(key);
    this.#schedule();
  }

  /** If the key is already delayed, the earlier deadline wins. */
  addAfter(key: ObjectKey, ms: number): void {
    if (this.#stopped) return;
    if (ms <= 0) return this.add(key);
    const atMs = this.clock.monotonic() + ms;
    const known = this.#delayed.get(key);
    if (known && known.atMs <= atMs) return;
    known?.timer.cancel();
    const timer = this.clock.after(ms, () => {
      this.#delayed.delete(key);
      this.add(key);
    });
    this.#delayed.set(key, { atMs, timer });
  }

  /** Cancels the key's delay, and any that is added before its current run ends. */
  cancelDelay(key: ObjectKey): void {
    this.#delayed.get(key)?.timer.cancel();
    this.#delayed.delete(key);
    if (this.#running.has(key)) this.#outdated.add(key);
  }

  /** Pauses the queue: keys are accepted, but none starts until `release`. */
  hold(): void {
    this.#held = true;
  }

  release(): void {
    this.#held = false;
    if (this.#ready.size > 0) this.#schedule();
  }

  stop(): void {
    this.#stopped = true;
    this.#heldUpTimer?.cancel();
    for (const { timer } of this.#delayed.values()) timer.cancel();
    this.#delayed.clear();
    if (this.metrics) this.metrics.depth -= this.#ready.size;
    this.#ready.clear();
  }

  #makeReady(key: ObjectKey): void {
    if (this.#stopped || this.#ready.has(key)) return;
    this.#ready.set(key, this.clock.monotonic());
    this.#order.push(this.groupOf(key), key);
    if (!this.metrics) return;
    this.metrics.adds++;
    this.metrics.depth++;
  }

  #schedule(): void {
    if (this.#scheduled || this.#held || this.#stopped) return;
    if (this.#running.size >= this.concurrency && !this.#isHeldUp) return this.#watchForHoldUp();
    this.#scheduled = true;
    this.turn.afterThisTurn(() => {
      this.#scheduled = false;
      this.#startReady();
    });
  }

  /** A controller with one worker relies on running one key at a time, so it never gets another. */
  #watchForHoldUp(): void {
    if (this.#heldUpTimer || this.concurrency === 1) return;
    const finishedBefore = this.#finishedCount;
    this.#heldUpTimer = this.clock.after(HELD_UP_MS, () => {
      this.#heldUpTimer = undefined;
      if (this.#finishedCount === finishedBefore) this.#isHeldUp = true;
      if (this.#ready.size > 0) this.#schedule();
    });
  }

  #startReady(): void {
    for (let key = this.#takeNext(); key !== undefined; key = this.#takeNext()) this.#start(key);
    if (this.#ready.size > 0 && !this.#isHeldUp) this.#watchForHoldUp();
  }

  #takeNext(): ObjectKey | undefined {
    if (this.#ready.size === 0) return undefined;
    if (this.#running.size < this.concurrency) return this.#order.shift();
    if (!this.#isHeldUp || this.#running.size >= 2 * this.concurrency) return undefined;
    const busy = new Set(this.#running.values());
    return this.#order.shift((group) => busy.has(group));
  }

  #start(key: ObjectKey): void {
    const sinceMs = this.#ready.get(key)!;
    this.#ready.delete(key);
    this.#running.set(key, this.groupOf(key));
    const startedMs = this.clock.monotonic();
    if (this.metrics) this.metrics.depth--;
    this.metrics?.waited(startedMs - sinceMs);
    void this.run(key).finally(() => this.#handleFinished(key, startedMs));
  }

  #handleFinished(key: ObjectKey, startedMs: number): void {
    this.metrics?.worked(this.clock.monotonic() - startedMs);
    this.#running.delete(key);
    this.#finishedCount++;
    if (this.#running.size < this.concurrency) this.#isHeldUp = false;
    if (this.#outdated.delete(key)) this.cancelDelay(key);
    if (this.#requeued.delete(key)) this.#makeReady(key);
    if (this.#ready.size > 0) this.#schedule();
  }
}
