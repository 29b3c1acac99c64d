/** The conditions Available and Progressing of a Deployment at the hub. Pure. */
import { conditionOf } from '../../../../schemas/meta/conditions.js';
import type { Deployment } from '../../../../schemas/meta/object.js';
import { parseTime } from '../../../../schemas/meta/time.js';
import {
  conditionsOf,
  type ConditionStatus,
  type DeploymentCondition,
  deploymentCondition,
  hasProgressDeadline,
} from '../../../../actors/controllers/workloads/deployment-status.js';
import { maxUnavailableOf } from '../../../../actors/controllers/workloads/rollout-math.js';
import { type Counts, describeRollout, type Rollout, sumOf } from './replica-counts.js';

const UPDATING = 'ReplicaSetUpdated';
const COMPLETE = 'NewReplicaSetAvailable';
const TIMED_OUT = 'ProgressDeadlineExceeded';

interface Report extends Rollout {
  readonly failure: string | undefined;
  readonly nowMs: number;
}

/** When the rollout times out unless it makes progress. Undefined if it is not in progress. */
export function progressDeadlineMs(
  deployment: Deployment,
  conditions: readonly DeploymentCondition[],
): number | undefined {
  const { reason, lastUpdateTime } = conditionOf(conditions, 'Progressing') ?? {};
  if (reason !== UPDATING || !hasProgressDeadline(deployment)) return undefined;
  return parseTime(String(lastUpdateTime)) + deployment.spec!.progressDeadlineSeconds! * 1_000;
}

export function deploymentConditions(deployment: Deployment, counts: Counts, report: Report): DeploymentCondition[] {
  const isNew = deployment.status?.observedGeneration !== deployment.metadata.generation;
  const dated = (type: 'Available' | 'Progressing', [status, reason, message]: Verdict): DeploymentCondition => {
    const before = conditionOf(conditionsOf(deployment), type);
    const next = deploymentCondition(type, status, reason, message, report.nowMs);
    if (before?.status !== status) return next;
    const isSame = before.reason === reason && before.message === message && !(isNew && reason === UPDATING);
    return isSame ? before : { ...next, lastTransitionTime: before.lastTransitionTime };
  };
  const available: Verdict =
    counts.available >= minimumAvailableOf(deployment, report)
      ? ['True', 'MinimumReplicasAvailable', 'Deployment has minimum availability.']
      : ['False', 'MinimumReplicasUnavailable', 'Deployment does not have minimum availability.'];
  return [dated('Available', available), dated('Progressing', progressOf(deployment, counts, report, isNew))];
}

/** Overrides and autoscalers may ask for fewer replicas in all members together than the spec has. */
function minimumAvailableOf(deployment: Deployment, { desired, members, unplaced }: Rollout): number {
  const wanted = members.length > 0 ? unplaced + sumOf(members, (member) => member.desired) : desired;
  const replicas = Math.min(desired, wanted);
  return replicas - maxUnavailableOf({ ...deployment, spec: { ...deployment.spec!, replicas } });
}

type Verdict = readonly [status: ConditionStatus, reason: string, message: string];

/** The message has the members' totals, so a change of it is progress. */
function progressOf(deployment: Deployment, counts: Counts, report: Report, isNew: boolean): Verdict {
  const [before, message] = [conditionOf(conditionsOf(deployment), 'Progressing'), describeRollout(report)];
  if (report.failure !== undefined) return ['False', TIMED_OUT, report.failure];
  // As in Kubernetes, pods that fail after a rollout do not start another one.
  const wasComplete = !isNew && before?.reason === COMPLETE && counts.updated === counts.replicas;
  if (report.isComplete || wasComplete) return ['True', COMPLETE, message];
  if (deployment.spec?.paused) return ['Unknown', 'DeploymentPaused', 'Deployment is paused'];
  const isOverdue = (progressDeadlineMs(deployment, conditionsOf(deployment)) ?? Infinity) < report.nowMs;
  const isStalled = !isNew && before?.message === message && (before.reason === TIMED_OUT || isOverdue);
  return isStalled ? ['False', TIMED_OUT, message] : ['True', UPDATING, message];
}
