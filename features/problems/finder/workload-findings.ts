/** Finds what is wrong with workloads and their autoscalers, other than with their pods. Pure. */
import { humanDuration } from '../../../schemas/meta/human-duration.js';
import { controllerOf, keyOf } from '../../../schemas/meta/object.js';
import type { CronJob, DaemonSet, Deployment, HorizontalPodAutoscaler } from '../../../schemas/meta/object.js';
import type { Job, KubeObject, StatefulSet } from '../../../schemas/meta/object.js';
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
  const condition = conditionWith(object, 'ReplicaFailure', 'True');
  if (condition?.reason !== 'FailedCreate') return [];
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
  const { spec, status, metadata } = object as Deployment;
  const condition = conditionWith(object, 'Progressing', 'False');
  const isCurrent = status?.observedGeneration === metadata.generation && !spec?.paused;
  if (condition?.reason !== 'ProgressDeadlineExceeded' || !isCurrent) return findReplicaFailure(object);
  const deadline = humanDuration((spec?.progressDeadlineSeconds ?? 0) * SECOND);
  const counts = `${status?.updatedReplicas ?? 0} of ${spec?.replicas} pods are updated, and ${status?.availableReplicas ?? 0} are available`;
  const hasEarlier = (metadata.annotations?.['deployment.kubernetes.io/revision'] ?? '1') !== '1';
  const stuck: Finding = {
    reason: 'RolloutStuck',
    sinceMs: sinceOf(object, condition),
    cause: `The rollout has made no progress for ${deadline}: ${counts}.`,
    advice: `Find out why the new pods do not become ready${hasEarlier ? ', or return to the previous revision' : ''}.`,
    ...(hasEarlier && { command: `kubectl rollout undo deployment ${argumentsOf(object)}` }),
  };
  return [...findReplicaFailure(object), stuck];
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
  const { spec, status } = object as StatefulSet;
  const isShort = (status?.replicas ?? 0) < (spec.replicas ?? 1);
  return isShort ? [findMissingPods(object, 'KubeStatefulSetReplicasMismatch')] : [];
}

export function findInDaemonSet(object: KubeObject): Finding[] {
  const { status } = object as DaemonSet;
  const isShort = !status?.observedGeneration || status.currentNumberScheduled < status.desiredNumberScheduled;
  return isShort ? [findMissingPods(object, 'KubeDaemonSetNotScheduled')] : [];
}

export function findInJob(object: KubeObject): Finding[] {
  const { spec, status } = object as Job;
  if (conditionWith(object, 'Failed', 'True')) return findJobFailure(object);
  const isIdle = !status?.active && !status?.completionTime && !spec.suspend;
  return isIdle ? [findMissingPods(object, 'KubeJobNotCompleted')] : [];
}

/** The failure of a CronJob's Job is over once a later Job has succeeded. */
export function findJobFailure(job: KubeObject): Finding[] {
  const condition = conditionWith(job, 'Failed', 'True');
  if (!condition) return [];
  const sinceMs = sinceOf(job, condition);
  const owner = controllerOf(job);
  const unless: Finding['unless'] = async (lookup) => {
    if (owner?.kind !== 'CronJob') return false;
    const cronJob = (await lookup('cronjobs.batch', keyOf(job.metadata.namespace, owner.name))) as CronJob | undefined;
    const succeeded = cronJob?.status?.lastSuccessfulTime;
    return Boolean(succeeded) && parseTime(succeeded!) >= sinceMs;
  };
  const advice = 'Read the log for the error. Then correct the Job, delete it and create it again.';
  const command = `troupe logs job/${argumentsOf(job)}`;
  return [{ reason: 'JobFailed', sinceMs, cause: sentence(condition.message), advice, command, unless }];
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
