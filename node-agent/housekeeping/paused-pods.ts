/** Carries out evictions, and decides when the pods that were paused instead run again. */
import { backOffMs } from '../../schemas/back-off.js';
import type { HousekeepingContext } from '../node/lazy-housekeeping.js';
import type { PodWorker } from '../pod/pod-worker.js';
import { failOrPause, fitsElsewhere, type PodStop } from './fail-or-pause.js';
import type { Shortage, Signal } from './thresholds.js';

export interface Eviction extends PodStop {
  /** A paused pod waits until this signal is above its threshold. Without it, the pod waits only for its backoff. */
  readonly awaits?: Signal | undefined;
  /** A pause also removes the stopped containers. */
  readonly freesDisk: boolean;
}

interface Pause {
  readonly eviction: Eviction;
  readonly delayMs: number;
  /** The monotonic time at which the pause began, or its shortage was last observed. */
  sinceMs: number;
}

/** The backoff keeps a pod that causes the shortage itself from flapping. */
const DELAY_MS = 30_000;
const DELAY_MS_MAX = 600_000;
/** A pod that has run this long starts over with the shortest delay. */
const STABLE_MS = 1_800_000;

export class PausedPods {
  readonly #stopping = new Set<PodWorker>();
  readonly #paused = new Map<PodWorker, Pause>();
  readonly #resumed = new WeakMap<PodWorker, { readonly delayMs: number; readonly atMs: number }>();

  constructor(private readonly agent: HousekeepingContext) {}

  /** Whether the pod is paused and has released all that it will. */
  has(worker: PodWorker): boolean {
    return worker.isPaused && !worker.closed && this.#paused.has(worker) && !this.#stopping.has(worker);
  }

  /** Evicts or pauses the pod. Idempotent while it is stopping. Never rejects. */
  async stop(worker: PodWorker, eviction: Eviction): Promise<void> {
    const { clock, logger } = this.agent;
    if (this.#stopping.has(worker)) return;
    this.#stopping.add(worker);
    if (await failOrPause(this.agent, worker, eviction)) {
      if (eviction.freesDisk) {
        await worker
          .removeDeadContainers()
          .catch((error: Error) => logger.warn({ error: error.message }, 'failed to reclaim disk space'));
        await this.agent.saveStatus(worker); // The disk may have been too full before.
      }
      const [last, sinceMs] = [this.#resumed.get(worker), clock.monotonic()];
      const delayMs = last && sinceMs - last.atMs < STABLE_MS ? backOffMs(1, last.delayMs, DELAY_MS_MAX) : DELAY_MS;
      this.#paused.set(worker, { eviction, delayMs, sinceMs });
    }
    this.#stopping.delete(worker);
  }

  /** Evicts the pods that are paused for one of these shortages, and returns them. The node must be online. */
  async evictWaiting(shortages: readonly Shortage[]): Promise<PodWorker[]> {
    const paused = [...this.#paused].filter(([worker, pause]) => this.has(worker) && isShort(pause, shortages));
    const waiting = this.agent.machine.isInSite ? await this.#firstReplaceable(paused) : paused;
    for (const [, { eviction }] of waiting) eviction.fail();
    return waiting.map(([worker]) => worker);
  }

  /** At most one, because two pods could each be promised the same room. */
  async #firstReplaceable(paused: readonly [PodWorker, Pause][]): Promise<[PodWorker, Pause][]> {
    for (const [worker, pause] of paused)
      if (pause.eviction.needsFailure || (await fitsElsewhere(this.agent, worker))) return [[worker, pause]];
    return [];
  }

  /** Resumes at most one pod, by priority, so that its usage shows before the next one starts. */
  resumeNext(shortages: readonly Shortage[]): void {
    const { clock, logger, machine } = this.agent;
    const nowMs = clock.monotonic();
    for (const [worker, pause] of this.#paused) {
      if (!worker.isPaused || worker.closed) this.#paused.delete(worker);
      else if (isShort(pause, shortages)) pause.sinceMs = nowMs;
    }
    const [next] = [...this.#paused]
      .filter(([worker, { sinceMs, delayMs }]) => this.has(worker) && nowMs - sinceMs >= delayMs)
      .sort(([a], [b]) => (b.pod.spec.priority ?? 0) - (a.pod.spec.priority ?? 0));
    if (!next || machine.isShuttingDown) return;
    const [worker, { delayMs }] = next;
    this.#paused.delete(worker);
    this.#resumed.set(worker, { delayMs, atMs: nowMs });
    logger.info({ pod: worker.key }, 'resuming paused pod');
    worker.resume();
  }
}

const isShort = ({ eviction }: Pause, shortages: readonly Shortage[]): boolean =>
  shortages.some(({ signal }) => signal === eviction.awaits);
