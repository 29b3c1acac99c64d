/** Assesses a pod by its status and, if that is known, by the state of its node. Pure. */
import { conditionOf } from '../schemas/meta/conditions.js';
import type { Condition, ContainerStatus, KubeObject, Pod } from '../schemas/meta/object.js';
import { SITE_LABEL } from '../schemas/sites/site.js';
import { type Assessment, unknownBecause } from './assessment.js';
import { isStartFailure, lastRunOf, type WaitingCause, waitingOf } from './container-health.js';

export type PodReason =
  | 'Completed'
  | 'Failed'
  | 'Terminating'
  | 'NodeNotReady'
  | 'Unschedulable'
  | 'ImagePullFailed'
  | 'CannotStart'
  | 'Crashed'
  | 'Paused'
  | 'Starting'
  /** Its containers run, but one is not ready, or the control plane has marked the pod as not ready. */
  | 'NotReady'
  | 'Ready';

type PodAssessment = Assessment<PodReason>;

const REASONS_BY_CAUSE: Partial<Readonly<Record<WaitingCause, PodReason>>> = {
  image: 'ImagePullFailed',
  config: 'CannotStart',
  error: 'CannotStart',
  crash: 'Crashed',
};

const READY: PodAssessment = { serving: 'all', rollout: 'done', evidence: 'current', reason: 'Ready' };
const COMPLETED: PodAssessment = { serving: 'off', rollout: 'done', evidence: 'current', reason: 'Completed' };

function notServing(rollout: PodAssessment['rollout'], reason: PodReason, message?: string): PodAssessment {
  return { serving: 'none', rollout, evidence: 'current', reason, message };
}

/**
 * Whether the statuses of the node's pods may be outdated. A site's node that is merely offline is excused, because it
 * is expected to keep its pods running.
 */
export function isUnobservedNode({ metadata, status }: KubeObject): boolean {
  const ready = conditionOf<Condition>(status?.conditions, 'Ready')?.status;
  return ready === 'False' || (ready === 'Unknown' && metadata.labels?.[SITE_LABEL] === undefined);
}

export function assessPod(pod: Pod, node?: KubeObject): PodAssessment {
  const { phase, message, conditions } = pod.status ?? {};
  if (phase === 'Succeeded') return COMPLETED;
  if (phase === 'Failed') return notServing('failed', 'Failed', message);
  if (pod.metadata.deletionTimestamp) return notServing('progressing', 'Terminating');
  if (phase === 'Running' && node && isUnobservedNode(node)) return unknownBecause('stale', 'NodeNotReady');
  const [obstacle] = allContainersOf(pod).flatMap((container) => findObstacle(container) ?? []);
  if (obstacle) return obstacle;
  if (conditionOf(conditions, 'Ready')?.status === 'True') return READY;
  const scheduled = conditionOf(conditions, 'PodScheduled');
  if (scheduled?.reason === 'Unschedulable') return notServing('held', 'Unschedulable', scheduled.message);
  return assessUnready(pod);
}

const allContainersOf = ({ status }: Pod): ContainerStatus[] => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
];

function assessUnready({ status }: Pod): PodAssessment {
  const containers = status?.containerStatuses ?? [];
  if (containers.length > 0 && containers.every(hasFinished)) return COMPLETED;
  const isRunning = status?.phase === 'Running' && !containers.some((one) => waitingOf(one) !== undefined);
  return notServing('progressing', isRunning ? 'NotReady' : 'Starting');
}

const hasFinished = (container: ContainerStatus): boolean =>
  container.state?.terminated !== undefined || waitingOf(container)?.cause === 'completed';

function findObstacle(container: ContainerStatus): PodAssessment | undefined {
  const waiting = waitingOf(container);
  if (waiting?.cause === 'paused') return notServing('held', 'Paused', waiting.message);
  const lastRun = lastRunOf(container);
  const hasFailed = (container.state?.terminated?.exitCode ?? 0) !== 0;
  const reason = hasFailed ? 'Crashed' : waiting && REASONS_BY_CAUSE[waiting.cause];
  if (reason === 'Crashed' && lastRun && isStartFailure(lastRun))
    return notServing('failed', 'CannotStart', lastRun.message);
  return reason && notServing('failed', reason, waiting?.message);
}
