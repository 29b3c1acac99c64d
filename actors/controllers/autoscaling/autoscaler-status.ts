/** Builds a HorizontalPodAutoscaler's status. Pure. */
import { conditionOf } from '../../../schemas/meta/conditions.js';
import { formatTime } from '../../../schemas/meta/time.js';
import type { HorizontalPodAutoscaler } from '../../../schemas/meta/object.js';
import type { Decision, ScalingCondition } from './autoscaler-decision.js';

type Status = NonNullable<HorizontalPodAutoscaler['status']>;
type Condition = NonNullable<Status['conditions']>[number];

/** Keeps conditions in the order of first appearance, which Argo CD relies on. Other conditions are preserved. */
function withConditions(
  known: readonly Condition[] = [],
  stated: readonly ScalingCondition[],
  nowMs: number,
): Condition[] {
  const conditions = [...known];
  for (const next of stated) {
    const at = conditions.findIndex(({ type }) => type === next.type);
    const before = conditions[at];
    const isSame = before?.status === next.status && before.lastTransitionTime !== undefined;
    const condition = { ...next, lastTransitionTime: isSame ? before.lastTransitionTime : formatTime(nowMs) };
    if (before) conditions[at] = condition;
    else conditions.push(condition);
  }
  return conditions;
}

const AT_ZERO: ScalingCondition = {
  type: 'ScaledToZero',
  status: 'True',
  reason: 'ScaledToZero',
  message: 'the HPA controller scaled the workload to zero',
};
const ABOVE_ZERO: ScalingCondition = {
  type: 'ScaledToZero',
  status: 'False',
  reason: 'NotScaledToZero',
  message: 'the HPA controller did not scale the workload to zero',
};

export const hasScaledToZero = (status: Status | undefined): boolean =>
  conditionOf(status?.conditions, AT_ZERO.type)?.status === 'True';

export const withScaledToZero = (status: Status | undefined, nowMs: number): Status => ({
  desiredReplicas: 0,
  ...status,
  conditions: withConditions(status?.conditions, [AT_ZERO], nowMs),
});

/** The condition appears when the target is first scaled to zero. */
function zeroConditions(status: Status | undefined, current: number, { replicas, reason, isFailed }: Decision) {
  if (reason && replicas === 0) return [AT_ZERO];
  // While the target cannot be read, `current` is the last known count, which may precede the scaling to zero.
  if (!reason && (current === 0 || isFailed)) return [];
  return hasScaledToZero(status) ? [ABOVE_ZERO] : [];
}

/** `current` is the replica count before the decision. */
export function statusAfter(status: Status | undefined, current: number, decision: Decision, nowMs: number): Status {
  const { replicas, reason, isFailed } = decision;
  const conditions = [...decision.conditions, ...zeroConditions(status, current, decision)];
  const metrics = decision.metrics ?? (isFailed ? status?.currentMetrics : undefined);
  const lastScaleTime = reason ? formatTime(nowMs) : status?.lastScaleTime;
  return {
    currentReplicas: current,
    desiredReplicas: isFailed ? (status?.desiredReplicas ?? 0) : replicas,
    ...(lastScaleTime ? { lastScaleTime } : {}),
    ...(metrics?.length ? { currentMetrics: [...metrics] } : {}),
    conditions: withConditions(status?.conditions, conditions, nowMs),
  };
}
