/**
 * Holds pods before their auction while their claims are being generated, and after it until their claims are allocated
 * and their devices' binding conditions are met.
 */
import { podClaimsOf } from '../../../schemas/kinds/devices/claims-of-pod.js';
import { keyOf, type Pod } from '../../../schemas/meta/object.js';
import type { Timer } from '../../../runtime/process/clock.js';
import type { Placement } from '../auction/awards.js';
import { waitBriefly } from '../queue/wait-briefly.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import { setNominatedNode } from '../queue/nominations.js';
import { ANY_CAUSE, cause } from '../queue/wake-causes.js';
import { waitUntilObserved } from '../volumes/volume-binder.js';
import { followDevices } from './device-events.js';
import { DeviceScheduler } from './device-scheduler.js';
import { openDeviceViews } from './device-views.js';
import type { DeviceDependencies } from './lazy-devices.js';

/** A claim is usually generated within milliseconds. Only after this time is its pod reported as unschedulable. */
const GENERATION_WAIT_MS = 3_000;

export class DeviceWaits {
  /** By pod UID. The entry of a pod whose claim is overdue stays until the pod has left the queue. */
  readonly #timers = new Map<string, { readonly timer: Timer; isOverdue: boolean }>();

  private constructor(
    readonly scheduler: DeviceScheduler,
    private readonly deps: DeviceDependencies,
  ) {}

  static async open(deps: DeviceDependencies): Promise<DeviceWaits> {
    const { self, signal, wake, unbound } = deps;
    const views = await openDeviceViews(self.views);
    signal.throwIfAborted();
    const scheduler = new DeviceScheduler({ ...deps, views, wake: () => wake(cause.device) });
    const waits = new DeviceWaits(scheduler, deps);
    const unfollow = followDevices(scheduler, {
      retry: ({ metadata }) => waits.#retry(metadata.uid),
      classChanged: () => wake(cause.nodeAllocatable),
    });
    const unsubscribe = unbound.onChange(({ before, after }) => {
      if (before && before.uid !== after?.uid) waits.#cancelTimer(before.uid);
    });
    signal.addEventListener('abort', () => {
      unfollow();
      unsubscribe();
      for (const { timer } of waits.#timers.values()) timer.cancel();
    });
    scheduler.start();
    return waits;
  }

  /** Parks the pod, and returns true, if its auction would only report a state that is about to change. */
  parkIfEarly(pod: UnboundPod): boolean {
    const object = this.scheduler.podOf(pod);
    if (!object) return false;
    const isEarly = !this.#timers.get(pod.uid)?.isOverdue && this.#awaitsGeneration(object);
    if (isEarly && !this.#timers.has(pod.uid)) this.#retryAfter(pod.uid, GENERATION_WAIT_MS);
    if (!isEarly && this.scheduler.isReady()) return false;
    this.deps.pending.park(pod, cause.device);
    return true;
  }

  #awaitsGeneration(pod: Pod): boolean {
    const { claims } = this.scheduler.state.views;
    return podClaimsOf(pod).some(
      ({ name, template }) => template && !claims.get(keyOf(pod.metadata.namespace, name ?? '')),
    );
  }

  /** Passes the placements on once their claims are reserved, which normally happens before this resolves. */
  awardOrWait(won: readonly Placement[]): Promise<void> {
    const { self, award } = this.deps;
    if (!won.some(({ pod }) => this.scheduler.hasChosen(pod.uid))) return award(won);
    const awarded = Promise.all(won.map((each) => this.#commit(each))).then((ready) => award(ready.flat()));
    return waitBriefly(self.clock, awarded);
  }

  /** Returns the placement if the pod can be bound now. Never rejects. */
  async #commit(won: Placement): Promise<Placement[]> {
    const { pod } = won;
    if (!this.scheduler.hasChosen(pod.uid)) return [won];
    const failure = await this.scheduler.commit(pod.uid);
    if (failure !== undefined) this.#fail(won, failure);
    else if (this.#bindingOf(pod).kind === 'ready') return [won];
    else await this.#nominate(won).catch((error: Error) => this.#fail(won, error.message));
    return [];
  }

  #bindingOf(pod: UnboundPod) {
    const object = this.scheduler.podOf(pod);
    const profile = this.deps.profiles.get(pod.request.profile)!;
    return object ? this.scheduler.bindingOf(object, profile) : ({ kind: 'ready' } as const);
  }

  /** The pod is auctioned again when its claim changes, or when its devices have taken too long. */
  async #nominate(won: Placement): Promise<void> {
    const { self, unbound, pending, onNominated } = this.deps;
    const { pod, node } = won;
    const written = await setNominatedNode(self.client, pod, node);
    await waitUntilObserved(unbound, written);
    const { namespace, name, uid, request } = pod;
    if (written) {
      const message = `waiting for binding conditions for device on node ${node}`;
      const involved = { apiVersion: 'v1', kind: 'Pod', namespace, name, uid };
      self.events.record({
        involved,
        type: 'Normal',
        reason: 'BindingConditionsPending',
        message,
        component: request.profile,
      });
    }
    pending.cancelAward(uid);
    pending.park(pod, cause.time);
    onNominated(won);
    const binding = this.#bindingOf(pod);
    if (binding.kind === 'pending') this.#retryAfter(uid, binding.leftMs);
    else this.#retry(uid);
  }

  #fail(won: Placement, reason: string): void {
    const { pending, cancel, statusWriter } = this.deps;
    cancel(won);
    pending.wait(won.pod, ANY_CAUSE);
    statusWriter.failed(won.pod, new Error(reason));
    this.#retry(won.pod.uid);
  }

  #retry(uid: string): void {
    this.deps.pending.retry(uid);
    this.deps.wake(0);
  }

  #retryAfter(uid: string, ms: number): void {
    this.#cancelTimer(uid);
    if (this.deps.signal.aborted) return;
    const timer = this.deps.self.clock.after(Math.ceil(ms), () => {
      this.#timers.set(uid, { timer, isOverdue: true });
      this.#retry(uid);
    });
    this.#timers.set(uid, { timer, isOverdue: false });
  }

  #cancelTimer(uid: string): void {
    this.#timers.get(uid)?.timer.cancel();
    this.#timers.delete(uid);
  }
}
