/** Finds the Placements that apply to an object, and the members that they select. */
import { targetsObject } from '../../../schemas/federation/apply-override.js';
import { type Override, type Placement, resolveKind } from '../../../schemas/federation/placement.js';
import { workloadClassOfKind } from '../../../schemas/federation/propagated-types.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import { type LabelSelector, matchesSelector } from '../../../schemas/meta/label-selector.js';
import type { HubViews } from './hub-views.js';
import type { Member } from './members.js';
import type { Source } from './objects/sources.js';
import { sortedByName } from './selection.js';
import { deselectedMembersOf, holderLabelOf } from './deselected-members.js';

export interface Scope {
  /** Oldest first. A workload has at most one. */
  readonly placements: readonly Placement[];
  /** The younger Placements that match a workload too. */
  readonly overruled: readonly Placement[];
  /** In the order of their names. */
  readonly members: ReadonlyMap<string, Member>;
  /** `members`, and the deselected members whose workloads still need the object. */
  readonly recipients: ReadonlyMap<string, Member>;
  readonly overrides: readonly Override[];
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

const byAge = ({ metadata: a }: Placement, { metadata: b }: Placement): number =>
  compare(a.creationTimestamp, b.creationTimestamp) || compare(a.name, b.name);

function matchingPlacements(source: Source, views: HubViews, kinds: readonly KindDefinition[]): Placement[] {
  const { type, namespace, name, kind, object } = source;
  if (type === 'namespaces') return views.by('placements', 'namespace', name);
  if (!namespace)
    return views
      .by('placements', 'resource', `${kind.kind}/${name}`)
      .filter(({ spec }) =>
        spec.clusterResources!.some((one) => one.name === name && resolveKind(kinds, one)?.type === type),
      );
  const all = views.by('placements', 'namespace', namespace);
  if (!workloadClassOfKind(kind)) return all;
  return all.filter(({ spec }) => !spec.workloads || matchesSelector(spec.workloads, object.metadata.labels));
}

/** An object other than a workload goes to the members of all Placements, so that no workload ever waits for it. */
export function scopeOf(source: Source, views: HubViews, kinds: readonly KindDefinition[]): Scope {
  const placements = matchingPlacements(source, views, kinds).sort(byAge);
  const overruled = workloadClassOfKind(source.kind) ? placements.splice(1) : [];
  const selections = placements.map((placement) => views.selectedBy(placement));
  const members =
    selections.length === 1 ? selections[0]! : sortedByName(new Map(selections.flatMap((one) => [...one])));
  const deselected = placements.length > 0 ? [...deselectedMembersOf(source, members, views)] : [];
  const recipients = deselected.length > 0 ? new Map([...members, ...deselected]) : members;
  const selectorsOf = ({ metadata, spec }: Placement) => [
    spec.clusters,
    ...(deselected.length > 0 ? [{ matchLabels: { [holderLabelOf(metadata.name)]: '' } }] : []),
  ];
  const overrides = placements.flatMap((placement) =>
    (placement.spec.overrides ?? [])
      .filter((override) => targetsObject(override, kinds, source))
      .flatMap((override) =>
        placements.length > 1 ? selectorsOf(placement).map((one) => limitedTo(one, override)) : [override],
      ),
  );
  return { placements, overruled, members, recipients, overrides };
}

/** An override must not reach the members that only another Placement selects. */
export function limitedTo(selector: LabelSelector = {}, override: Override): Override {
  const labels = Object.entries(selector.matchLabels ?? {}).map(([key, value]) => ({
    key,
    operator: 'In',
    values: [value],
  }));
  const { clusters = {} } = override;
  const matchExpressions = [...(clusters.matchExpressions ?? []), ...(selector.matchExpressions ?? []), ...labels];
  return { ...override, clusters: { ...clusters, matchExpressions } };
}
