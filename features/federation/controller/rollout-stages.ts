/** Decides which members may receive a workload's new version. Pure. */
import type { PlacementProblem, RolloutPolicy } from '../../../schemas/federation/placement.js';
import { scaled } from '../../../actors/controllers/workloads/rollout-math.js';
import type { Member } from './members.js';
import { problemWithCause } from './problems.js';

/** A member whose new version differs from its approved one. */
export interface Candidate {
  readonly member: Member;
  readonly isUpdated: boolean;
  readonly isComplete: boolean;
  /** Why the new version has failed in the member. */
  readonly failure: string | undefined;
}

export interface RolloutStep {
  /** The members to update now. */
  readonly admitted: ReadonlySet<string>;
  /** The version has passed all stages, so unreachable and future members get it too. */
  readonly isApproved: boolean;
  /** The stage that is in progress or has failed, if there are stages. Empty for members without the label. */
  readonly stage?: string | undefined;
  readonly problems: readonly PlacementProblem[];
}

const natural = new Intl.Collator('en', { numeric: true });

export function stagesOf<T extends Pick<Candidate, 'member'>>(
  candidates: readonly T[],
  { stagesBy, order = [] }: RolloutPolicy,
) {
  const stages = Map.groupBy(candidates, ({ member }) => (stagesBy ? member.labels[stagesBy] : undefined));
  const rank = (stage: string | undefined) =>
    stage === undefined ? order.length + 1 : order.includes(stage) ? order.indexOf(stage) : order.length;
  return [...stages].sort(([a], [b]) => rank(a) - rank(b) || natural.compare(a ?? '', b ?? ''));
}

/** The new version may be why it fell silent. */
const isLost = ({ member, isUpdated }: Candidate): boolean => isUpdated && !member.isActive && !member.isFenced;

/** `size` is the number of all the workload's members. Unreachable ones are skipped, unless they have failed. */
export function nextRolloutStep(candidates: readonly Candidate[], size: number, policy: RolloutPolicy): RolloutStep {
  const admitted = new Set<string>();
  const failures = candidates.flatMap(({ member, failure }) =>
    failure === undefined || member.isFenced ? [] : [[member.name, failure] as const],
  );
  if (failures.length > 0)
    return {
      admitted,
      isApproved: false,
      stage:
        policy.stagesBy &&
        (candidates.find(({ member }) => member.name === failures[0]![0])!.member.labels[policy.stagesBy] ?? ''),
      problems: problemWithCause('RolloutHalted', failures, 'the rollout failed in'),
    };
  const active = candidates.filter(({ member }) => member.isActive);
  const isUnproven = !candidates.some(({ isComplete }) => isComplete);
  const open = stagesOf(candidates, policy).find(
    ([, members], index, stages) =>
      members.some(({ member, isComplete }) => member.isActive && !isComplete) ||
      (index < stages.length - 1 && isUnproven && members.some(isLost)),
  );
  if (!open) return { admitted, isApproved: active.length > 0 || candidates.length === 0, problems: [] };
  const [stage, members] = open;
  const updating = active.filter(({ isUpdated, isComplete }) => isUpdated && !isComplete).length;
  const room = Math.max(1, scaled(policy.maxUnavailable ?? '100%', size, false)) - updating;
  for (const { member, isUpdated } of members)
    if (member.isActive && !isUpdated && admitted.size < room) admitted.add(member.name);
  return { admitted, isApproved: false, stage: policy.stagesBy && (stage ?? ''), problems: [] };
}
