/** When a StatefulSet, Job or CronJob runs in several members, and what a change of its Placement does to it. Pure. */
import type { Allocation } from '../../../../schemas/federation/allocation.js';
import type { Placement, PlacementProblem } from '../../../../schemas/federation/placement.js';
import { workloadClassOf } from '../../../../schemas/federation/propagated-types.js';
import { isFinishedDeleteHook } from '../helm-hooks.js';
import type { ObjectState } from '../object-plan.js';
import { problemOf } from '../problems.js';
import { hasFinished } from './place-whole.js';
import type { WorkloadState } from './workload-state.js';

/**
 * A Job keeps the mode in which it was placed, so that it neither runs again nor is cut short. Other duplicates outlast
 * DuplicateAll until one is left, because the hub cannot know which member's data should go on.
 */
export function isDuplicatedWhole(
  { source, works }: ObjectState,
  placement: Placement,
  allocation: Allocation | undefined,
): boolean {
  const isWanted = placement.spec.replicas === 'DuplicateAll';
  const hasDuplicates =
    allocation?.spec.mode !== 'Whole' && [...works.values()].some(({ isSingleton }) => !isSingleton);
  if (source.type !== 'jobs.batch') return isWanted || (hasDuplicates && works.size > 1);
  const wasPlaced = works.size > 0 || Boolean(allocation?.spec.clusters.length) || hasFinished(source, undefined);
  return wasPlaced ? hasDuplicates : isWanted;
}

const outlastsPlacement = ({ source, placement }: WorkloadState): boolean =>
  workloadClassOf(source.type) === 'whole' && placement.spec.replicas !== 'DuplicateAll';

/** The members of any duplicated workload. Duplicates that have outlasted DuplicateAll spread no further. */
export function duplicateMembersOf(state: WorkloadState): string[] {
  const isSpreading = !outlastsPlacement(state) && !isFinishedDeleteHook(state.source);
  return [...state.selected.keys()].filter((name) => isSpreading || state.works.has(name));
}

export const duplicateProblems = (state: WorkloadState): PlacementProblem[] =>
  problemOf(
    'StillDuplicated',
    outlastsPlacement(state) && state.source.type !== 'jobs.batch' ? [...state.works.keys()].sort() : [],
    (names) => `it still runs in ${names}; select only the member that should keep it, or set replicas to DuplicateAll`,
  );
