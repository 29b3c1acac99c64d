/** Combines the members' replica counts into those of the hub's object. Pure. */
import type { Progress } from './member-progress.js';

export interface Counts {
  readonly replicas: number;
  readonly updated: number;
  readonly ready: number;
  readonly available: number;
}

export interface Rollout {
  /** `spec.replicas` at the hub. */
  readonly desired: number;
  /** The members that count. */
  readonly members: readonly Progress[];
  /** Replicas that no member has won. */
  readonly unplaced: number;
  /** Each member runs all replicas. */
  readonly isDuplicated: boolean;
  readonly isInSites?: boolean;
  readonly isComplete: boolean;
}

export const sumOf = (members: readonly Progress[], count: (member: Progress) => number): number =>
  members.reduce((sum, member) => sum + count(member), 0);

/**
 * Tools compare the counts with `spec.replicas`, so each is that number minus what the members lack. For divided
 * replicas, this is the members' sum. For duplicated ones it is the count of the member that is furthest behind, because
 * a sum would exceed the spec, which Helm and Argo CD take for an unfinished rollout.
 *
 * No count exceeds the members' pods, except after a complete rollout of fewer replicas than the spec has, for which
 * those tools would otherwise wait forever.
 */
export function combineCounts({ desired, members, unplaced, isDuplicated, isComplete }: Rollout): Counts {
  if (members.length === 0) return { replicas: 0, updated: 0, ready: 0, available: 0 };
  const combine = (count: (member: Progress) => number) =>
    isDuplicated ? Math.max(...members.map(count)) : sumOf(members, count);
  const limitOf = (field: keyof Counts) => (isComplete ? Infinity : sumOf(members, (member) => member[field]));
  const reached = (field: keyof Counts) =>
    Math.min(limitOf(field), Math.max(0, desired - unplaced - combine((member) => member.desired - member[field])));
  const updated = reached('updated');
  const replicas = updated + combine((member) => member.replicas - member.updated);
  const ready = Math.min(replicas, reached('ready'));
  return { replicas, updated, ready, available: Math.min(ready, reached('available')) };
}

/** The members' actual totals, which the counts do not show for duplicated or autoscaled replicas. */
export function describeRollout({ members, unplaced, isInSites }: Rollout): string {
  const total = (field: keyof Counts | 'desired') => sumOf(members, (member) => member[field]);
  const clusters = members.filter(({ desired }) => desired > 0).length;
  return `${total('updated')} of ${total('desired') + unplaced} replicas are updated and ${total('available')} are available, in ${clusters} ${isInSites ? 'site' : 'cluster'}${clusters === 1 ? '' : 's'}`;
}
