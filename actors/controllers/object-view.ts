/** A metadata view of any type, with owners and finalizers, for the garbage collector and the namespace controller. */
import type { ViewSpec } from '../../runtime/views/view.js';
import { type OwnershipInfo, ownershipInfoOf } from '../../schemas/meta/object.js';

/** Weak, because custom types come and go. An open view keeps its spec alive. */
const specs = new Map<string, WeakRef<ViewSpec<OwnershipInfo>>>();

/** Indexed by `namespace` and by `owner` UID. Memoized, so that each type has a single spec. */
export function objectsView(type: string): ViewSpec<OwnershipInfo> {
  let spec = specs.get(type)?.deref();
  if (!spec) {
    spec = {
      type,
      readsSummaries: type === 'pods',
      project: ({ metadata }, key) => ownershipInfoOf(key, metadata),
      ofTies: (ties) => ties,
      indexes: {
        namespace: ({ namespace = '' }) => [namespace],
        owner: ({ ownerReferences }) => ownerReferences?.map(({ uid }) => uid) ?? [],
      },
    };
    for (const [other, known] of specs) if (!known.deref()) specs.delete(other);
    specs.set(type, new WeakRef(spec));
  }
  return spec;
}
