/**
 * Determines whether PodDisruptionBudgets allow an eviction. Pure. See
 * https://kubernetes.io/docs/concepts/scheduling-eviction/api-eviction/.
 */
import { ForbiddenError, StatusError, TooManyRequestsError } from '../../errors.js';
import { conditionOf, setCondition } from '../../meta/conditions.js';
import { compileSelector, type LabelSelector } from '../../meta/label-selector.js';
import type { Condition, Pod, PodDisruptionBudget } from '../../meta/object.js';
import { isTerminalPhase } from '../../meta/pod-phase.js';
import { formatTime } from '../../meta/time.js';
import { isSpare } from '../pod/spares.js';

/** A budget's status. The counts are always present once the controller has processed the budget. */
export interface BudgetStatus {
  readonly conditions?: readonly Condition[];
  readonly currentHealthy: number;
  readonly desiredHealthy: number;
  readonly disruptedPods?: Readonly<Record<string, string>>;
  readonly disruptionsAllowed: number;
  readonly expectedPods: number;
  readonly observedGeneration?: number;
}

const EMPTY_STATUS: BudgetStatus = { currentHealthy: 0, desiredHealthy: 0, disruptionsAllowed: 0, expectedPods: 0 };

export const statusOf = ({ status }: PodDisruptionBudget): BudgetStatus =>
  ({ ...EMPTY_STATUS, ...status }) as unknown as BudgetStatus;

export const BUDGETS = 'poddisruptionbudgets.policy';
export const DISRUPTION_ALLOWED = 'DisruptionAllowed';
/** The condition's reason when the controller failed to compute the status. */
export const SYNC_FAILED = 'SyncFailed';

const DISRUPTED_PODS_MAX = 2000;
const VIOLATES_BUDGET = "Cannot evict pod as it would violate the pod's disruption budget.";
const MORE_THAN_ONE =
  'This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.';
const UNSEEN_RETRY_SECONDS = 10;

/** An absent selector matches no pod, and an empty one matches all pods in the namespace. */
export function covers(
  { metadata, spec }: PodDisruptionBudget,
  namespace: string | undefined,
  labels: Readonly<Record<string, string>> | undefined,
): boolean {
  if (isSpare({ labels })) return false; // An empty selector would find it.
  return metadata.namespace === namespace && compileSelector(spec?.selector as LabelSelector | undefined)(labels);
}

/** Returns the budget that covers a pod, if any. Throws StatusError (500) if several do. */
export function budgetOf(pod: Pod, budgets: Iterable<PodDisruptionBudget>): PodDisruptionBudget | undefined {
  let found: PodDisruptionBudget | undefined;
  for (const budget of budgets) {
    if (!covers(budget, pod.metadata.namespace, pod.metadata.labels)) continue;
    if (found) throw new StatusError(500, '', MORE_THAN_ONE);
    found = budget;
  }
  return found;
}

/** Whether the pod can be evicted without checking a budget. */
export function needsNoBudget(pod: Pod): boolean {
  return isTerminatingOrFinished(pod) || (pod.status?.phase ?? 'Pending') === 'Pending';
}

/** Whether the pod has finished or is being deleted, so that it no longer affects a budget. */
export const isTerminatingOrFinished = ({ metadata, status }: Pod): boolean =>
  metadata.deletionTimestamp !== undefined || isTerminalPhase(status?.phase);

const isReady = ({ status }: Pod): boolean =>
  status?.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True') === true;

/** Whether the pod is not ready and the budget's policy allows evicting it without consuming a disruption. */
export function isExemptFromBudget(budget: PodDisruptionBudget, pod: Pod): boolean {
  if (isReady(pod)) return false;
  if (budget.spec?.unhealthyPodEvictionPolicy === 'AlwaysAllow') return true;
  const { currentHealthy, desiredHealthy } = statusOf(budget);
  return desiredHealthy > 0 && currentHealthy >= desiredHealthy;
}

const budgetError = (seconds: number, message: string) =>
  new TooManyRequestsError(VIOLATES_BUDGET, seconds, [{ reason: 'DisruptionBudget', message }]);

/** The client should retry, because the budget's controller has not caught up or the pod has changed. */
function stillProcessed(name: string): TooManyRequestsError {
  const message = `The disruption budget ${name} is still being processed by the server.`;
  return budgetError(UNSEEN_RETRY_SECONDS, message);
}

function describeExhaustedBudget(name: string, { conditions, desiredHealthy, currentHealthy }: BudgetStatus): string {
  const condition = conditionOf(conditions, DISRUPTION_ALLOWED);
  if (condition?.status === 'False' && condition.reason === SYNC_FAILED) {
    return `The disruption budget ${name} does not allow evicting pods currently because it failed sync: ${condition.message}`;
  }
  return `The disruption budget ${name} needs ${desiredHealthy} healthy pods and has ${currentHealthy} currently`;
}

/** Returns the budget's status with this pod's disruption recorded. Throws TooManyRequestsError or ForbiddenError. */
export function withDisruption(budget: PodDisruptionBudget, pod: string, nowMs: number): BudgetStatus {
  const { metadata } = budget;
  const status = statusOf(budget);
  if ((status.observedGeneration ?? 0) < (metadata.generation ?? 0)) throw stillProcessed(metadata.name);
  const forbid = (reason: string) =>
    new ForbiddenError({ group: 'policy', resource: 'poddisruptionbudget', name: metadata.name }, reason);
  const { disruptionsAllowed: allowed, disruptedPods = {} } = status;
  if (allowed < 0) throw forbid('pdb disruptions allowed is negative');
  if (Object.keys(disruptedPods).length > DISRUPTED_PODS_MAX) {
    throw forbid('DisruptedPods map too big - too many evictions not confirmed by PDB controller');
  }
  if (allowed === 0) throw budgetError(0, describeExhaustedBudget(metadata.name, status));
  const next = {
    ...status,
    disruptionsAllowed: allowed - 1,
    disruptedPods: { ...disruptedPods, [pod]: formatTime(nowMs) },
  };
  return allowed === 1 ? withAllowedCondition(next, nowMs) : next;
}

/** Sets the DisruptionAllowed condition from the counts. */
export function withAllowedCondition(status: BudgetStatus, nowMs: number): BudgetStatus {
  const isAllowed = status.disruptionsAllowed > 0;
  const condition: Condition = {
    type: DISRUPTION_ALLOWED,
    status: isAllowed ? 'True' : 'False',
    observedGeneration: status.observedGeneration,
    reason: isAllowed ? 'SufficientPods' : 'InsufficientPods',
    message: '',
  };
  return { ...status, conditions: setCondition(status.conditions, condition, formatTime(nowMs)) };
}
