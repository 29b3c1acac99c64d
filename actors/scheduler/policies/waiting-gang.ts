/** A gang that has enough pods but has not reached its minimum. */
import type { PodGroup } from '../facts/pod-group.js';
import type { PolicyDependencies } from './lazy-policies.js';
import type { Gang } from './reservation-plan.js';

export interface WaitingGang extends Gang {
  readonly group: PodGroup;
  readonly namespace: string;
  /** The lowest of its members, so that one urgent member cannot hold capacity for the others. */
  readonly priority: number;
  readonly createdMs: number;
}

/** Returns undefined if the gang is incomplete or running, or if members already have a node assigned. */
export function waitingGang(
  { pending, bound, cluster }: Pick<PolicyDependencies, 'pending' | 'bound' | 'cluster'>,
  group: PodGroup,
): WaitingGang | undefined {
  const members = pending.membersOf(group);
  const running = [...bound.by('group', group.key)].filter(({ isTerminating }) => !isTerminating);
  const missing = group.min - running.length;
  if (missing <= 0 || members.length < missing || pending.awardedOf(group) > 0) return undefined;
  if (members.some(({ uid, nominatedNode }) => nominatedNode || cluster.locations.has(uid))) return undefined;
  const priority = members.reduce((lowest, pod) => Math.min(lowest, pod.priority), Number.POSITIVE_INFINITY);
  const { namespace, createdMs } = members[0]!;
  return { group, members, running, missing, namespace, priority, createdMs };
}

export const byPrecedence = (a: WaitingGang, b: WaitingGang): number =>
  b.priority - a.priority || a.createdMs - b.createdMs;
