/** Tells the runtime what each pod of the node may use as a whole: those that have changed soon, and all now and then, because systemd forgets it when it is set up anew. */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import { podShareOf } from '../../schemas/kinds/pod/pod-share.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { Pod } from '../../schemas/meta/object.js';
import { podCgroupParent } from '../containers/cgroup-parent.js';
import type { PodCgroup } from '../containers/cgroup-shares.js';
import type { ContainerRuntime } from '../containers/container-runtime.js';
import { agentLimits } from '../agent-limits.js';
import { qosOf } from '../pod/oom-score.js';
import type { Machine } from './machine.js';
import type { PodActor } from '../pod/pod-actor.js';

export interface PodSharesParts {
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly machine: Pick<Machine, 'cgroupDriver' | 'hasUnifiedCgroups'>;
  pods(): Iterable<PodActor>;
}

export class PodShares {
  #due: Timer | undefined;
  #dueMs = 0;
  /** By cgroup. */
  #told = new Map<string, PodCgroup>();
  #allDueMs = 0;
  /** All pods are looked at whenever one of them has changed. */
  readonly #cgroups = new WeakMap<Pod, PodCgroup>();

  constructor(private readonly parts: PodSharesParts) {}

  /** What runs here, or what it may use, may be another. Costs nothing where the runtime can't act on it. */
  changed(): void {
    if (this.parts.runtime.shareOut) this.#tellIn(agentLimits.sharesDelayMs);
  }

  #tellIn(ms: number): void {
    const atMs = this.parts.clock.monotonic() + ms;
    if (this.#due && this.#dueMs <= atMs) return;
    this.#due?.cancel();
    this.#dueMs = atMs;
    this.#due = this.parts.clock.after(ms, () => {
      this.#due = undefined;
      void this.tell();
    });
  }

  stop(): void {
    this.#due?.cancel();
  }

  /** Resolves when it is so. Never rejects: containers have bounds of their own. */
  async tell(): Promise<void> {
    const { runtime, clock } = this.parts;
    const pods = this.#pods();
    const before = this.#told;
    // Among pods that ask for nothing there is nobody to protect.
    if (before.size === 0 && pods.every(({ share }) => share.cpuMillis === 0 && !share.memoryBytesMax)) return;
    this.#told = new Map(pods.map((pod) => [pod.parent, pod]));
    const isAllDue = clock.monotonic() >= this.#allDueMs;
    if (isAllDue) this.#allDueMs = clock.monotonic() + agentLimits.sharesAgainMs;
    // A pod that has gone is named once more, so that its tier is weighed anew.
    const gone = [...before.values()].filter(({ parent }) => !this.#told.has(parent));
    const due = [...pods.filter((pod) => isAllDue || !deepEqual(pod, before.get(pod.parent))), ...gone];
    let waitMs = this.#allDueMs - clock.monotonic();
    try {
      if (due.length > 0) await runtime.shareOut?.(due);
    } catch {
      [this.#allDueMs, waitMs] = [0, agentLimits.sharesAgainMs]; // The next time all are told.
    }
    if (pods.length > 0) this.#tellIn(waitMs);
  }

  #pods(): (PodCgroup & { containers?: readonly string[] })[] {
    const { machine } = this.parts;
    return [...this.parts.pods()].flatMap((actor) => {
      const cgroup = actor.sandbox?.running ? this.#cgroupOf(actor) : undefined;
      if (!cgroup) return [];
      return [machine.hasUnifiedCgroups ? { ...cgroup, containers: actor.runningIds } : cgroup];
    });
  }

  #cgroupOf({ pod, uid }: PodActor): PodCgroup | undefined {
    const known = this.#cgroups.get(pod);
    if (known) return known;
    const parent = podCgroupParent(this.parts.machine.cgroupDriver, qosOf(pod), uid);
    if (parent === undefined) return undefined;
    const cgroup = { parent, share: podShareOf(pod) };
    this.#cgroups.set(pod, cgroup);
    return cgroup;
  }
}
