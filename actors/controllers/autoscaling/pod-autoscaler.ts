/** Scales workloads by resource usage and adapter metrics. Evaluates each HorizontalPodAutoscaler every 15 seconds. */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import type { MemberBids } from '../../../runtime/reconcile/member-bids.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import type { UsageReader } from '../../../runtime/usage/usage-reader.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { StatusError } from '../../../schemas/errors.js';
import type { Share } from '../../../schemas/federation/allocation.js';
import { isFederated } from '../../../schemas/federation/federated-namespace.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { HorizontalPodAutoscaler, KubeObject, Namespace, ObjectKey } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { namespacesView } from '../namespaces/namespace-view.js';
import { isRoutine, messageOf } from '../write-errors.js';
import { withFailedRescale, withSuccessfulRescale, withUnchangedScale, withoutTarget } from './able-to-scale.js';
import {
  decideByMetrics,
  type Decision,
  toleranceOf,
  decideWithoutMetrics,
  decideWithoutPods,
} from './autoscaler-decision.js';
import { hasScaledToZero, statusAfter, withScaledToZero } from './autoscaler-status.js';
import { initialSchedule, alignToSecond } from './sync-schedule.js';
import { adapterOutcome } from './adapter-outcome.js';
import type { MetricAdapters } from './metric-adapters.js';
import { resourceOutcome } from './metric-outcome.js';
import { type MeteredPod, meteredPodsView } from './metered-pod.js';
import { isMinorChange } from './minor-change.js';
import { RecentUsages } from './recent-usages.js';
import { RepeatedWarnings } from './repeated-warnings.js';
import { resize, type ScaleTarget, targetOf } from './scale-target.js';
import { initialHistory, type ScalingHistory, withChange } from './scaling-history.js';
import { TargetSelectors } from './target-selectors.js';

const AUTOSCALERS = 'horizontalpodautoscalers.autoscaling';
const SYNC_PERIOD_MS = 15_000;
/**
 * Retry interval while a new autoscaler fails, usually for lack of metrics. Tools that wait for a rollout treat it as
 * broken until then.
 */
const STARTUP_RETRY_MS = 5_000;
const STARTUP_PERIOD_MS = 60_000;
/** After a restart of the control plane, metrics are missing until the nodes have reconnected. */
const RECONNECT_MS = 30_000;
/** How stale the metrics in a status may become if they have changed only slightly. */
const STATUS_AGE_MAX_MS = 60_000;

const isAutoscaler = (object: KubeObject): object is HorizontalPodAutoscaler =>
  object.kind === 'HorizontalPodAutoscaler';

const autoscalersView: ViewSpec<HorizontalPodAutoscaler> = {
  type: AUTOSCALERS,
  project: (object) => (isAutoscaler(object) ? object : undefined),
};

/** Returns the error's message. Rethrows transient errors, so that the key is retried. */
function permanentErrorMessage(error: unknown): string {
  if (error instanceof StatusError && [503, 504].includes(error.code)) throw error;
  return messageOf(error);
}

/** `shares` is set if a federation divides the replicas among its members. */
type Target = ScaleTarget & { readonly shares: readonly Share[] | undefined };

const loadDivided = () => import('./divided-metrics.js');

/** In-memory state of an autoscaler. */
interface AutoscalerState {
  readonly uid: string;
  memory: ScalingHistory;
  /** When its status was last written. */
  writtenMs: number;
}

export class PodAutoscaler implements Controller {
  readonly name = 'horizontal-pod-autoscaler';
  readonly home = podsHome;
  readonly concurrency = 16;
  readonly #selectors = new TargetSelectors();
  readonly #states = new Map<ObjectKey, AutoscalerState>();
  /** Autoscalers that were active when this controller started, and have not found their metrics since. */
  readonly #resuming = new Set<ObjectKey>();
  #startedMs = 0;
  #context!: ControllerContext;
  #autoscalers!: View<HorizontalPodAutoscaler>;
  #namespaces: View<Namespace> | undefined;
  #usages!: RecentUsages;
  #warnings!: RepeatedWarnings;
  #pods: Promise<View<MeteredPod>> | undefined;

