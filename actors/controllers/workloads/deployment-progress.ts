/** Determines whether a rollout is progressing, complete or timed out, and sets the conditions for that. Pure. */
import type { Deployment, ReplicaSet } from '../../../schemas/meta/object.js';
import { conditionOf, removeCondition } from '../../../schemas/meta/conditions.js';
import { parseTime } from '../../../schemas/meta/time.js';
import {
  type DeploymentCondition,
  deploymentCondition,
  type DeploymentStatus,
  hasProgressDeadline,
  replaceCondition,
  type ConditionStatus,
} from './deployment-status.js';
import { replicasOf } from './rollout-math.js';

const count = (status: DeploymentStatus | undefined, field: keyof DeploymentStatus): number =>
  (status?.[field] as number | undefined) ?? 0;

/** Whether all desired replicas are updated and available, and no old ones remain. */
export function isComplete(deployment: Deployment, status: DeploymentStatus | undefined): boolean {
  const replicas = replicasOf(deployment);
  return (
    count(status, 'updatedReplicas') === replicas &&
    count(status, 'replicas') === replicas &&
    count(status, 'availableReplicas') === replicas &&
    count(status, 'observedGeneration') >= (deployment.metadata.generation ?? 0)
  );
}

function isProgressing(deployment: Deployment, next: DeploymentStatus): boolean {
  const old = deployment.status;
  const oldReplicas = (status: DeploymentStatus | undefined) =>
    count(status, 'replicas') - count(status, 'updatedReplicas');
  return (
    count(next, 'updatedReplicas') > count(old, 'updatedReplicas') ||
    oldReplicas(next) < oldReplicas(old) ||
    count(next, 'readyReplicas') > count(old, 'readyReplicas') ||
    count(next, 'availableReplicas') > count(old, 'availableReplicas')
  );
}

function deadlineMs(deployment: Deployment, condition: DeploymentCondition): number {
  return parseTime(String(condition.lastUpdateTime)) + (deployment.spec?.progressDeadlineSeconds ?? 0) * 1000;
}

function isTimedOut(deployment: Deployment, condition: DeploymentCondition | undefined, nowMs: number): boolean {
  if (!condition || condition.reason === 'NewReplicaSetAvailable') return false;
  return condition.reason === 'ProgressDeadlineExceeded' || deadlineMs(deployment, condition) < nowMs;
}

/** Returns the conditions with Progressing updated for this step of the rollout. */
export function progressConditions(
  deployment: Deployment,
  status: DeploymentStatus,
  newSet: ReplicaSet | undefined,
  nowMs: number,
): readonly DeploymentCondition[] {
  const conditions = status.conditions ?? [];
  if (!hasProgressDeadline(deployment)) return removeCondition(conditions, 'Progressing');
  const current = conditionOf(conditions, 'Progressing');
  const wasComplete =
    count(status, 'replicas') === count(status, 'updatedReplicas') && current?.reason === 'NewReplicaSetAvailable';
  if (wasComplete) return conditions;
  const subjectText = newSet ? `ReplicaSet "${newSet.metadata.name}"` : `Deployment "${deployment.metadata.name}"`;
  const setProgressing = (truth: ConditionStatus, reason: string, message: string) =>
    deploymentCondition('Progressing', truth, reason, `${subjectText} ${message}`, nowMs);
  if (isComplete(deployment, status)) {
    return replaceCondition(
      conditions,
      setProgressing('True', 'NewReplicaSetAvailable', 'has successfully progressed.'),
    );
  }
  if (isProgressing(deployment, status)) {
    const progressing = setProgressing('True', 'ReplicaSetUpdated', 'is progressing.');
    if (current?.status === 'True') progressing.lastTransitionTime = current.lastTransitionTime;
    return [...removeCondition(conditions, 'Progressing'), progressing];
  }
  if (!isTimedOut(deployment, current, nowMs)) return conditions;
  return replaceCondition(
    conditions,
    setProgressing('False', 'ProgressDeadlineExceeded', 'has timed out progressing.'),
  );
}

/** Copies a ReplicaSet's ReplicaFailure condition to its Deployment. */
export function failureConditions(
  conditions: readonly DeploymentCondition[],
  all: readonly ReplicaSet[],
  newSet: ReplicaSet | undefined,
): readonly DeploymentCondition[] {
  for (const set of newSet ? [newSet, ...all] : all) {
    const failure = conditionOf(set.status?.conditions, 'ReplicaFailure');
    if (failure) return replaceCondition(conditions, { ...failure, lastUpdateTime: failure.lastTransitionTime });
  }
  return removeCondition(conditions, 'ReplicaFailure');
}

/** Returns the milliseconds until a stuck rollout times out, or undefined if it cannot time out. */
export function msUntilDeadline(deployment: Deployment, status: DeploymentStatus, nowMs: number): number | undefined {
  const current = conditionOf(status.conditions, 'Progressing');
  if (!hasProgressDeadline(deployment) || !current) return undefined;
  if (isComplete(deployment, status) || current.reason === 'ProgressDeadlineExceeded') return undefined;
  if (current.reason === 'NewReplicaSetAvailable') return undefined;
  return Math.max(0, deadlineMs(deployment, current) - nowMs) + 1000;
}
