/**
 * Dynamic resource allocation in the auctioneer, which is the only writer of allocations. Bidders get a verdict for each
 * node with the call for bids, and the devices are chosen when the pod has won a node.
 */
import { ServiceUnavailableError } from '../../../schemas/errors.js';
import { usesClaims } from '../../../schemas/kinds/devices/claims-of-pod.js';
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { PodClaims, PodOnNode } from '../../../schemas/messages/prepared-claims.js';
import type { Guard } from '../../../schemas/messages/resource.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import { keyOf, keyOfObject, type Pod } from '../../../schemas/meta/object.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import type { View } from '../../../runtime/views/view.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { podRequestOf } from '../facts/pod-request.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import { compiledProfile } from '../profiles/compiled-profile.js';
import { type BindingState, bindingStateOf } from './binding-conditions.js';
import { BoundPods } from './bound-pods.js';
import { ClaimWriter } from './claim-writer.js';
import { claimsToPrepare } from './claims-to-prepare.js';
import { DEVICES_LOADING, type DeviceRules } from './device-rules.js';
import { type DevicePlan, DeviceState } from './device-state.js';
import type { DeviceViews } from './device-views.js';
import { classOfResource } from './extended-resources.js';
import { NodeSurvey } from './node-survey.js';
import { claimsIn, findExtendedClaim } from './pod-needs.js';

const SCORE_MAX = 100;
/** Kubernetes' default for `bindingTimeout`. */
const BINDING_TIMEOUT_MS = 600_000;

interface DeviceSchedulerDependencies {
  readonly self: ActorContext;
  readonly views: DeviceViews;
  readonly nodes: View<NodeFacts>;
  readonly holdMs: number;
  readonly signal: AbortSignal;
  /** Devices may have become available. */
  wake(): void;
}

type Scheduled = Pick<UnboundPod, 'key' | 'uid' | 'request'>;

export class DeviceScheduler {
  readonly state: DeviceState;
  readonly bound: BoundPods;
  readonly #survey: NodeSurvey;
  readonly #writer: ClaimWriter;
  /** By pod UID: the plan for the node that it has won and the guard at that time, or why there is no plan. */
  readonly #chosen = new Map<string, { readonly plan: DevicePlan; readonly guard: Guard } | string>();

