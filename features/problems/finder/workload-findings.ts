/** Finds what is wrong with workloads and their autoscalers, other than with their pods. Pure. */
import { assessWorkload, findPodRejection, type WorkloadAssessment } from '../../../health/workload-health.js';
import { assessJob } from '../../../health/job-health.js';
import { humanDuration } from '../../../schemas/meta/human-duration.js';
import { controllerOf, keyOf } from '../../../schemas/meta/object.js';
import type { CronJob, Deployment, HorizontalPodAutoscaler } from '../../../schemas/meta/object.js';
import type { Job, KubeObject } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { argumentsOf, conditionWith, type Finding, MINUTE, SECOND, sentence, sinceOf, timeOr } from './finding.js';

/** A new namespace gets its ServiceAccount, and a new quota its status, within this time. */
const CREATE_GRACE_MS = 10 * SECOND;
/** New pods have no metrics until they have run for a while. */
const METRICS_GRACE_MS = 2 * MINUTE;

function adviceForRejection(message: string): string {
  if (message.includes('quota')) return "Raise the namespace's ResourceQuota, or change what the pods request.";
  if (message.includes('PodSecurity'))
    return "Change the pods' securityContext, or the namespace's Pod Security level.";
  return 'Correct the pod template, or create what the message names.';
}

/** For Deployments, ReplicaSets and ReplicationControllers. */
export function findReplicaFailure(object: KubeObject): Finding[] {
  const condition = findPodRejection(object);
  if (!condition) return [];
  return [
    {
      reason: 'CreateFailed',
      sinceMs: sinceOf(object, condition),
      graceMs: CREATE_GRACE_MS,
      mayAwaitTermination: true,
      cause: `Its pods cannot be created: ${sentence(condition.message)}`,
      advice: adviceForRejection(condition.message ?? ''),
    },
  ];
}

export function findInDeployment(object: KubeObject): Finding[] {
  const assessment = assessWorkload(object);
  const stuck = assessment.reason === 'DeadlineExceeded' ? [findStuckRollout(object, assessment)] : [];
  return [...findReplicaFailure(object), ...stuck];
}

function findStuckRollout(object: KubeObject, { counts, since }: WorkloadAssessment): Finding {
  const deadline = humanDuration(((object as Deployment).spec?.progressDeadlineSeconds ?? 0) * SECOND);
  const progress = `${counts.updated} of ${counts.wanted} pods are updated, and ${counts.available} are available`;
  return {
    reason: 'RolloutStuck',
    sinceMs: timeOr(object, since),
    cause: `The rollout has made no progress for ${deadline}: ${progress}.`,
    ...adviceForStuckRollout(object),
  };
}

function adviceForStuckRollout(deployment: KubeObject): Pick<Finding, 'advice' | 'command'> {
  const investigate = 'Find out why the new pods do not become ready';
  if (deployment['spec'].paused)
    return {
      advice: `${investigate}. It is paused, so resume it before you correct it or return to the previous revision.`,
      command: `kubectl rollout resume deployment ${argumentsOf(deployment)}`,
    };
  const isFirst = (deployment.metadata.annotations?.['deployment.kubernetes.io/revision'] ?? '1') === '1';
  if (isFirst) return { advice: `${investigate}.` };
  return {
    advice: `${investigate}, or return to the previous revision.`,
    command: `kubectl rollout undo deployment ${argumentsOf(deployment)}`,
  };
}

/** These kinds have no condition for rejected pods, so only an Event tells that from an orderly start. */
function findMissingPods(object: KubeObject, alert: string): Finding {
  return {
    reason: 'CreateFailed',
    alert,
    sinceMs: timeOr(object),
    graceMs: CREATE_GRACE_MS,
    mayAwaitTermination: true,
    cause: 'Its pods cannot be created.',
    event: { reasons: ['FailedCreate'], clearedBy: ['SuccessfulCreate'], isRequired: true },
    advice: 'Correct the pod template, or the quota or policy that the Event names.',
  };
}

export function findInStatefulSet(object: KubeObject): Finding[] {
  const { existing, wanted } = assessWorkload(object).counts;
  const isShort = existing < wanted;
  return isShort ? [findMissingPods(object, 'KubeStatefulSetReplicasMismatch')] : [];
}

export function findInDaemonSet(object: KubeObject): Finding[] {
  const { evidence, counts } = assessWorkload(object);
  const isShort = evidence === 'missing' || counts.existing < counts.wanted;
  return isShort ? [findMissingPods(object, 'KubeDaemonSetNotScheduled')] : [];
}

export function findInJob(object: KubeObject): Finding[] {
  const { reason } = assessJob(object);
  if (reason === 'Failed') return findJobFailure(object);
  const isIdle = reason === 'Starting' && !(object as Job).status?.active;
  return isIdle ? [findMissingPods(object, 'KubeJobNotCompleted')] : [];
}

/** The failure of a CronJob's Job is over once a later Job has succeeded. */
export function findJobFailure(job: KubeObject): Finding[] {
  const { reason, message, since } = assessJob(job);
  if (reason !== 'Failed') return [];
  const sinceMs = timeOr(job, since);
  const owner = controllerOf(job);
  const unless: Finding['unless'] = async (lookup) => {
    if (owner?.kind !== 'CronJob') return false;
    const cronJob = (await lookup('cronjobs.batch', keyOf(job.metadata.namespace, owner.name))) as CronJob | undefined;
    const succeeded = cronJob?.status?.lastSuccessfulTime;
    return Boolean(succeeded) && parseTime(succeeded!) >= sinceMs;
  };
  const advice = 'Read the log for the error. Then correct the Job, delete it and create it again.';
  const command = `troupe logs job/${argumentsOf(job)}`;
  return [{ reason: 'JobFailed', sinceMs, cause: sentence(message), advice, command, unless }];
}

export function findInAutoscaler(object: KubeObject): Finding[] {
  const { spec, status } = object as HorizontalPodAutoscaler;
  const failing = conditionWith(object, 'AbleToScale', 'False') ?? conditionWith(object, 'ScalingActive', 'False');
  if (failing?.reason === 'ScalingDisabled') return [];
  if (failing) {
    const advice = failing.message?.includes('missing request')
      ? 'Set resources.requests in every container of the pods.'
      : 'Check the target and the metrics that the autoscaler names.';
    const cause = `It cannot scale: ${sentence(failing.message)}`;
    return [
      { reason: 'AutoscalerFailing', sinceMs: sinceOf(object, failing), graceMs: METRICS_GRACE_MS, cause, advice },
    ];
  }
  const limited = conditionWith(object, 'ScalingLimited', 'True');
  // A hub reports the sum of its members' replicas.
  if (!spec || limited?.reason !== 'TooManyReplicas' || (status?.desiredReplicas ?? 0) < spec.maxReplicas) return [];
  if (spec.minReplicas === spec.maxReplicas) return [];
  const { kind, name } = spec.scaleTargetRef;
  const cause = `${kind} ${name} needs more replicas than the maximum of ${spec.maxReplicas}.`;
  const advice = 'Raise spec.maxReplicas, or find out why the load is so high.';
  return [{ reason: 'AutoscalerAtMaximum', sinceMs: sinceOf(object, limited), cause, advice }];
}
