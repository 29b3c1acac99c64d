/**
 * Runs the asynchronous tasks of one pod: one at a time per key, with backoff after a failure and a timer for the next
 * retry.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import { SparseMap, SparseSet } from '../../schemas/meta/sparse.js';
import { agentLimits } from '../agent-limits.js';
import { RestartBackOff } from './restart-back-off.js';

export interface PodTasksHost {
  readonly clock: Clock;
  /** Called when a task has finished or is due. */
  wake(): void;
  /** Runs a task so that a stall or crash is attributed to the pod. */
  readonly track?: ((task: () => Promise<void>) => Promise<void>) | undefined;
  onFailed(key: string, error: Error): void;
}

export class PodTasks {
  readonly #backOff = new RestartBackOff(agentLimits.setupRetryMs, agentLimits.setupRetryMaxMs);
  readonly #busy = new SparseSet<string>();
  /** Tasks requested while one with the same key was running. The running one may have read outdated state. */
  readonly #pending = new SparseMap<string, () => Promise<void>>();
  /** The monotonic time before which each key must not be retried. */
  readonly #holds = new SparseMap<string, number>();
  #wake: { atMs: number; timer: Timer } | undefined;

  constructor(private readonly host: PodTasksHost) {}

  get count(): number {
    return this.#busy.size;
  }

  isBusy(key: string): boolean {
    return this.#busy.has(key);
  }

  /** Starts the task unless it is already running or in backoff. In backoff, schedules a wake-up for the retry. */
  tryRun(key: string, work: () => Promise<void>): void {
    const holdMs = this.#holds.get(key);
    if (holdMs !== undefined && holdMs > this.host.clock.monotonic()) this.wakeAt(holdMs);
    else if (!this.#busy.has(key)) this.run(key, work);
  }

  /** Starts the task regardless of backoff. If it is already running, runs it once more afterwards. */
  run(key: string, work: () => Promise<void>): void {
    if (this.#busy.has(key)) {
      this.#pending.set(key, work);
      return;
    }
    this.#busy.add(key);
    (this.host.track?.(work) ?? work()).then(
      () => {
        this.#backOff.reset(key);
        this.#handleFinished(key);
      },
      (error: unknown) => {
        this.#handleFailure(key, error as Error);
        this.#handleFinished(key);
      },
    );
  }

  hold(key: string, untilMs: number): void {
    this.#holds.set(key, untilMs);
    this.wakeAt(untilMs);
  }

  releaseAll(): void {
    this.#holds.clear();
  }

  wakeAt(atMs: number): void {
    if (this.#wake && this.#wake.atMs <= atMs) return;
    this.#wake?.timer.cancel();
    const delayMs = Math.max(0, atMs - this.host.clock.monotonic());
    const timer = this.host.clock.after(delayMs, () => {
      this.#wake = undefined;
      this.host.wake();
    });
    this.#wake = { atMs, timer };
  }

  stop(): void {
    this.#wake?.timer.cancel();
    this.#pending.clear();
  }

  #handleFinished(key: string): void {
    this.#busy.delete(key);
    const again = this.#pending.get(key);
    this.#pending.delete(key);
    if (again) this.run(key, again);
    else this.host.wake();
  }

  #handleFailure(key: string, error: Error): void {
    const nowMs = this.host.clock.monotonic();
    this.#backOff.next(key, nowMs, nowMs);
    this.hold(key, nowMs + (this.#backOff.delayMs(key) ?? agentLimits.setupRetryMs));
    this.host.onFailed(key, error);
  }
}
