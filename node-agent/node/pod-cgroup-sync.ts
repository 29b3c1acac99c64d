/**
 * Applies pod-level cgroup settings through the runtime: promptly for changed pods, and periodically for all, because
 * another process may have changed or recreated the cgroups.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import { podCgroupResourcesOf } from '../../schemas/kinds/pod/pod-cgroup-resources.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { Pod } from '../../schemas/meta/object.js';
import { podCgroupParent } from '../cgroups/cgroup-parent.js';
import type { PodCgroup } from '../cgroups/cgroup-shares.js';
import type { ContainerRuntime } from '../containers/container-runtime.js';
import { agentLimits } from '../agent-limits.js';
import { qosOf } from '../pod/oom-score.js';
import type { Machine } from './machine.js';
import type { PodWorker } from '../pod/pod-worker.js';

export interface PodCgroupSyncDependencies {
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly machine: Pick<Machine, 'cgroupDriver' | 'hasUnifiedCgroups'>;
  pods(): Iterable<PodWorker>;
}

export class PodCgroupSync {
  #due: Timer | undefined;
  #dueMs = 0;
  /** The settings last applied, by cgroup parent. */
  #applied = new Map<string, PodCgroup>();
  #allDueMs = 0;
  /** Updates run one at a time, so that a slow one cannot overwrite newer settings. */
  #last = Promise.resolve();
  /** Cached, because all pods are examined whenever one of them changes. */
  readonly #cgroups = new WeakMap<Pod, PodCgroup>();

  constructor(private readonly deps: PodCgroupSyncDependencies) {}

  /**
   * Schedules an update after pods or their resources may have changed. Does nothing if the runtime has no pod cgroups.
   */
  changed(): void {
    if (this.deps.runtime.applyPodCgroups) this.#schedule(agentLimits.sharesDelayMs);
  }

  #schedule(ms: number): void {
    const atMs = this.deps.clock.monotonic() + ms;
    if (this.#due && this.#dueMs <= atMs) return;
    this.#due?.cancel();
    this.#dueMs = atMs;
    this.#due = this.deps.clock.after(ms, () => {
      this.#due = undefined;
      void this.apply();
    });
  }

  stop(): void {
    this.#due?.cancel();
  }

  /**
   * Resolves once the settings are applied. The pod `uid` is included even if it has not changed. Never rejects, since
   * containers also have their own limits.
   */
  apply(uid?: string): Promise<void> {
    this.#last = this.#last.then(() => this.#apply(uid));
    return this.#last;
  }

  async #apply(uid: string | undefined): Promise<void> {
    const { runtime, clock } = this.deps;
    const pods = this.#pods();
    const before = this.#applied;
    // If no pod has requests or limits, there is nothing to protect.
    if (before.size === 0 && pods.every(({ share }) => share.cpuMillis === 0 && !share.memoryBytesMax)) return;
    this.#applied = new Map(pods.map((pod) => [pod.parent, pod]));
    const isAllDue = clock.monotonic() >= this.#allDueMs;
    if (isAllDue) this.#allDueMs = clock.monotonic() + agentLimits.sharesAgainMs;
    // Include removed pods once more, so that the weight of their QoS class is recalculated.
    const gone = [...before.values()].filter(({ parent }) => !this.#applied.has(parent));
    const named = [...this.deps.pods()].find((actor) => actor.uid === uid);
    const forced = named && this.#cgroupOf(named)?.parent;
    const isDue = (pod: PodCgroup) => isAllDue || pod.parent === forced || !deepEqual(pod, before.get(pod.parent));
    const due = [...pods.filter(isDue), ...gone];
    let waitMs = this.#allDueMs - clock.monotonic();
    try {
      if (due.length > 0) await runtime.applyPodCgroups?.(due);
    } catch {
      [this.#allDueMs, waitMs] = [0, agentLimits.sharesAgainMs]; // Apply all pods next time.
    }
    if (pods.length > 0) this.#schedule(waitMs);
  }

  #pods(): (PodCgroup & { containers?: readonly string[] })[] {
    const { machine } = this.deps;
    return [...this.deps.pods()].flatMap((actor) => {
      const cgroup = actor.sandbox?.running ? this.#cgroupOf(actor) : undefined;
      if (!cgroup) return [];
      return [machine.hasUnifiedCgroups ? { ...cgroup, containers: actor.runningIds } : cgroup];
    });
  }

  #cgroupOf({ pod, uid }: PodWorker): PodCgroup | undefined {
    const known = this.#cgroups.get(pod);
    if (known) return known;
    const parent = podCgroupParent(this.deps.machine.cgroupDriver, qosOf(pod), uid);
    if (parent === undefined) return undefined;
    const cgroup = { parent, share: podCgroupResourcesOf(pod) };
    this.#cgroups.set(pod, cgroup);
    return cgroup;
  }
}
