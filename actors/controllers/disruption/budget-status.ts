/** Computes a PodDisruptionBudget's status from its pods, as Kubernetes' disruption controller does. Pure. */
import {
  type BudgetStatus,
  DISRUPTION_ALLOWED,
  SYNC_FAILED,
  statusOf,
  withAllowedCondition,
} from '../../../schemas/kinds/policy/disruptions.js';
import { setCondition } from '../../../schemas/meta/conditions.js';
import type { Condition, PodDisruptionBudget } from '../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import type { PodItem } from '../pod-view.js';

/** How long an eviction may take before the budget counts the pod again. */
const DELETION_TIMEOUT_MS = 2 * 60_000;

/** How many pods there should be, and how many of them healthy. */
export interface Expectation {
  readonly expected: number;
  readonly desired: number;
}

function scaleIntOrPercent(value: number | string, of: number): number {
  return typeof value === 'number' ? value : Math.ceil((Number.parseInt(value, 10) * of) / 100);
}

/** Whether the budget is relative to the desired replica count of the pods' controllers. */
export function needsScale({ spec }: PodDisruptionBudget): boolean {
  return spec?.maxUnavailable !== undefined || typeof spec?.minAvailable === 'string';
}

/** `scale` is the total desired replica count of the pods' controllers. It is used only if `needsScale`. */
export function expectationOf({ spec }: PodDisruptionBudget, pods: number, scale: number): Expectation {
  const { maxUnavailable, minAvailable } = spec ?? {};
  if (maxUnavailable !== undefined) {
    return { expected: scale, desired: Math.max(0, scale - scaleIntOrPercent(maxUnavailable, scale)) };
  }
  if (minAvailable === undefined) return { expected: 0, desired: 0 };
  if (typeof minAvailable === 'number') return { expected: pods, desired: minAvailable };
  return { expected: scale, desired: scaleIntOrPercent(minAvailable, scale) };
}

export interface Disrupted {
  /** Pods whose eviction was allowed but whose deletion has not been observed yet. */
  readonly pods: Readonly<Record<string, string>>;
  /** Pods that should have been deleted by now. */
  readonly overdue: readonly PodItem[];
  /** When the next entry times out, or Infinity if there is none. */
  readonly nextMs: number;
}

export function disruptedOf(budget: PodDisruptionBudget, pods: readonly PodItem[], nowMs: number): Disrupted {
  const { disruptedPods: before = {} } = statusOf(budget);
  const left: Record<string, string> = {};
  const overdue: PodItem[] = [];
  let nextMs = Number.POSITIVE_INFINITY;
  for (const pod of pods) {
    const since = before[pod.name];
    if (pod.terminating || since === undefined) continue;
    const dueMs = parseTime(since) + DELETION_TIMEOUT_MS;
    if (dueMs < nowMs) {
      overdue.push(pod);
      continue;
    }
    left[pod.name] = since;
    nextMs = Math.min(nextMs, dueMs);
  }
  return { pods: left, overdue, nextMs };
}

const isHealthy = ({ ready, terminating, name }: PodItem, { pods }: Disrupted) =>
  ready && !terminating && pods[name] === undefined;

export function budgetStatus(
  budget: PodDisruptionBudget,
  pods: readonly PodItem[],
  { expected, desired }: Expectation,
  disrupted: Disrupted,
  nowMs: number,
): BudgetStatus {
  const healthy = pods.filter((pod) => isHealthy(pod, disrupted)).length;
  const allowed = expected <= 0 ? 0 : Math.max(0, healthy - desired);
  const { conditions } = statusOf(budget);
  const generation = budget.metadata.generation;
  const counted: BudgetStatus = {
    ...(conditions ? { conditions } : {}),
    currentHealthy: healthy,
    desiredHealthy: desired,
    ...(Object.keys(disrupted.pods).length > 0 ? { disruptedPods: disrupted.pods } : {}),
    disruptionsAllowed: allowed,
    expectedPods: expected,
    ...(generation ? { observedGeneration: generation } : {}),
  };
  return withAllowedCondition(counted, nowMs);
}

/** The status when the budget cannot be computed. It allows no disruptions. */
export function failedStatus(budget: PodDisruptionBudget, reason: string, nowMs: number): BudgetStatus {
  const status = statusOf(budget);
  const condition: Condition = {
    type: DISRUPTION_ALLOWED,
    status: 'False',
    ...(status.observedGeneration ? { observedGeneration: status.observedGeneration } : {}),
    reason: SYNC_FAILED,
    message: reason,
  };
  const conditions = setCondition(status.conditions, condition, formatTime(nowMs));
  return { ...status, disruptionsAllowed: 0, conditions };
}
