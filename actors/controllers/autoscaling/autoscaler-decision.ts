/**
 * Decides a HorizontalPodAutoscaler's replica count and conditions from the observed state:
 * https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/. Pure.
 */
import type { IMetricStatus } from '../../../schemas/api/autoscaling-v2.js';
import { milliOf } from '../../../schemas/meta/quantity.js';
import type { HorizontalPodAutoscaler } from '../../../schemas/meta/object.js';
import type { MetricFailure, MetricOutcome, MetricProposal } from './metric-outcome.js';
import type { Tolerance } from './replica-proposal.js';
import { type ScalingHistory, withProposal } from './scaling-history.js';
import { applyScalingRules } from './scaling-rules.js';

export type AutoscalerSpec = NonNullable<HorizontalPodAutoscaler['spec']>;

/** A condition of a HorizontalPodAutoscaler. */
export interface ScalingCondition {
  readonly type: 'AbleToScale' | 'ScalingActive' | 'ScalingLimited' | 'ScaledToZero';
  readonly status: 'True' | 'False';
  readonly reason: string;
  readonly message: string;
}

export interface Decision {
  readonly replicas: number;
  /** The reason for rescaling, or '' if the size does not change. */
  readonly reason: string;
  readonly conditions: readonly ScalingCondition[];
  readonly metrics?: readonly IMetricStatus[];
  readonly warnings?: readonly (readonly [reason: string, message: string])[];
  readonly memory?: ScalingHistory;
  /** Reading the target, computing the replica count or rescaling failed. */
  readonly isFailed?: boolean;
}

const TOLERANCE = 0.1;

export function toleranceOf({ behavior }: AutoscalerSpec): Tolerance {
  const share = (tolerance: string | number | undefined) =>
    tolerance === undefined ? TOLERANCE : milliOf(tolerance) / 1000;
  return { up: share(behavior?.scaleUp?.tolerance), down: share(behavior?.scaleDown?.tolerance) };
}

/**
 * Returns the decision that follows from the replica count alone, or undefined if metrics are needed. A target that
 * somebody else has scaled to zero is paused, and stays so.
 */
export function decideWithoutMetrics(
  { minReplicas = 1, maxReplicas }: AutoscalerSpec,
  current: number,
  hasScaledToZero = false,
): Decision | undefined {
  const moved = (replicas: number, reason: string): Decision => ({ replicas, reason, conditions: [] });
  if (current > maxReplicas) return moved(maxReplicas, 'Current number of replicas above Spec.MaxReplicas');
  if (current === 0 && !hasScaledToZero) {
    const message = 'scaling is disabled since the replica count of the target is zero';
    const disabled: ScalingCondition = { type: 'ScalingActive', status: 'False', reason: 'ScalingDisabled', message };
    return { replicas: 0, reason: '', conditions: [disabled] };
  }
  if (current < minReplicas) return moved(minReplicas, 'Current number of replicas below Spec.MinReplicas');
  return undefined;
}

/** The decision when the selector is missing, invalid or ambiguous. `event` is given if its wording differs. */
export function decideWithoutPods(
  current: number,
  reason: string,
  message: string,
  event: readonly [reason: string, message: string] = [reason, message],
): Decision {
  const warnings = [event, ['FailedComputeMetricsReplicas', event[1]]] as const;
  const conditions = [{ type: 'ScalingActive', status: 'False', reason, message }] as const;
  return { replicas: current, reason: '', isFailed: true, conditions, warnings, metrics: [] };
}

/** Decides by the highest proposal of all metrics. `current` is the target's `spec.replicas`. */
export function decideByMetrics(
  spec: AutoscalerSpec,
  current: number,
  outcomes: readonly MetricOutcome[],
  memory: ScalingHistory,
  nowMs: number,
): Decision {
  const proposals = outcomes.filter((outcome): outcome is MetricProposal => 'replicas' in outcome);
  const failures = outcomes.filter((outcome): outcome is MetricFailure => 'reason' in outcome);
  const metrics = outcomes.map((outcome) => ('status' in outcome ? outcome.status : { type: '' }));
  const highest = proposals.reduce<MetricProposal | undefined>(
    (first, proposal) => (first && first.replicas >= proposal.replicas ? first : proposal),
    undefined,
  );
  const warnings = failures.map(({ reason, message }) => [reason, message] as const);
  // Never scale down while a metric is failing: it might have proposed more replicas.
  if (!highest || (failures.length > 0 && highest.replicas < current))
    return failedDecision(current, failures, outcomes.length, { metrics, warnings });
  const { replicas: proposed, name } = highest;
  const { minReplicas: min = 1, maxReplicas: max } = spec;
  const { replicas, ableToScale, limit, isLimited } = applyScalingRules(
    spec.behavior,
    { current, proposed, min, max },
    memory,
    nowMs,
  );
  const problem = proposed > current ? `${name} above target` : 'All metrics below target';
  const found = `the HPA was able to successfully calculate a replica count from ${name}`;
  return {
    replicas,
    reason: replicas === current ? '' : problem,
    conditions: [
      { type: 'AbleToScale', status: 'True', reason: ableToScale[0], message: ableToScale[1] },
      { type: 'ScalingActive', status: 'True', reason: 'ValidMetricFound', message: found },
      { type: 'ScalingLimited', status: isLimited ? 'True' : 'False', reason: limit[0], message: limit[1] },
    ],
    metrics,
    warnings,
    memory: withProposal(memory, proposed, nowMs),
  };
}

function failedDecision(
  replicas: number,
  failures: readonly MetricFailure[],
  count: number,
  seen: Required<Pick<Decision, 'metrics' | 'warnings'>>,
): Decision {
  const { reason = '', message = '', whole = '' } = failures[0] ?? {};
  const summary = `invalid metrics (${failures.length} invalid out of ${count}), first error is: ${whole}`;
  const problem = `the HPA was unable to compute the replica count: ${message}`;
  return {
    replicas,
    reason: '',
    isFailed: true,
    conditions: [{ type: 'ScalingActive', status: 'False', reason, message: problem }],
    metrics: seen.metrics,
    warnings: [...seen.warnings, ['FailedComputeMetricsReplicas', summary]],
  };
}
