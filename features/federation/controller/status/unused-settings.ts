/** Finds the settings of a Placement that match nothing, which usually means that a name is misspelled. Pure. */
import type { KindReference, PlacementSpec } from '../../../../schemas/federation/placement.js';
import { matchesSelector } from '../../../../schemas/meta/label-selector.js';
import type { Member } from '../members.js';

/** `members` are the selected ones, and `objects` those that the Placement sends, as `Kind/name`. */
export function unusedSettingsOf(
  { rollout: { stagesBy, order = [] } = {}, overrides = [], clusterResources = [] }: PlacementSpec,
  members: readonly Pick<Member, 'labels'>[],
  objects: readonly string[],
): string[] {
  if (members.length === 0) return [];
  const isSent = ({ kind, name }: KindReference & { readonly name?: string }) =>
    name === undefined ? objects.some((object) => object.startsWith(`${kind}/`)) : objects.includes(`${kind}/${name}`);
  const stages = new Set(stagesBy === undefined ? [] : members.flatMap(({ labels }) => labels[stagesBy] ?? []));
  const unused = [
    stagesBy !== undefined && stages.size === 0 && 'spec.rollout.stagesBy is not a label of any member',
    ...order.map((stage, index) => !stages.has(stage) && `spec.rollout.order[${index}] matches no member`),
    ...overrides.flatMap(({ clusters, target }, index) => [
      clusters &&
        !members.some(({ labels }) => matchesSelector(clusters, labels)) &&
        `spec.overrides[${index}].clusters matches no member`,
      !isSent(target) && `spec.overrides[${index}].target matches no object of this Placement`,
    ]),
    ...clusterResources.map((one, index) => !isSent(one) && `spec.clusterResources[${index}] matches no object`),
  ];
  return unused.filter((text) => typeof text === 'string');
}