  constructor(private readonly deps: DeviceSchedulerDependencies) {
    const { self, views, signal } = deps;
    const state = (this.state = new DeviceState(views, (uid) => this.#survey.devicesOf(uid)));
    const survey = (this.#survey = new NodeSurvey({ ...deps, state, onChange: () => this.wake() }));
    this.#writer = new ClaimWriter(self, views, signal, () => this.isReady() && this.wake());
    const allocate = (pod: Pod, hasExtendedClaim: boolean) => this.#allocateBound(pod, hasExtendedClaim);
    this.bound = new BoundPods({ self, state, survey, signal, allocate, isReady: () => this.isReady() });
  }

  start(): void {
    void this.#writer.acquire();
  }

  wake(): void {
    this.bound.retry();
    this.deps.wake();
  }

  /** False while it is not known which devices are in use. `wake` is called when that changes. */
  isReady(): boolean {
    return this.#writer.guard !== undefined && this.#survey.check();
  }

  /** Returns the pod's object if its placement depends on claims. */
  podOf({ key, uid, request }: Scheduled): Pod | undefined {
    const pod = this.deps.views.pods.get(key);
    if (pod?.metadata.uid !== uid) return undefined;
    return request.delegated || usesClaims(pod) || findExtendedClaim(this.deps.views.claims, pod) ? pod : undefined;
  }

  /** Marks the request's extended resources that a DeviceClass provides. */
  delegate(request: PodRequest): PodRequest {
    const isProvided = (name: string) => request.others[name]! > 0 && classOfResource(this.deps.views.classes, name);
    const delegated = Object.keys(request.others).filter(isProvided).sort();
    return delegated.length > 0 ? { ...request, delegated } : request;
  }

  /** Returns undefined if claims do not restrict the pod. */
  rulesFor(scheduled: Scheduled, profile: SchedulerProfile): DeviceRules | undefined {
    const pod = this.podOf(scheduled);
    if (!pod || !profile.filters.includes('DynamicResources')) return undefined;
    if (!this.isReady()) return DEVICES_LOADING;
    const { request } = scheduled;
    const binding = this.bindingOf(pod, profile);
    const compiled = compiledProfile(profile);
    const nodes = [...this.deps.nodes.all()].flatMap(([, node]) =>
      compiled.checkEligibility(node, request) ? [] : [node],
    );
    const verdicts =
      binding.kind === 'failed' ? binding.reason : this.state.assess(pod, request.delegated ?? [], nodes);
    if (typeof verdicts === 'string') return { rejection: verdicts, check: () => verdicts };
    const best = [...verdicts.values()].reduce((max, { preference = 0 }) => Math.max(max, preference), 0);
    const factor = best > 0 ? ((profile.scores['DynamicResources'] ?? 0) * SCORE_MAX) / best : 0;
    return {
      check: ({ name }) => verdicts.get(name)?.reason,
      ...(factor > 0 && { score: (name) => Math.floor((verdicts.get(name)?.preference ?? 0) * factor) }),
    };
  }

  bindingOf(pod: Pod, { deviceBindingTimeoutMs = BINDING_TIMEOUT_MS }: SchedulerProfile): BindingState {
    const nowMs = this.deps.self.clock.now();
    const states = claimsIn(this.deps.views, pod).map((claim) => bindingStateOf(claim, nowMs, deviceBindingTimeoutMs));
    const find = (kind: BindingState['kind']) => states.find((state) => state.kind === kind);
    return find('failed') ?? find('pending') ?? { kind: 'ready' };
  }

  /** Chooses the devices of a pod that has won a node. `commit` or `forget` must follow. */
  choose(scheduled: Scheduled, node: string): void {
    const pod = this.podOf(scheduled);
    if (pod) this.#choose(pod, scheduled.request.delegated ?? [], node);
  }

  #choose(pod: Pod, delegated: readonly string[], name: string): void {
    const [node, guard] = [this.deps.nodes.get(name), this.isReady() ? this.#writer.guard : undefined];
    const plan = node && guard ? this.state.plan(pod, delegated, node) : `the devices of node ${name} are not known`;
    this.#chosen.set(pod.metadata.uid, typeof plan === 'string' ? plan : { plan, guard: guard! });
  }

  hasChosen(uid: string): boolean {
    return this.#chosen.has(uid);
  }

  /** Cancels a choice that was not committed. */
  forget(uid: string): void {
    const chosen = this.#chosen.get(uid);
    this.#chosen.delete(uid);
    if (typeof chosen === 'object') this.state.forget(chosen.plan);
  }

  /** Writes the pod's choice to its claims. Returns why that failed. Never rejects. */
  async commit(uid: string): Promise<string | undefined> {
    const chosen = this.#chosen.get(uid);
    this.#chosen.delete(uid);
    if (typeof chosen !== 'object') return chosen;
    const { plan, guard } = chosen;
    const failure = await this.#writer.commit(plan, guard).then(
      () => undefined,
      (error: Error) => `failed to allocate the pod's claims: ${error.message}`,
    );
    this.state.forget(plan);
    const isAllocated = plan.claims.every(
      ({ claim }) => this.deps.views.claims.get(keyOfObject(claim))?.status?.allocation,
    );
    if (!isAllocated) this.deps.wake();
    return failure;
  }

  #allocateBound(pod: Pod, hasExtendedClaim: boolean): Promise<string | undefined> {
    const { delegated = [] } = hasExtendedClaim ? this.delegate(podRequestOf(pod)) : {};
    this.#choose(pod, delegated, pod.spec.nodeName!);
    return this.commit(pod.metadata.uid);
  }

  /** Frees the claims that tie an unschedulable pod to some nodes, so that its next attempt can choose others. */
  deallocate(scheduled: Scheduled, profile: SchedulerProfile): void {
    const [pod, { guard }] = [this.podOf(scheduled), this.#writer];
    if (!pod || pod.spec.nodeName || !guard || !this.isReady()) return;
    const hasFailed = this.bindingOf(pod, profile).kind === 'failed';
    const extended = findExtendedClaim(this.deps.views.claims, pod);
    for (const claim of claimsIn(this.deps.views, pod)) {
      const { metadata, status } = claim;
      const isInTheWay =
        claim === extended || hasFailed || metadata.deletionTimestamp || status?.allocation?.nodeSelector;
      if (!isInTheWay || this.#survey.devicesOf(metadata.uid)) continue;
      this.#writer.deallocate(claim, pod, guard, claim === extended);
    }
  }

  /** See `AuctioneerProtocol.podClaims`. */
  async podClaims({ namespace, pod: { name, uid } }: PodOnNode): Promise<PodClaims> {
    const { claims, pods } = this.deps.views;
    await Promise.all([claims.fresh(), pods.fresh()]);
    if (!this.isReady()) throw new ServiceUnavailableError(DEVICES_LOADING.rejection);
    const key = keyOf(namespace, name);
    const pod = pods.get(key);
    if (pod?.metadata.uid !== uid || !pod.spec.nodeName) throw new ServiceUnavailableError('the pod is not bound');
    const result = claimsToPrepare(this.state, this.#survey, pod);
    if (typeof result === 'string') throw new ServiceUnavailableError(this.bound.reasonOf(key) ?? result);
    return result;
  }
}
