/** The members that should have a workload, given its shares. */
import { type AllocationSpec, workNameOf } from '../../../../schemas/federation/allocation.js';
import type { Member } from '../members.js';
import { desiredOf, isMemberScaled } from '../objects/sources.js';
import { progressOf } from '../status/member-progress.js';
import { type Shares, sizeOf } from './shares.js';
import type { Decision, WorkloadState } from './workload-state.js';
import { duplicateMembersOf } from './whole-duplicates.js';

export interface Assignment {
  readonly mode: AllocationSpec['mode'];
  readonly shares: Shares;
  readonly members: readonly Member[];
  /** An autoscaler in each member owns the replicas. That of divided replicas runs at the hub instead. */
  readonly isAutoscaled: boolean;
}

export function assignmentOf(state: WorkloadState, mode: Assignment['mode'], { shares }: Decision): Assignment {
  const { source, selected, works, views } = state;
  const isAutoscaled =
    mode !== 'Divide' &&
    (isMemberScaled(source) || views.has('autoscalers', 'target', `${source.kind.kind}/${source.key}`));
  // A member whose share has shrunk to nothing keeps an empty workload.
  const isEmptied = (name: string) => mode === 'Divide' && selected.get(name)?.isFenced === false;
  const holders = [...shares.keys()].filter((name) => sizeOf(shares.get(name)) > 0);
  const names =
    mode === 'Duplicate'
      ? duplicateMembersOf(state)
      : new Set([...holders, ...[...works.keys(), ...formerHoldersOf(state)].filter(isEmptied)].sort());
  return { mode, shares, members: [...names].flatMap((name) => views.member(name) ?? []), isAutoscaled };
}

/** The members that run the workload without a Work, as after a rejoin. None until the others run all its replicas. */
function formerHoldersOf({ source, selected, works }: WorkloadState): string[] {
  const former = [...selected.values()].filter(({ lostWorks }) =>
    lostWorks?.includes(workNameOf(source.type, source.key)),
  );
  if (former.length === 0) return [];
  const available = [...works.values()]
    .filter(({ member }) => selected.get(member)?.isActive)
    .reduce((sum, work) => sum + progressOf(source.type, work, work.revision).available, 0);
  return available >= desiredOf(source) ? former.map(({ name }) => name) : [];
}

/** Whether the members that are no longer selected keep their duplicates, because the selected ones are not ready. */
export function awaitsReplacement({ source, works }: WorkloadState, { mode, members }: Assignment): boolean {
  const isReady = (member: Member) => {
    const work = works.get(member.name);
    const { isObserved, available, desired } = progressOf(source.type, work, work?.revision);
    return isObserved && available >= desired;
  };
  const active = members.filter(({ isActive }) => isActive);
  return mode === 'Duplicate' && (active.length === 0 || !active.every(isReady));
}
