/** Views of each object's quota usage, indexed by `namespace`. */
import type { ViewSpec } from '../../../runtime/views/view.js';
import { countOnlyUsage, measuredTypes, usageOf } from '../../../schemas/kinds/quota/object-usage.js';
import type { Usage } from '../../../schemas/kinds/quota/usage.js';

const indexes: ViewSpec<Usage>['indexes'] = { namespace: ({ namespace }) => [namespace] };

const measured = new Map(
  measuredTypes.map(
    (type) => [type, { type, project: (object) => usageOf(type, object), indexes }] as const,
  ) satisfies [string, ViewSpec<Usage>][],
);

export const usageView = (type: string): ViewSpec<Usage> => measured.get(type) ?? countView(type);

/** Counts objects without parsing them. */
function countView(type: string): ViewSpec<Usage> {
  const usageOfOne = countOnlyUsage(type);
  return { type, project: ({ metadata }) => usageOfOne(metadata), ofTies: usageOfOne, indexes };
}
