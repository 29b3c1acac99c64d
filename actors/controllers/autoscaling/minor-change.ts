/** Detects status changes that are not worth writing: usage always fluctuates, and each write costs a commit. Pure. */
import type { IMetricStatus } from '../../../schemas/api/autoscaling-v2.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { HorizontalPodAutoscaler } from '../../../schemas/meta/object.js';
import { milliOf } from '../../../schemas/meta/quantity.js';

type Status = NonNullable<HorizontalPodAutoscaler['status']>;

/** Fraction of the larger value. It equals the default tolerance for scaling. */
const TOLERANCE = 0.1;

function amountOf({ resource, containerResource, pods, object, external }: IMetricStatus): number | undefined {
  const {
    averageUtilization,
    averageValue,
    value = averageValue,
  } = (resource ?? containerResource ?? pods ?? object ?? external)?.current ?? {};
  return averageUtilization ?? (value === undefined ? undefined : milliOf(value));
}

function isNear(before: IMetricStatus | undefined, after: IMetricStatus): boolean {
  const [a, b] = [before && amountOf(before), amountOf(after)];
  if (a === undefined || b === undefined) return deepEqual(before, after);
  return Math.abs(a - b) <= TOLERANCE * Math.max(a, b);
}

/** Whether the statuses differ only by small changes in their metrics. */
export function isMinorChange(before: Status | undefined, after: Status): boolean {
  const [previous = [], current = []] = [before?.currentMetrics, after.currentMetrics];
  if (!before || previous.length !== current.length || !current.every((metric, i) => isNear(previous[i], metric)))
    return false;
  return deepEqual({ ...before, currentMetrics: [] }, { ...after, currentMetrics: [] });
}
