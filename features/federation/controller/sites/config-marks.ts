/**
 * A site's pods are replaced when they switch between a ConfigMap or Secret and its copy. So each override of one also
 * marks the workloads that name it, with an override of their annotations, which rolls out in stages like any other.
 */
import type { ApprovedVersion } from '../../../../schemas/federation/allocation.js';
import { targetsObject } from '../../../../schemas/federation/apply-override.js';
import type { Override } from '../../../../schemas/federation/placement.js';
import { COPIED_WORKLOAD_TYPES } from '../../../../schemas/federation/site-copies.js';
import type { Manifest } from '../../../../schemas/federation/work.js';
import type { KindDefinition } from '../../../../schemas/kinds/kind.js';
import type { HubViews } from '../hub-views.js';
import { addressOf, type ObjectAddress } from '../objects/object-id.js';
import { referencesIn } from '../objects/references.js';
import { limitedTo } from '../scope.js';

/** No valid annotation starts with it. */
const PREFIX = 'uses a copy of ';

const markOf = (type: string, name: string): string => `${PREFIX}${type}/${name}`;

export const isMark = (annotation: string): boolean => annotation.startsWith(PREFIX);

export const isMarked = (manifest: Manifest | undefined, type: string, name: string): boolean =>
  manifest?.metadata.annotations?.[markOf(type, name)] !== undefined;

/** Adds the marks for the present overrides. Returns a version that has its marks as it is. */
export function withConfigMarks(
  version: ApprovedVersion,
  { source, views, kinds }: { source: ObjectAddress; views: HubViews; kinds: readonly KindDefinition[] },
): ApprovedVersion {
  if (version.hasConfigMarks || !COPIED_WORKLOAD_TYPES.includes(source.type)) return version;
  const overrides = views
    .by('placements', 'namespace', source.namespace!)
    .sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1))
    .flatMap(({ spec }, _, all) =>
      (spec.overrides ?? []).map((one) => (all.length > 1 ? limitedTo(spec.clusters, one) : one)),
    );
  const marks = referencesIn(source.namespace, version)
    .map(addressOf)
    .flatMap((config): Override[] => {
      const patch = { metadata: { annotations: { [markOf(config.type, config.name)]: 'true' } } };
      return overrides.filter((one) => targetsObject(one, kinds, config)).map((one) => ({ ...one, patch }));
    });
  return { ...version, overrides: [...version.overrides, ...marks], hasConfigMarks: true };
}
