/** The members that are no longer selected, but still run workloads, and so get the updates of what those need. */
import { workloadClassOfKind } from '../../../schemas/federation/propagated-types.js';
import { compileLabelSelector, type Labels } from '../../../schemas/meta/label-selector.js';
import { AUTOSCALER_TYPE, type HubViews } from './hub-views.js';
import { type Member, permittedClustersOf } from './members.js';
import type { Source } from './objects/sources.js';
import type { WorkItem } from './objects/work-view.js';

/** Marks a deselected member that runs a workload of this Placement. It is no valid label, so no member has it. */
export const holderLabelOf = (placement: string): string => `holds ${placement}`;

/**
 * Each has the labels with which it last got the object, so that the change that deselected it does not change its
 * overrides too. A member that is fenced, or that the namespace may no longer use, gets nothing.
 */
export function deselectedMembersOf(
  source: Source,
  selected: ReadonlyMap<string, Member>,
  views: HubViews,
): Map<string, Member> {
  const [{ id, type, kind, namespace }, deselected] = [source, new Map<string, Member>()];
  if (!namespace || workloadClassOfKind(kind) || type === AUTOSCALER_TYPE) return deselected;
  const isLeft = ({ member, isTombstone }: WorkItem) => !isTombstone && !selected.has(member);
  const own = new Map(
    views
      .by('works', 'source', id)
      .filter(isLeft)
      .map((work) => [work.member, work]),
  );
  // A Secret may be replaced by deleting it and creating it again.
  const users = views
    .by('works', 'references', id)
    .filter(isLeft)
    .map(({ member }) => member);
  const permitted = permittedClustersOf(views.get('namespaces', namespace));
  for (const name of new Set([...own.keys(), ...users])) {
    const [member, workloads] = [views.member(name), views.by('works', 'workloads', `${name}/${namespace}`)];
    if (!member || member.isFenced || !workloads.some(isLeft)) continue;
    if (permitted === undefined || !compileLabelSelector(permitted)(member.labels)) continue;
    const held = views
      .by('allocations', 'holder', `${namespace}/${name}`)
      .map(({ spec }) => [holderLabelOf(spec.placement), '']);
    // Duplicates have no shares and are about to leave. Which Placement's overrides they need is not recorded.
    const placements = views.by('placements', 'namespace', namespace);
    if (held.length === 0 && placements.length > 1 && placements.some(({ spec }) => spec.overrides?.length)) continue;
    const labels: Labels = { ...(own.get(name)?.labels ?? member.labels), ...Object.fromEntries(held) };
    deselected.set(name, { ...member, labels: Object.setPrototypeOf(labels, null) });
  }
  return deselected;
}
