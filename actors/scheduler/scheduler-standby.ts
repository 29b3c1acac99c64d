/**
 * Keeps the scheduler's views filled on the host that would take it over, which would otherwise read all pods before it
 * places any. That host then follows every pod change, so a small cluster has no standby.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { LiveViews, ViewHandle } from '../../runtime/views/live-views.js';
import { nodeFactsView } from './facts/node-facts.js';
import { boundPodsView, unboundPodsView } from './facts/scheduling-views.js';

export interface SchedulerStandbyDependencies {
  readonly views: Pick<LiveViews, 'acquire'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Whether this host runs the scheduler, or would if its host died. */
  readonly isCandidate: () => boolean;
  /** Resolves with undefined if the store cannot tell without reading the pods. */
  readonly countPods: () => Promise<number | undefined>;
}

/** A successor reads fewer pods than this within a few seconds. */
export const STANDBY_PODS_MIN = 15_000;
/** A cluster whose size wavers around the minimum does not load the pods again and again. */
const KEPT_PODS_MIN = STANDBY_PODS_MIN / 2;
const CHECK_EVERY_MS = 15_000;

export class SchedulerStandby {
  #handles: readonly ViewHandle[] = [];
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(private readonly dependencies: SchedulerStandbyDependencies) {}

  start(): void {
    if (this.#isStopped) return;
    this.#timer = this.dependencies.clock.after(CHECK_EVERY_MS, () => void this.#check().then(() => this.start()));
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#release();
  }

  async #check(): Promise<void> {
    const { isCandidate, countPods } = this.dependencies;
    if (!isCandidate()) return this.#release();
    const pods = await countPods().catch(() => undefined); // The store's outages are reported elsewhere.
    if (pods === undefined || this.#isStopped) return;
    if (pods < KEPT_PODS_MIN) this.#release();
    else if (pods >= STANDBY_PODS_MIN && this.#handles.length === 0) await this.#fillViews();
  }

  async #fillViews(): Promise<void> {
    const { views, logger } = this.dependencies;
    this.#handles = [views.acquire(nodeFactsView), views.acquire(unboundPodsView), views.acquire(boundPodsView)];
    try {
      await Promise.all(this.#handles.map(({ view, complete }) => Promise.all([view, complete])));
      logger.info({}, "loaded the scheduler's views, as its host or its standby");
    } catch (error) {
      logger.warn({ error: (error as Error).message }, "failed to load the scheduler's views as its standby; retrying");
      this.#release();
    }
  }

  #release(): void {
    for (const handle of this.#handles) handle.release();
    this.#handles = [];
  }
}
