/** Finds the members that take no changes, and the objects that do not run as their Placement specifies. Pure. */
import { type ClusterProfile, isMember } from '../../../schemas/federation/cluster-profile.js';
import {
  isFailure,
  isHalt,
  memberProblemOf,
  memberReportOf,
  pendingOf,
  ROLLED_OUT,
  unmanagedProblemOf,
} from '../../../schemas/federation/federation-report.js';
import type { PendingObject, Placement } from '../../../schemas/federation/placement.js';
import { COPY_OF_ANNOTATION } from '../../../schemas/federation/site-copies.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { argumentsOf, conditionWith, type Finding, MINUTE, SECOND, sentence, sinceOf, timeOr } from './finding.js';
import { findShortfall } from './member-workload-findings.js';

const PLACEMENT_ADVICE = 'Correct the object or its Placement, or what the message names.';
/** As a Deployment's default progress deadline. */
const STALL_MS = 10 * MINUTE;

export function findInMember(object: KubeObject): Finding[] {
  const profile = object as ClusterProfile;
  const problem = isMember(profile) ? memberProblemOf(profile) : undefined;
  if (!problem) return findUnmanaged(profile);
  const [{ state, since }, { cause, advice, command = ['status'] }] = [memberReportOf(profile), problem];
  const reason = state === 'Held' ? 'ClusterHeld' : 'ClusterUnreachable';
  return [{ reason, sinceMs: timeOr(object, since), cause, advice, command: `troupe federation ${command.join(' ')}` }];
}

/** The hub takes most objects over again within the grace period. */
function findUnmanaged(profile: ClusterProfile): Finding[] {
  const problem = unmanagedProblemOf(profile);
  if (!problem) return [];
  const sinceMs = sinceOf(profile, conditionWith(profile, 'ObjectsManaged', 'False'));
  return [
    { ...problem, reason: 'UnmanagedObjects', sinceMs, graceMs: 10 * SECOND, command: 'troupe federation status' },
  ];
}

/** Adds the findings of a workload's condition Propagated. A halt replaces the stuck rollout that it causes. */
export const withPropagation =
  (find: (workload: KubeObject) => Finding[]) =>
  (workload: KubeObject): Finding[] => {
    // A site's copy cannot be rolled back. Its original reports the rollout, unless the site was merely offline.
    if (workload.metadata.annotations?.[COPY_OF_ANNOTATION])
      return find(workload).filter(({ reason }) => reason !== 'RolloutStuck');
    const condition = conditionWith(workload, 'Propagated', 'False');
    if (!condition || !isFailure(condition)) return withShortfall(workload, find(workload));
    const common = { sinceMs: sinceOf(workload, condition), cause: capitalized(condition.message) };
    if (!isHalt(condition) && condition.reason !== 'RolloutFailed')
      return [...find(workload), { ...common, reason: 'PlacementFailing', graceMs: MINUTE, advice: PLACEMENT_ADVICE }];
    const isDeployment = workload.kind === 'Deployment';
    return [
      {
        ...common,
        reason: isHalt(condition) ? 'RolloutHalted' : 'RolloutStuck',
        advice: `Apply a fix${isDeployment ? ', or return to the previous revision' : ''}.`,
        ...(isDeployment && { command: `kubectl rollout undo deployment ${argumentsOf(workload)}` }),
      },
    ];
  };

/** A shortfall and a stuck rollout have the same cause, so only the more specific one is reported. */
function withShortfall(workload: KubeObject, own: readonly Finding[]): Finding[] {
  if (own.some(({ reason }) => reason === 'RolloutStuck')) return [...own];
  const shortfall = findShortfall(workload);
  return [...own, ...(shortfall.length > 0 ? shortfall : findStall(workload))];
}

/** With `OnDelete`, old pods stay on purpose. */
function findStall(workload: KubeObject): Finding[] {
  const condition = conditionWith(workload, ROLLED_OUT, 'False');
  if (!condition || workload['spec'].updateStrategy?.type === 'OnDelete') return [];
  return [
    {
      reason: 'RolloutStuck',
      sinceMs: sinceOf(workload, condition),
      graceMs: STALL_MS,
      cause: `Some replicas stay outdated or unavailable: ${sentence(condition.message)}`,
      advice: 'Find out why its pods do not become ready, and apply a fix.',
      command: `kubectl get pods -n ${workload.metadata.namespace}`,
    },
  ];
}

/** Leaves out the kinds that `withPropagation` reports. */
export const failuresIn = (placement: KubeObject): PendingObject[] =>
  pendingOf(placement as Placement).filter(
    (one) => isFailure(one) && one.reason !== 'NoClusters' && !/^(Deployment|StatefulSet|DaemonSet)\//.test(one.object),
  );

export function findingOfFailure(placement: KubeObject, failed: PendingObject): Finding {
  const [sinceMs, cause] = [sinceOf(placement, conditionWith(placement, 'Ready', 'False')), sentence(failed.message)];
  const reason = isHalt(failed) ? 'RolloutHalted' : 'PlacementFailing';
  return { reason, sinceMs, graceMs: MINUTE, cause: `${failed.object}: ${cause}`, advice: PLACEMENT_ADVICE };
}

export function findInPlacement(placement: KubeObject): Finding[] {
  const [failed] = failuresIn(placement);
  return failed ? [findingOfFailure(placement, failed)] : [];
}

const capitalized = (text: string | undefined): string => sentence(text).replace(/^./, (first) => first.toUpperCase());
