/** A metadata view of any type, with owners and finalizers, for the garbage collector and the namespace controller. */
import type { ViewSpec } from '../../runtime/views/view.js';
import { type OwnershipInfo, ownershipInfoOf } from '../../schemas/meta/object.js';

const specs = new Map<string, ViewSpec<OwnershipInfo>>();

/** Indexed by `namespace` and by `owner` UID. Memoized, so that each type has a single spec. */
export function objectsView(type: string): ViewSpec<OwnershipInfo> {
  let spec = specs.get(type);
  if (!spec) {
    spec = {
      type,
      project: ({ metadata }, key) => ownershipInfoOf(key, metadata),
      ofTies: (ties) => ties,
      indexes: {
        namespace: ({ namespace = '' }) => [namespace],
        owner: ({ ownerReferences }) => ownerReferences?.map(({ uid }) => uid) ?? [],
      },
    };
    specs.set(type, spec);
  }
  return spec;
}
