/** Assesses a Deployment, StatefulSet, DaemonSet, ReplicaSet or ReplicationController by its status. Pure. */
import { PROPAGATED, REPLICAS_AVAILABLE } from '../schemas/federation/federation-report.js';
import { conditionOf } from '../schemas/meta/conditions.js';
import type { Condition, KubeObject } from '../schemas/meta/object.js';
import { isStopped, isStoppedByUser, STOPPED_REPLICAS } from '../schemas/stacks/service-actions.js';
import { type Assessment, type Serving, unknownBecause } from './assessment.js';
import { keptPodsOf, pendingStepOf, type ReplicaCounts, replicaCountsOf, type RolloutStep } from './replica-counts.js';

export type WorkloadReason =
  | RolloutStep
  /** Its controller has not seen the current generation. */
  | 'NotObserved'
  | 'MemberUnreachable'
  /** No member or site runs it, or one rejects it. */
  | 'NotPropagated'
  | 'DeadlineExceeded'
  | 'CreateFailed'
  | 'Paused'
  | 'Terminating'
  | 'Stopping'
  | 'Stopped'
  /** A stack's service that runs once has done so. */
  | 'Completed'
  | 'ScaledDown'
  | 'NoNodes'
  | 'Ready';

export interface WorkloadAssessment extends Assessment<WorkloadReason> {
  readonly counts: ReplicaCounts;
  /** What the counts lack, whatever else the reason is. */
  readonly pendingStep: RolloutStep | undefined;
}

type Cause = Pick<Assessment<WorkloadReason>, 'rollout' | 'reason' | 'message' | 'since'>;

const KINDS_WITH_ROLLOUTS: readonly string[] = ['Deployment', 'StatefulSet', 'DaemonSet'];
/** With these reasons of the condition Propagated, no controller will ever observe the workload. */
const UNPLACED_REASONS: readonly string[] = ['NoPlacement', 'NoClusters'];
/** The other reasons that waiting does not resolve. They may be about an earlier generation. */
const REJECTED_REASONS: readonly string[] = ['ApplyFailed', 'InvalidOverride', 'RolloutFailed', 'RolloutHalted'];

export const hasRollouts = (kind: string): boolean => KINDS_WITH_ROLLOUTS.includes(kind);

const isObserved = ({ metadata, status }: KubeObject): boolean =>
  (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0);

export const isPastDeadline = (progressing: Pick<Condition, 'reason'> | undefined): boolean =>
  progressing?.reason === 'ProgressDeadlineExceeded';

const conditionIn = ({ status }: KubeObject, type: string): Condition | undefined =>
  conditionOf<Condition>(status?.conditions, type);

const detailsOf = (condition: Condition | undefined): Pick<Cause, 'message' | 'since'> => ({
  message: condition?.message,
  since: condition?.lastTransitionTime ?? undefined,
});

export function assessWorkload(workload: KubeObject): WorkloadAssessment {
  const counts = replicaCountsOf(workload);
  const pendingStep = pendingStepOf(counts, keptPodsOf(workload, counts.wanted));
  const assessment = isObserved(workload) ? assessObserved(workload, counts, pendingStep) : assessUnobserved(workload);
  return { ...assessment, counts, pendingStep };
}

function assessUnobserved(workload: KubeObject): Assessment<WorkloadReason> {
  const evidence = workload['status']?.observedGeneration === undefined ? 'missing' : 'stale';
  const unknown = unknownBecause(evidence, 'NotObserved');
  if (workload.metadata.deletionTimestamp) return { ...unknown, reason: 'Terminating' };
  return { ...unknown, ...findPropagationFailure(workload, UNPLACED_REASONS) };
}

function assessObserved(
  workload: KubeObject,
  counts: ReplicaCounts,
  pendingStep: RolloutStep | undefined,
): Assessment<WorkloadReason> {
  const cause = findEnding(workload, counts) ?? findFailure(workload) ?? findProgress(workload, counts, pendingStep);
  const assessment = { ...cause, serving: servingOf(counts), evidence: 'current' } as const;
  // The counts leave out a silent member that should run its own copy. A hub writes no such condition for sites, because
  // an offline site is expected to keep working.
  const availability = conditionIn(workload, REPLICAS_AVAILABLE);
  if (availability?.status !== 'Unknown' || assessment.serving === 'off') return assessment;
  const unknown = { ...assessment, serving: 'unknown', evidence: 'stale' } as const;
  return cause.rollout === 'failed' ? unknown : { ...unknown, reason: 'MemberUnreachable', ...detailsOf(availability) };
}

function servingOf({ wanted, ready }: ReplicaCounts): Serving {
  if (wanted === 0) return 'off';
  if (ready === 0) return 'none';
  return ready < wanted ? 'some' : 'all';
}

/** The workload is being deleted, or is a stack's service that was stopped. */
function findEnding(workload: KubeObject, { wanted, ready }: ReplicaCounts): Cause | undefined {
  const { deletionTimestamp, annotations } = workload.metadata;
  if (deletionTimestamp) return { rollout: 'progressing', reason: 'Terminating' };
  if (annotations?.[STOPPED_REPLICAS] === undefined || wanted > 0 || !isStopped(workload)) return undefined;
  if (ready > 0) return { rollout: 'progressing', reason: 'Stopping' };
  return { rollout: 'done', reason: isStoppedByUser(workload) ? 'Stopped' : 'Completed' };
}

function findFailure(workload: KubeObject): Cause | undefined {
  const progressing = conditionIn(workload, 'Progressing');
  if (isPastDeadline(progressing)) return { rollout: 'failed', reason: 'DeadlineExceeded', ...detailsOf(progressing) };
  if (progressing?.status === 'False') return { rollout: 'failed', reason: 'CreateFailed', ...detailsOf(progressing) };
  return findPropagationFailure(workload, [...UNPLACED_REASONS, ...REJECTED_REASONS]);
}

function findPropagationFailure(workload: KubeObject, reasons: readonly string[]): Cause | undefined {
  const propagated = conditionIn(workload, PROPAGATED);
  if (!reasons.includes(propagated?.reason ?? '')) return undefined;
  return { rollout: 'failed', reason: 'NotPropagated', ...detailsOf(propagated) };
}

function findProgress(workload: KubeObject, { wanted }: ReplicaCounts, pendingStep: RolloutStep | undefined): Cause {
  if (pendingStep === undefined) return { rollout: 'done', reason: reasonWhenDone(workload, wanted) };
  const rejection = findPodRejection(workload);
  if (rejection) return { rollout: 'held', reason: 'CreateFailed', ...detailsOf(rejection) };
  // A paused Deployment still replaces the pods that it loses.
  if (workload['spec']?.paused && pendingStep !== 'AwaitingAvailability') return { rollout: 'held', reason: 'Paused' };
  return { rollout: 'progressing', reason: pendingStep };
}

function reasonWhenDone({ kind }: KubeObject, wanted: number): WorkloadReason {
  if (wanted > 0) return 'Ready';
  return kind === 'DaemonSet' ? 'NoNodes' : 'ScaledDown';
}

/** The condition that says why admission refuses the pods. StatefulSets and DaemonSets have none. */
export function findPodRejection(workload: KubeObject): Condition | undefined {
  const failure = conditionIn(workload, 'ReplicaFailure');
  return failure?.status === 'True' && failure.reason === 'FailedCreate' ? failure : undefined;
}
