/** Decides which version of a workload, and how many replicas, each member gets now. Pure. */
import { createHash } from 'node:crypto';
import type { RolloutFailure } from '../../../schemas/federation/allocation.js';
import type { RolloutPolicy } from '../../../schemas/federation/placement.js';
import type { Assignment } from './allocation/assignment.js';
import { sizeOf } from './allocation/shares.js';
import type { Member } from './members.js';
import { type ObjectState, renderFor } from './object-plan.js';
import { type Rendered, type Renderer, RETAINING, retaining } from './objects/renderer.js';
import { isMemberScaled } from './objects/sources.js';
import { wasAutoscaled, type WorkItem } from './objects/work-view.js';
import type { Target } from './objects/work-writes.js';
import { problemWithCause, quote } from './problems.js';
import { type Candidate, nextRolloutStep, type RolloutStep } from './rollout-stages.js';
import { progressOf } from './status/member-progress.js';

/** Bounds the size of an Allocation. One is enough to halt. */
const FAILURES_MAX = 20;

interface RolloutHistory {
  /** Renders the last version that passed all stages. */
  readonly approved: Renderer;
  readonly policy: RolloutPolicy;
  /** These outlast a Work's status, which no longer counts once the Work is scaled. */
  readonly recorded: readonly RolloutFailure[];
  /** Whether the member is no longer in the federation. Deselecting or fencing it is how a user overrules its failure. */
  readonly hasLeft?: (member: string) => boolean;
}

/** Like a revision, but for all members. */
function versionIdOf(renderer: Renderer): string {
  const base = renderer.variantFor({});
  const text = JSON.stringify(['revision' in base ? base.revision : '', renderer.version.overrides]);
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

export function rolloutStepOf(
  { source, renderer, works }: ObjectState,
  { members }: Assignment,
  { approved, policy, recorded, hasLeft }: RolloutHistory,
): RolloutStep & { readonly failures: readonly RolloutFailure[] } {
  const failures: RolloutFailure[] = [];
  const candidates = members.flatMap((member): Candidate[] => {
    const { name } = member;
    const [revision, work] = [renderFor(renderer, member)?.revision, works.get(name)];
    if (revision === renderFor(approved, member)?.revision) return [];
    const isUpdated = work !== undefined && work.revision === revision;
    const { isObserved, isComplete, timeout } = progressOf(source.type, work, revision);
    const earlier = isObserved ? undefined : recorded.find((one) => one.name === name && one.revision === revision);
    const failure = (isUpdated ? (work.rejection ?? timeout) : undefined) ?? earlier?.message;
    if (failure !== undefined) {
      const lasting = hasLeft && !member.isFenced && { version: versionIdOf(renderer) };
      failures.push({ name, revision: revision!, ...lasting, message: quote(failure) });
    }
    return [{ member, isUpdated, isComplete, failure }];
  });
  const isOfDeparted = ({ name, version }: RolloutFailure): boolean =>
    hasLeft?.(name) === true && version === versionIdOf(renderer);
  const departed = candidates.length > 0 ? recorded.filter(isOfDeparted) : [];
  const step = departed.length > 0 ? haltedBy(departed) : nextRolloutStep(candidates, members.length, policy);
  return { ...step, failures: [...departed, ...failures].slice(0, FAILURES_MAX) };
}

/** A version stays a failure after its member has left. */
function haltedBy(failures: readonly RolloutFailure[]): RolloutStep {
  const causes = failures.map(({ name, message }) => [name, message] as const);
  const problems = problemWithCause('RolloutHalted', causes, 'the rollout failed in');
  return { admitted: new Set(), isApproved: false, problems };
}

/** Without `staged`, all members get the current version. */
export function targetsOf(
  { source, scope, renderer, works }: ObjectState,
  { mode, shares, members, isAutoscaled }: Assignment,
  staged?: { readonly approved: Renderer; readonly step: RolloutStep },
): Map<string, Target> {
  const versionFor = (member: Member) => {
    const [current, work] = [renderFor(renderer, member), works.get(member.name)];
    if (!staged || staged.step.isApproved || staged.step.admitted.has(member.name)) return current;
    const approved = renderFor(staged.approved, member);
    if ([work?.revision, approved?.revision].includes(current?.revision)) return current;
    return work && member.isActive ? undefined : approved;
  };
  return new Map(
    members.map((member) => {
      const [share, work, current] = [shares.get(member.name), works.get(member.name), renderFor(renderer, member)];
      const replicas = mode === 'Divide' ? sizeOf(share) : current?.replicas;
      // A member that is no longer selected receives no new version while its replicas move.
      // The labels are those with which its overrides were admitted.
      const labels = scope.members.get(member.name)?.labels;
      const rendered = labels && versionFor({ ...member, labels });
      const memberOwnsReplicas = isAutoscaled
        ? replicas !== 0 && !mustLeaveZero(work, isMemberScaled(source))
        : mode !== 'Divide' && wasAutoscaled(work, replicas);
      const target = { rendered, replicas, memberOwnsReplicas, isSingleton: mode === 'Whole' };
      return [member.name, source.type === 'statefulsets.apps' ? sparingClaims(target, work, current) : target];
    }),
  );
}

/** An autoscaler does not scale up from zero, so the hub does. Only a member's own scaler may choose zero. */
function mustLeaveZero(work: WorkItem | undefined, hasOwnScaler: boolean): boolean {
  if (work?.replicas === 0) return true;
  return work?.object?.replicas === 0 && !(hasOwnScaler && work.memberOwnsReplicas);
}

/**
 * An override scales a StatefulSet only once `whenScaled: Delete` is suspended, and the policy returns only when no
 * surplus pod is left. Without a Work, a member that has rejoined may have any number of pods.
 */
function sparingClaims(target: Target, work: WorkItem | undefined, current: Rendered | undefined): Target {
  const { rendered, replicas, memberOwnsReplicas } = target;
  const isOverridden = current?.revision.endsWith(RETAINING) === true;
  const retained = { ...target, rendered: rendered && retaining(rendered) };
  if (work && !work.revision.endsWith(RETAINING)) {
    if (!isOverridden) return target;
    return rendered ? retained : { rendered, replicas: work.replicas, memberOwnsReplicas: work.memberOwnsReplicas };
  }
  const { isObserved, replicas: pods } = progressOf('statefulsets.apps', work, work?.revision);
  const specified = work?.object?.replicas ?? 0;
  const hasSettled = isObserved && pods <= specified && (memberOwnsReplicas || specified === replicas);
  return hasSettled && !isOverridden ? target : retained;
}
