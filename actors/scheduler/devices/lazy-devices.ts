/** Loads dynamic resource allocation when the first DeviceClass or the first pod with a claim appears. */
import { ServiceUnavailableError } from '../../../schemas/errors.js';
import { DEVICE_CLASSES } from '../../../schemas/kinds/devices/claims-of-pod.js';
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { PodClaims, PodOnNode } from '../../../schemas/messages/prepared-claims.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { Placement } from '../auction/awards.js';
import type { PodStatusWriter } from '../auction/pod-status-writer.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { runtimeFeature } from '../facts/runtime-features.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import type { PendingPods } from '../queue/pending-pods.js';
import { cause } from '../queue/wake-causes.js';
import { DEVICES_LOADING, type DeviceRules } from './device-rules.js';
import type { DeviceScheduler } from './device-scheduler.js';
import type { DeviceWaits } from './device-waits.js';

const RETRY_DELAY_MS = 1_000;

export interface DeviceDependencies {
  readonly self: ActorContext;
  readonly nodes: View<NodeFacts>;
  readonly unbound: View<UnboundPod>;
  readonly pending: PendingPods;
  readonly statusWriter: PodStatusWriter;
  readonly profiles: ReadonlyMap<string, SchedulerProfile>;
  readonly holdMs: number;
  readonly signal: AbortSignal;
  /** The next step for placements whose claims are reserved. */
  readonly award: (won: readonly Placement[]) => Promise<void>;
  /** The pod is nominated for its node. No bidder has received an award. */
  readonly onNominated: (won: Placement) => void;
  /** Undoes a placement and makes its pod ready. */
  readonly cancel: (won: Placement) => void;
  /** `causes` is a bit mask of `cause`. */
  readonly wake: (causes: number) => void;
}

const classNamesView: ViewSpec<true> = { type: DEVICE_CLASSES, project: () => true, ofTies: () => true };

const hasClaims = ({ features }: PodRequest): boolean => features?.includes(runtimeFeature.resourceClaims) ?? false;

export class LazyDevices {
  #classes!: View<true>;
  #waits: DeviceWaits | undefined;
  #loading: Promise<void> | undefined;

  constructor(private readonly deps: DeviceDependencies) {}

  /** Undefined until it is loaded. */
  get scheduler(): DeviceScheduler | undefined {
    return this.#waits?.scheduler;
  }

  async open(): Promise<void> {
    this.#classes = await this.deps.self.views.of(classNamesView);
  }

  start(): void {
    if (this.#classes.size > 0) void this.#load();
    else
      this.deps.signal.addEventListener(
        'abort',
        this.#classes.onChange(() => void this.#load()),
      );
  }

  #load(): Promise<void> {
    const { self, signal, wake } = this.deps;
    const load = async () => {
      while (!this.#waits && !signal.aborted) {
        try {
          this.#waits = await (await import('./device-waits.js')).DeviceWaits.open(this.deps);
        } catch {
          await sleep(self.clock, RETRY_DELAY_MS, signal).catch(() => {});
        }
      }
      wake(cause.device | cause.nodeAllocatable);
    };
    return (this.#loading ??= load());
  }

  /** Whether each such pod needs its own auction. */
  concerns(request: PodRequest): boolean {
    return hasClaims(request) || request.delegated !== undefined;
  }

  /** Returns the pod with the extended resources marked that a DeviceClass provides. */
  delegate<P extends { readonly request: PodRequest }>(pod: P): P {
    const request = this.scheduler?.delegate(pod.request) ?? pod.request;
    return request === pod.request ? pod : { ...pod, request };
  }

  /** Like `delegate`, but first waits for a load that is in progress. */
  async delegateWhenLoaded<P extends { readonly request: PodRequest }>(pod: P): Promise<P> {
    if (this.#loading && Object.keys(pod.request.others).length > 0) await this.#loading;
    return this.delegate(pod);
  }

  /** Returns the pods that can be auctioned now, delegated, and parks the others. */
  admit(pods: readonly UnboundPod[]): readonly UnboundPod[] {
    const waits = this.#waits;
    if (waits) return pods.map((pod) => this.delegate(pod)).filter((pod) => !waits.parkIfEarly(pod));
    if (!pods.some(({ request }) => hasClaims(request))) return pods;
    void this.#load();
    for (const pod of pods) if (hasClaims(pod.request)) this.deps.pending.park(pod, cause.device);
    return pods.filter(({ request }) => !hasClaims(request));
  }

  /** Returns undefined if claims do not restrict the pod. */
  rulesFor(pod: UnboundPod, profile: SchedulerProfile): DeviceRules | undefined {
    if (this.scheduler) return this.scheduler.rulesFor(pod, profile);
    return hasClaims(pod.request) ? DEVICES_LOADING : undefined;
  }

  awardOrWait(won: readonly Placement[]): Promise<void> {
    return this.#waits ? this.#waits.awardOrWait(won) : this.deps.award(won);
  }

  /** Call for pods that fit nowhere. */
  deallocate(pods: readonly UnboundPod[]): void {
    const { scheduler } = this;
    if (scheduler) for (const pod of pods) scheduler.deallocate(pod, this.deps.profiles.get(pod.request.profile)!);
  }

  async podClaims(message: PodOnNode): Promise<PodClaims> {
    await this.#load();
    if (!this.scheduler) throw new ServiceUnavailableError(DEVICES_LOADING.rejection);
    return this.scheduler.podClaims(message);
  }
}
