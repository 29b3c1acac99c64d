/** Finds what is wrong with a pod. Pure. */
import { type ContainerStatus, controllerOf, keyOf, type Pod } from '../../../schemas/meta/object.js';
import { describeExit, findInContainer, logOf } from './container-findings.js';
import { argumentsOf, conditionWith, type Finding, MINUTE, SECOND, sentence, sinceOf, timeOr } from './finding.js';
import { findJobFailure } from './workload-findings.js';
import { claimsOf } from '../../../schemas/kinds/pod/pod-claims.js';
import { isDormantSpare } from '../../../schemas/kinds/pod/spares.js';
import { shellWord } from '../../../schemas/text/shell-word.js';

/** Volumes are provisioned, and preempted pods stop, within this time. */
const PENDING_GRACE_MS = 15 * SECOND;
/** Without an Event that reports a failure, a pod may be pulling a large image. */
const CREATING_GRACE_MS = 10 * MINUTE;
const DELETION_GRACE_MS = 5 * MINUTE;
/** A controller replaces an evicted pod, but the pod stays until it is garbage collected. */
const EVICTION_SHOWN_MS = 15 * MINUTE;
/** In the message of a pod that its node has evicted or refused. */
const FULL_DISK = /low on resource: (ephemeral-storage|inodes)|DiskPressure/;

export function findInPod(pod: Pod): Finding[] {
  const { metadata, spec, status } = pod;
  if (isDormantSpare(pod)) return []; // Its Site's status says whether it could take over.
  if (metadata.deletionTimestamp) return [findStuckDeletion(pod)];
  if (status?.phase === 'Succeeded') return [];
  if (status?.phase === 'Failed') return findFailure(pod);
  if (!spec.nodeName) return findUnscheduled(pod);
  const statuses = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const found = [...(spec.initContainers ?? []), ...spec.containers].flatMap((container) => {
    const own = statuses.find(({ name }) => name === container.name);
    return own ? findInContainer(pod, container, own) : [];
  });
  if (found.length > 0) return found;
  const hasStarted = statuses.some(({ state }) => state?.running ?? state?.terminated);
  return hasStarted ? [...findLostNode(pod), ...findLostRuntime(pod)] : findBlockedStart(pod);
}

function findStuckDeletion(pod: Pod): Finding {
  const { deletionTimestamp, finalizers = [] } = pod.metadata;
  const isHeld = finalizers.length > 0;
  return {
    reason: 'DeletionStuck',
    sinceMs: timeOr(pod, deletionTimestamp),
    graceMs: DELETION_GRACE_MS,
    cause: isHeld
      ? `The pod's deletion waits for the finalizers ${finalizers.join(', ')}.`
      : `Node ${pod.spec.nodeName} has not confirmed that the deleted pod has stopped.`,
    event: { reasons: ['FailedKillPod'] },
    advice: isHeld ? 'Check that the controller that owns the finalizer is running.' : 'Check the node and its agent.',
  };
}

function findFailure(pod: Pod): Finding[] {
  const { metadata, status } = pod;
  const owner = controllerOf(pod);
  const failed = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].find(
    ({ state }) => (state?.terminated?.exitCode ?? 0) !== 0,
  );
  const exit = failed?.state?.terminated;
  const cause =
    status?.message || !exit
      ? `The pod failed${status?.reason ? ` (${status.reason})` : ''}${status?.message ? `: ${sentence(status.message)}` : '.'}`
      : `Container ${failed.name} exited with ${describeExit(exit)}.`;
  const sinceMs = timeOr(pod, exit?.finishedAt ?? conditionWith(pod, 'Ready', 'False')?.lastTransitionTime);
  const logged = failed && {
    log: logOf(pod, failed),
    command: `kubectl logs ${argumentsOf(pod)} -c ${shellWord(failed.name)}`,
  };
  if (owner?.kind === 'Job') {
    // A Job retries, so its pod's failure matters only as the cause of the Job's own.
    const unless: Finding['unless'] = async (lookup, list, nowMs) => {
      const job = await lookup('jobs.batch', keyOf(metadata.namespace, owner.name));
      const [failure] = job?.metadata.uid === owner.uid ? findJobFailure(job) : [];
      return !failure || (await failure.unless?.(lookup, list, nowMs)) === true;
    };
    const advice = 'Read the log for the error. Then correct the Job, delete it and create it again.';
    return [{ reason: 'JobFailed', sinceMs, cause: `The Job has failed. ${cause}`, advice, unless, ...logged }];
  }
  if (owner && status?.reason !== 'Evicted') return [];
  const advice = owner
    ? "Its controller replaces it. Check the pod's requests and limits, and the node's free memory and disk."
    : 'Nothing restarts this pod. Correct the cause, then delete the pod.';
  const untilMs = owner && sinceMs + EVICTION_SHOWN_MS;
  const fullNode = FULL_DISK.test(status?.message ?? '') ? pod.spec.nodeName : undefined;
  return [{ reason: 'PodFailed', sinceMs, untilMs, cause, advice, fullNode, ...logged }];
}

