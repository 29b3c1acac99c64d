/** Limits a proposed replica count by stabilization windows, scaling policies and min/max bounds. Pure. */
import type { IHPAScalingPolicy, IHPAScalingRules } from '../../../schemas/api/autoscaling-v2.js';
import type { HorizontalPodAutoscaler } from '../../../schemas/meta/object.js';
import { grownWithin, proposedWithin, type ScalingHistory } from './scaling-history.js';

export interface Sizes {
  readonly current: number;
  readonly proposed: number;
  readonly min: number;
  readonly max: number;
}

/** A reason and its message, for a condition. */
export type ConditionReason = readonly [reason: string, message: string];

export interface NormalizedReplicas {
  readonly replicas: number;
  /** For AbleToScale. */
  readonly ableToScale: ConditionReason;
  /** For ScalingLimited. */
  readonly limit: ConditionReason;
  readonly isLimited: boolean;
}

const SHRINK_WINDOW_SECONDS = 300;
const READY: ConditionReason = ['ReadyForNewScale', 'recommended size matches current size'];
const SHRINKS_LATER: ConditionReason = [
  'ScaleDownStabilized',
  'recent recommendations were higher than current one, applying the highest recent recommendation',
];
const GROWS_LATER: ConditionReason = [
  'ScaleUpStabilized',
  'recent recommendations were lower than current one, applying the lowest recent recommendation',
];
const IN_RANGE: ConditionReason = ['DesiredWithinRange', 'the desired count is within the acceptable range'];
const TOO_MANY: ConditionReason = [
  'TooManyReplicas',
  'the desired replica count is more than the maximum replica count',
];
const TOO_FEW: ConditionReason = ['TooFewReplicas', 'the desired replica count is less than the minimum replica count'];
const GROWS_TOO_FAST: ConditionReason = [
  'ScaleUpLimit',
  'the desired replica count is increasing faster than the maximum scale rate',
];
const SHRINKS_TOO_FAST: ConditionReason = [
  'ScaleDownLimit',
  'the desired replica count is decreasing faster than the maximum scale rate',
];

/** `memory` must not contain the current proposal yet. */
export function applyScalingRules(
  behavior: NonNullable<HorizontalPodAutoscaler['spec']>['behavior'],
  sizes: Sizes,
  memory: ScalingHistory,
  nowMs: number,
): NormalizedReplicas {
  const { current, proposed } = sizes;
  const { scaleUp = {}, scaleDown = {} } = behavior ?? {};
  const stable = behavior ? stabilize(scaleUp, scaleDown, sizes, memory, nowMs) : highestRecent(sizes, memory, nowMs);
  const stabilizedCondition = behavior && proposed >= current ? GROWS_LATER : SHRINKS_LATER;
  const ableToScale = stable === proposed ? READY : stabilizedCondition;
  const growth = behavior ? limitOf(scaleUp, 1, current, memory, nowMs) : Math.max(2 * current, 4);
  const shrinkage = behavior ? limitOf(scaleDown, -1, current, memory, nowMs) : 0;
  const [replicas, limit] = applyLimits(stable, sizes, growth, shrinkage);
  return { replicas, ableToScale, limit, isLimited: replicas !== stable };
}

const highestRecent = ({ proposed }: Sizes, memory: ScalingHistory, nowMs: number): number =>
  Math.max(proposed, ...proposedWithin(memory, SHRINK_WINDOW_SECONDS, nowMs));

function stabilize(
  up: IHPAScalingRules,
  down: IHPAScalingRules,
  { current, proposed }: Sizes,
  memory: ScalingHistory,
  nowMs: number,
): number {
  const { stabilizationWindowSeconds: upWindow = 0 } = up;
  const { stabilizationWindowSeconds: downWindow = SHRINK_WINDOW_SECONDS } = down;
  const lowest = Math.min(proposed, ...proposedWithin(memory, upWindow, nowMs));
  const highest = Math.max(proposed, ...proposedWithin(memory, downWindow, nowMs));
  return Math.min(highest, Math.max(lowest, current));
}

function applyLimits(
  wanted: number,
  { current, min, max }: Sizes,
  growth: number,
  shrinkage: number,
): [number, ConditionReason] {
  const [maximum, maxReason] = max > growth ? [Math.max(growth, current), GROWS_TOO_FAST] : [max, TOO_MANY];
  const [minimum, minReason] = min < shrinkage ? [Math.min(shrinkage, current), SHRINKS_TOO_FAST] : [min, TOO_FEW];
  if (wanted > maximum) return [maximum, maxReason];
  if (wanted < minimum) return [minimum, minReason];
  return [wanted, IN_RANGE];
}

/** The size that the policies of one direction allow now. */
function limitOf(
  { selectPolicy, policies = [] }: IHPAScalingRules,
  direction: 1 | -1,
  current: number,
  memory: ScalingHistory,
  nowMs: number,
): number {
  if (selectPolicy === 'Disabled' || policies.length === 0) return current;
  const allowed = policies.map((policy) => {
    const grown = grownWithin(memory, policy.periodSeconds, nowMs);
    return grown === undefined ? current : applyPolicy(current - grown, policy, direction);
  });
  const isWidest = selectPolicy !== 'Min';
  return isWidest === direction > 0 ? Math.max(...allowed) : Math.min(...allowed);
}

/** Rounds up when scaling up. Otherwise a small target would never grow. */
function applyPolicy(atPeriodStart: number, { type, value }: IHPAScalingPolicy, direction: 1 | -1): number {
  if (type === 'Pods') return atPeriodStart + direction * value;
  const size = atPeriodStart * (1 + (direction * value) / 100);
  return direction > 0 ? Math.ceil(size) : Math.trunc(size);
}