  constructor(
    private readonly kinds: KindCatalog,
    private readonly reader: Pick<UsageReader, 'of'>,
    private readonly adapters: Pick<MetricAdapters, 'query'>,
    /** Without it, federated namespaces are treated like any other. */
    private readonly members?: Pick<MemberBids, 'measure'>,
  ) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#usages = new RecentUsages(this.reader, context.clock);
    this.#warnings = new RepeatedWarnings(context.events, context.clock);
    this.#namespaces = this.members && (await context.views.of(namespacesView));
    this.#autoscalers = await context.views.of(autoscalersView);
    context.watchChanges(this.#autoscalers, ({ key, before, after }) =>
      before && after && deepEqual(before.spec, after.spec) ? [] : [key],
    );
    this.#startedMs = context.clock.monotonic();
    for (const [key, { status }] of this.#autoscalers.all())
      if (conditionOf(status?.conditions, 'ScalingActive')?.status === 'True') this.#resuming.add(key);
    const { afterMs, untouched } = initialSchedule(this.#autoscalers.all(), SYNC_PERIOD_MS);
    for (const [key, ms] of afterMs) context.enqueue(key, ms);
    if (untouched.length === 0) return;
    const fields = { controller: this.name, count: untouched.length, first: untouched.slice(0, 10) };
    context.logger.info(fields, `existing ${AUTOSCALERS} were inactive until now and will start scaling one at a time`);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const autoscaler = this.#autoscalers.get(key);
    if (!autoscaler || autoscaler.metadata.deletionTimestamp) {
      this.#forget(key);
      return done;
    }
    const isOfHub = await this.#isFederated(autoscaler.metadata.namespace!);
    const shares = isOfHub ? await (await loadDivided()).readShares(autoscaler, this.kinds, client) : undefined;
    if (isOfHub && !shares) {
      this.#forget(key);
      return again(this.#isNew(autoscaler) ? STARTUP_RETRY_MS : SYNC_PERIOD_MS);
    }
    const target = await targetOf(autoscaler, this.kinds, client).catch(permanentErrorMessage);
    const current = typeof target === 'string' ? (autoscaler.status?.currentReplicas ?? 0) : target.replicas;
    const decision =
      typeof target === 'string'
        ? withoutTarget(current, target)
        : await this.#applyDecision(key, autoscaler, { ...target, shares }, client);
    const isEarly = this.#context.clock.monotonic() - this.#startedMs < RECONNECT_MS;
    if (decision.isFailed && isEarly && this.#resuming.has(key)) return again(STARTUP_RETRY_MS);
    this.#resuming.delete(key);
    for (const [reason, message] of decision.warnings ?? []) this.#warnings.record(autoscaler, reason, message);
    await this.#writeStatus(key, autoscaler, current, decision, client);
    const pauseMs = decision.isFailed && this.#isNew(autoscaler) ? STARTUP_RETRY_MS : SYNC_PERIOD_MS;
    return again(alignToSecond(pauseMs, this.#context.clock.monotonic()));
  }

  /** The view of namespaces may be behind that of autoscalers. */
  async #isFederated(namespace: string): Promise<boolean> {
    if (!this.#namespaces?.get(namespace)) await this.#namespaces?.fresh();
    return isFederated(this.#namespaces?.get(namespace)?.metadata);
  }

  #forget(key: ObjectKey): void {
    this.#selectors.forget(key);
    this.#states.delete(key);
    this.#resuming.delete(key);
  }

  #isNew({ metadata }: HorizontalPodAutoscaler): boolean {
    return this.#context.clock.now() - parseTime(metadata.creationTimestamp) < STARTUP_PERIOD_MS;
  }

  async #decide(key: ObjectKey, autoscaler: HorizontalPodAutoscaler, target: Target): Promise<Decision> {
    const { spec, metadata } = autoscaler;
    const { replicas, present, selector, shares } = target;
    const { namespace = '' } = metadata;
    const state = this.#stateOf(key, autoscaler, replicas);
    const simple = decideWithoutMetrics(spec!, replicas, hasScaledToZero(autoscaler.status));
    if (simple) return simple;
    if (selector === '') {
      const message = "the HPA target's scale is missing a selector";
      return decideWithoutPods(replicas, 'InvalidSelector', message, ['SelectorRequired', 'selector is required']);
    }
    const metrics = spec!.metrics ?? [];
    const divided =
      shares &&
      (await (await loadDivided()).measureDivided(this.members!, this.kinds, { namespace, selector, metrics, shares }));
    if (divided?.warning) this.#warnings.record(autoscaler, 'FailedGetMemberMetrics', divided.warning);
    const pods = divided?.pods ?? this.#selectors.select(key, namespace, selector, await this.#podsView());
    if (typeof pods === 'string') return decideWithoutPods(replicas, 'InvalidSelector', pods);
    const autoscalers = this.#selectors.autoscalersOf(pods);
    if (autoscalers.size > 1) {
      const message = `pods by selector ${selector} are controlled by multiple HPAs: [${[...autoscalers].sort().join(' ')}]`;
      return decideWithoutPods(replicas, 'AmbiguousSelector', message);
    }
    const isMeasured = metrics.some(({ resource, containerResource }) => resource ?? containerResource);
    const usages = divided?.usages ?? (await this.#usages.of(isMeasured ? pods : []));
    const nowMs = this.#context.clock.now();
    const measured = { namespace, pods, usages, replicas, present, tolerance: toleranceOf(spec!), nowMs };
    const outcomes = await Promise.all(
      metrics.map(async (metric) => {
        const outcome = resourceOutcome(metric, measured);
        if (outcome) return outcome;
        return adapterOutcome(
          metric,
          measured,
          divided?.responses.get(metric) ??
            (await this.adapters.query(metric, { namespace, podSelector: selector, pods, views: this.#context.views })),
        );
      }),
    );
    const decision = decideByMetrics(spec!, replicas, outcomes, state.memory, this.#context.clock.monotonic());
    if (decision.memory) state.memory = decision.memory;
    return decision;
  }

  #stateOf(key: ObjectKey, { metadata: { uid }, status }: HorizontalPodAutoscaler, replicas: number): AutoscalerState {
    const state = this.#states.get(key);
    if (state?.uid === uid) return state;
    // The history uses monotonic time. Otherwise setting the clock back would delay scale-down by as much.
    const { clock } = this.#context;
    const agoMs = status?.lastScaleTime ? Math.max(0, clock.now() - parseTime(status.lastScaleTime)) : undefined;
    const nowMs = clock.monotonic();
    const memory = initialHistory(replicas, agoMs === undefined ? undefined : nowMs - agoMs, nowMs);
    const first = { uid, memory, writtenMs: Number.NEGATIVE_INFINITY };
    this.#states.set(key, first);
    return first;
  }

  #podsView(): Promise<View<MeteredPod>> {
    this.#pods ??= this.#context.views.of(meteredPodsView).catch((error: unknown) => {
      this.#pods = undefined; // The store was unavailable. The next evaluation retries.
      throw error;
    });
    return this.#pods;
  }

  /** Decides and rescales. Returns the decision with its result. Throws ConflictError if the target has changed. */
  async #applyDecision(
    key: ObjectKey,
    autoscaler: HorizontalPodAutoscaler,
    target: Target,
    client: ResourceClient,
  ): Promise<Decision> {
    const decision = await this.#decide(key, autoscaler, target);
    const { replicas, reason } = decision;
    if (reason === '') return withUnchangedScale(decision);
    // Recorded first. Otherwise a crash would leave the target at zero, where it would count as paused for ever.
    if (replicas === 0)
      await client.updateStatus<HorizontalPodAutoscaler>(AUTOSCALERS, key, autoscaler.metadata.uid, ({ status }) =>
        withScaledToZero(status, this.#context.clock.now()),
      );
    try {
      await resize(target, replicas, client);
    } catch (error) {
      if (isRoutine(error)) throw error;
      return withFailedRescale(decision, messageOf(error));
    }
    const { events, clock } = this.#context;
    events.record(autoscaler, 'Normal', 'SuccessfulRescale', `New size: ${replicas}; reason: ${reason}`);
    const state = this.#states.get(key);
    if (state) state.memory = withChange(state.memory, replicas - target.replicas, clock.monotonic());
    return withSuccessfulRescale(decision);
  }

  async #writeStatus(
    key: ObjectKey,
    autoscaler: HorizontalPodAutoscaler,
    current: number,
    decision: Decision,
    client: ResourceClient,
  ): Promise<void> {
    const nowMs = this.#context.clock.monotonic();
    const { uid, resourceVersion, generation } = autoscaler.metadata;
    const status = statusAfter(autoscaler.status, current, decision, this.#context.clock.now());
    if (generation) status.observedGeneration = generation;
    const state = this.#states.get(key);
    const isRecent = state !== undefined && nowMs - state.writtenMs < STATUS_AGE_MAX_MS;
    if (isRecent ? isMinorChange(autoscaler.status, status) : deepEqual(status, autoscaler.status)) return;
    // Scaling to zero has just written the status.
    const preconditions = current > 0 && decision.replicas === 0 ? { uid } : { uid, resourceVersion };
    await client.replace(AUTOSCALERS, { ...autoscaler, status } as KubeObject, { target: 'status', preconditions });
    if (state) state.writtenMs = nowMs;
  }
}