function findUnscheduled(pod: Pod): Finding[] {
  const condition = conditionWith(pod, 'PodScheduled', 'False');
  if (condition?.reason === 'SchedulingGated') return [];
  const sinceMs = sinceOf(pod, condition);
  if (!condition) {
    const cause = `The scheduler ${pod.spec.schedulerName} has not looked at the pod.`;
    const advice = 'Check spec.schedulerName, and that this scheduler is running.';
    return [{ reason: 'Unschedulable', sinceMs, graceMs: 5 * MINUTE, cause, advice }];
  }
  const [message = ''] = (condition.message ?? '').split(/ (?:no new claims to deallocate, )?preemption: /);
  return [
    {
      reason: 'Unschedulable',
      sinceMs,
      graceMs: pod.status?.nominatedNodeName ? 2 * MINUTE : PENDING_GRACE_MS,
      mayAwaitTermination: true,
      cause: `No node can run the pod: ${sentence(message)}`,
      advice: adviceForUnscheduled(message),
      taintedClaims: message.includes('untolerated taint') ? claimsOf(pod).map(({ key }) => key) : undefined,
      command: `troupe explain-placement ${argumentsOf(pod)}`,
    },
  ];
}

function adviceForUnscheduled(message: string): string {
  if (/persistentvolumeclaim/i.test(message)) return 'Create or repair the PersistentVolumeClaim that the pod mounts.';
  if (/Insufficient|Too many pods/.test(message)) return "Lower the pod's resource requests, or add a node.";
  if (message.includes("PersistentVolume's node affinity"))
    return "The pod must run on its volume's node. If that machine was removed, restore the claim with `troupe volume restore`.";
  return "Compare the pod's selectors, affinity and tolerations with the nodes.";
}

function findBlockedStart(pod: Pod): Finding[] {
  const scheduledMs = sinceOf(pod, conditionWith(pod, 'PodScheduled', 'True'));
  const common = {
    reason: 'StartBlocked',
    // The pod may have run before its node rebooted.
    sinceMs: Math.max(scheduledMs, sinceOf(pod, conditionWith(pod, 'Ready', 'False'))),
    cause: `Node ${pod.spec.nodeName} has not started the pod's containers.`,
  } as const;
  const slow: Finding = { ...common, graceMs: CREATING_GRACE_MS, advice: "Check the pod's Events and its node." };
  // After a reboot, the sandbox is ready before the volumes are checked again.
  const clearedBy = conditionWith(pod, 'PodReadyToStartContainers', 'True') ? ['Pulling', 'Pulled', 'Created'] : [];
  const reasons = ['FailedMount', 'FailedAttachVolume', 'FailedCreatePodSandBox'];
  const event = { reasons, clearedBy, isRequired: true };
  const advice = 'Create or repair what the Event names. The pod then starts by itself.';
  return [{ ...common, graceMs: PENDING_GRACE_MS, event, advice }, slow];
}

/** The control plane marks the pods of a silent node as not ready, and leaves their containers' statuses alone. */
function findLostNode(pod: Pod): Finding[] {
  const condition = conditionWith(pod, 'Ready', 'False');
  if (!condition || pod.status?.containerStatuses?.every(({ ready }) => ready) !== true) return [];
  const common = { reason: 'NotReady', sinceMs: sinceOf(pod, condition) } as const;
  if (condition.reason === 'ReadinessGatesNotReady') {
    const advice = 'Check the controller that sets the condition of the readiness gate.';
    return [{ ...common, graceMs: 5 * MINUTE, cause: `The pod is not ready: ${sentence(condition.message)}`, advice }];
  }
  const cause = `The pod's node ${pod.spec.nodeName} has stopped reporting.`;
  return [{ ...common, cause, advice: 'Ask an administrator to check the node.' }];
}

/** A container without probes stops being ready only when its node cannot observe it. */
function findLostRuntime(pod: Pod): Finding[] {
  const sinceMs = sinceOf(pod, conditionWith(pod, 'ContainersReady', 'False'));
  const isUnobserved = ({ ready, started, state }: ContainerStatus): boolean =>
    !ready && started === true && timeOr(pod, state?.running?.startedAt) + SECOND < sinceMs;
  const hasProbes = pod.spec.containers.some(({ readinessProbe, startupProbe }) => readinessProbe ?? startupProbe);
  if (hasProbes || !pod.status?.containerStatuses?.some(isUnobserved)) return [];
  const cause = `Node ${pod.spec.nodeName} cannot confirm that the pod's containers run.`;
  const advice = "Ask an administrator to check the node's container runtime.";
  return [{ reason: 'NotReady', sinceMs, graceMs: PENDING_GRACE_MS, cause, advice }];
}
