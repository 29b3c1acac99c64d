/** What a reconcile wants for one object, and the writes that bring its Works there. */
import { formatRetryNote } from '../../../schemas/federation/federation-report.js';
import type { PlacementProblem } from '../../../schemas/federation/placement.js';
import type { Member } from './members.js';
import type { Rendered, Renderer } from './objects/renderer.js';
import type { Source } from './objects/sources.js';
import type { WorkItem } from './objects/work-view.js';
import { removalWrite, type Target, targetWrite, type WorkWrite } from './objects/work-writes.js';
import { problemOf, problemWithCause, quote, UNREACHABLE } from './problems.js';
import type { Scope } from './scope.js';

/** The inputs that all kinds of object share. */
export interface ObjectState {
  readonly source: Source;
  readonly scope: Scope;
  readonly renderer: Renderer;
  /** By member, the Works of this object that are not tombstones. */
  readonly works: ReadonlyMap<string, WorkItem>;
  /** All Works of this name in current members, including tombstones and those of an earlier object. */
  readonly allWorks: readonly WorkItem[];
  /** The members that lack a Work for one of the namespace's restrictions, and so get no new one for this object. */
  readonly unrestricted?: ReadonlySet<string>;
}

export interface ObjectResult {
  readonly problems: readonly PlacementProblem[];
  /** Describes what is not ready yet. Undefined if the object is ready in all reachable members. */
  readonly progress: string | undefined;
  /** Whether the members have accepted the current version, ready or not. By default, only a ready object is accepted. */
  readonly isAccepted?: boolean | undefined;
  readonly stage?: string | undefined;
  readonly recheckMs?: number;
}

export function renderFor(renderer: Renderer, { labels }: Member): Rendered | undefined {
  const result = renderer.render(labels);
  return 'error' in result ? undefined : result;
}

/** False if there is no member, or if one is unreachable. */
export const isAcceptedBy = ({ renderer, works }: ObjectState, members: readonly Member[]): boolean =>
  members.length > 0 &&
  members.every((member) => {
    const work = works.get(member.name);
    return member.isActive && work?.isApplied && work.revision === renderFor(renderer, member)?.revision;
  });

/** A Work without a target is removed unless `isKept`. That of an earlier object is removed before its successor's. */
export function workWritesOf(
  { source, allWorks, unrestricted }: ObjectState,
  targets: ReadonlyMap<string, Target>,
  isKept: (work: WorkItem) => boolean,
): WorkWrite[] {
  const isOwn = (work: WorkItem) => work.sourceUid === source.object.metadata.uid;
  const existing = new Map(allWorks.map((work) => [work.member, work]));
  const removals = allWorks.map((work) => {
    if (!isOwn(work)) return removalWrite(work, 'deleted');
    return targets.has(work.member) || (!work.isTombstone && isKept(work))
      ? undefined
      : removalWrite(work, 'deselected');
  });
  const updates = Array.from(targets, ([member, target]) => {
    const work = existing.get(member);
    if ((!work || work.isTombstone) && unrestricted?.has(member)) return undefined;
    return work && !isOwn(work) ? undefined : targetWrite(source, member, target, work);
  });
  return [...removals, ...updates].filter((write) => write !== undefined);
}

/** An unreachable member's rejection of the current version lasts until it reports otherwise, or is fenced. */
function rejectionBy({ renderer, works }: ObjectState, member: Member): string | undefined {
  const work = works.get(member.name);
  if (member.isActive || work?.rejection === undefined) return work?.rejection;
  return !member.isFenced && work.revision === renderFor(renderer, member)?.revision ? work.rejection : undefined;
}

/** The problems that any object can have in `members`, most important first. */
export function deliveryProblems(state: ObjectState, members: readonly Member[]): PlacementProblem[] {
  const { scope, renderer } = state;
  if (scope.placements.length === 0)
    return [{ reason: 'NoPlacement', message: 'no Placement in the namespace selects this object' }];
  if (scope.members.size === 0) {
    const message = `its Placement selects no ${scope.placements[0]!.spec.sites ? 'Site' : 'member'}`;
    return [{ reason: 'NoClusters', message }];
  }
  const causes = (causeOf: (member: Member) => string | undefined) =>
    members.flatMap((member) => {
      const cause = causeOf(member);
      return cause === undefined ? [] : [[member.name, cause] as const];
    });
  const renderErrors = causes(({ labels }) => (renderer.render(labels) as { error?: string }).error);
  const rejections = causes((member) => rejectionBy(state, member));
  return [
    ...problemWithCause('InvalidOverride', renderErrors, 'an override does not apply for'),
    ...problemWithCause('ApplyFailed', rejections, 'rejected by'),
  ];
}

/** Continues a description of progress with an error that a member retries. Most pass at once, so it is no problem. */
export function retryNoteOf(works: readonly WorkItem[]): string {
  const work = works.find(({ error }) => error);
  return work ? formatRetryNote(work.member, quote(work.error)) : '';
}

export const unreachableProblems = (members: readonly Member[], areSites = false): PlacementProblem[] =>
  problemOf(
    UNREACHABLE,
    members.filter(({ isActive }) => !isActive).map(({ name }) => name),
    (names) => `${areSites ? 'offline' : 'unreachable, held or fenced'}: ${names}`,
  );
