/** A Deployment's status and conditions, as Kubernetes' deployment controller computes them. Pure. */
import type { Deployment, ReplicaSet } from '../../../schemas/meta/object.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { maxUnavailableOf, replicasOf, totalReplicas } from './rollout-math.js';

export type DeploymentStatus = NonNullable<Deployment['status']>;
export type DeploymentCondition = NonNullable<DeploymentStatus['conditions']>[number];
export type ConditionStatus = 'True' | 'False' | 'Unknown';

const DEADLINE_NONE = 2_147_483_647;

/**
 * Sets a condition as Kubernetes does for Deployments. Unlike in `setCondition`, a condition with the same status and
 * reason is left unchanged even if its message differs, and a changed one moves to the end.
 */
export function replaceCondition(
  conditions: readonly DeploymentCondition[],
  next: DeploymentCondition,
): readonly DeploymentCondition[] {
  const current = conditionOf(conditions, next.type);
  if (current && current.status === next.status && current.reason === next.reason) return conditions;
  const lastTransitionTime = current?.status === next.status ? current.lastTransitionTime : next.lastTransitionTime;
  return [...conditions.filter(({ type }) => type !== next.type), { ...next, lastTransitionTime }];
}

export function deploymentCondition(
  type: 'Available' | 'Progressing' | 'ReplicaFailure',
  status: ConditionStatus,
  reason: string,
  message: string,
  nowMs: number,
): DeploymentCondition {
  const now = formatTime(nowMs);
  return { type, status, lastUpdateTime: now, lastTransitionTime: now, reason, message };
}

export function hasProgressDeadline(deployment: Deployment): boolean {
  return (deployment.spec?.progressDeadlineSeconds ?? DEADLINE_NONE) !== DEADLINE_NONE;
}

export const conditionsOf = (deployment: Deployment): readonly DeploymentCondition[] =>
  deployment.status?.conditions ?? [];

const sum = (sets: readonly ReplicaSet[], count: (set: ReplicaSet) => number | undefined): number =>
  sets.reduce((total, set) => total + (count(set) ?? 0), 0);

function terminatingOf(sets: readonly ReplicaSet[]): number | undefined {
  let total = 0;
  for (const { status } of sets) {
    if (status && status.terminatingReplicas === undefined) return undefined;
    total += status?.terminatingReplicas ?? 0;
  }
  return total;
}

/** Computes the replica counts and the Available condition. The other conditions are taken from `conditions`. */
export function countStatus(
  deployment: Deployment,
  all: readonly ReplicaSet[],
  newSet: ReplicaSet | undefined,
  conditions: readonly DeploymentCondition[],
  nowMs: number,
): DeploymentStatus {
  const available = sum(all, (set) => set.status?.availableReplicas);
  const minimum = replicasOf(deployment) - maxUnavailableOf(deployment);
  const condition =
    available >= minimum
      ? deploymentCondition(
          'Available',
          'True',
          'MinimumReplicasAvailable',
          'Deployment has minimum availability.',
          nowMs,
        )
      : deploymentCondition(
          'Available',
          'False',
          'MinimumReplicasUnavailable',
          'Deployment does not have minimum availability.',
          nowMs,
        );
  return statusOf({
    availableReplicas: available,
    collisionCount: deployment.status?.collisionCount,
    conditions: replaceCondition(conditions, condition),
    observedGeneration: deployment.metadata.generation,
    readyReplicas: sum(all, (set) => set.status?.readyReplicas),
    replicas: sum(all, (set) => set.status?.replicas),
    terminatingReplicas: terminatingOf(all),
    unavailableReplicas: Math.max(0, totalReplicas(all) - available),
    updatedReplicas: newSet?.status?.replicas ?? 0,
  });
}

/** Omits undefined fields and zeros, as Kubernetes does. `terminatingReplicas` and `collisionCount` keep a zero. */
function statusOf(fields: Record<string, unknown>): DeploymentStatus {
  const shown = Object.entries(fields).filter(
    ([name, value]) =>
      value !== undefined && (value !== 0 || name === 'terminatingReplicas' || name === 'collisionCount'),
  );
  return Object.fromEntries(shown) as DeploymentStatus;
}

export const sameStatus = (a: Deployment['status'], b: DeploymentStatus): boolean => deepEqual(a ?? {}, b);
