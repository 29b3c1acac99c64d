/**
 * A deduplicating queue of keys to reconcile. A key never runs concurrently with itself: if it is added while it runs,
 * it is queued again afterwards. Namespaces take turns, so that one with thousands of keys does not delay the others.
 */
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { Clock, Timer } from '../process/clock.js';
import type { Turn } from '../process/turn.js';
import type { QueueMetrics } from '../metrics/queue-metrics.js';
import { RoundRobinQueue } from '../process/round-robin-queue.js';

export class WorkQueue {
  /** The keys that wait for a worker, and since when. */
  readonly #ready = new Map<ObjectKey, number>();
  readonly #order = new RoundRobinQueue<ObjectKey>();
  readonly #running = new Set<ObjectKey>();
  readonly #requeued = new Set<ObjectKey>();
  readonly #delayed = new Map<ObjectKey, { atMs: number; timer: Timer }>();
  /** Running keys whose run began before `cancelDelay`. */
  readonly #outdated = new Set<ObjectKey>();
  #scheduled = false;
  #stopped = false;
  #held = false;

  constructor(
    private readonly clock: Clock,
    private readonly turn: Turn,
    private readonly concurrency: number,
    private readonly run: (key: ObjectKey) => Promise<void>,
    private readonly metrics?: QueueMetrics,
  ) {}

  /** The number of keys that are waiting, running or delayed. */
  get depth(): number {
    return this.#ready.size + this.#running.size + this.#delayed.size;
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
    for (const { timer } of this.#delayed.values()) timer.cancel();
    this.#delayed.clear();
    if (this.metrics) this.metrics.depth -= this.#ready.size;
    this.#ready.clear();
  }

  #makeReady(key: ObjectKey): void {
    if (this.#stopped || this.#ready.has(key)) return;
    this.#ready.set(key, this.clock.monotonic());
    this.#order.push(key.slice(0, key.lastIndexOf('/') + 1), key);
    if (!this.metrics) return;
    this.metrics.adds++;
    this.metrics.depth++;
  }

  #schedule(): void {
    if (this.#scheduled || this.#held || this.#stopped || this.#running.size >= this.concurrency) return;
    this.#scheduled = true;
    this.turn.afterThisTurn(() => {
      this.#scheduled = false;
      this.#startReady();
    });
  }

  #startReady(): void {
    while (this.#ready.size > 0 && this.#running.size < this.concurrency) {
      const key = this.#order.shift()!;
      const sinceMs = this.#ready.get(key)!;
      this.#ready.delete(key);
      this.#running.add(key);
      const startedMs = this.clock.monotonic();
      if (this.metrics) this.metrics.depth--;
      this.metrics?.waited(startedMs - sinceMs);
      void this.run(key).finally(() => this.#handleFinished(key, startedMs));
    }
  }

  #handleFinished(key: ObjectKey, startedMs: number): void {
    this.metrics?.worked(this.clock.monotonic() - startedMs);
    this.#running.delete(key);
    if (this.#outdated.delete(key)) this.cancelDelay(key);
    if (this.#requeued.delete(key)) this.#makeReady(key);
    if (this.#ready.size > 0) this.#schedule();
  }
}
