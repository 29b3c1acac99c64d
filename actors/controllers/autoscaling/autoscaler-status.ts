/** Builds a HorizontalPodAutoscaler's status. Pure. */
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

/** `current` is the replica count before the decision. */
export function statusAfter(status: Status | undefined, current: number, decision: Decision, nowMs: number): Status {
  const { replicas, reason, conditions, isFailed } = decision;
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
