/** Reports a Placement's failures on the objects themselves, to a user who may list those but not the Placement. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { PLACEMENT_TYPE } from '../../../schemas/federation/placement.js';
import { keyOf } from '../../../schemas/meta/object.js';
import { failuresIn, findingOfFailure } from './federation-findings.js';
import type { Finding } from './finding.js';
import type { ProblemScope } from './problem-scope.js';

type Kinds = Pick<KindCatalog, 'stored'>;

/** An object has one finding for each of its Placements. */
export async function findUnplacedObjects(scope: ProblemScope, kinds: Kinds): Promise<[CacheEntry, Finding[]][]> {
  const found = new Map<CacheEntry, Finding[]>();
  for (const { object: placement, namespace } of (await scope.load(PLACEMENT_TYPE))?.list() ?? []) {
    const failures = failuresIn(placement);
    if (failures.length === 0 || (await scope.includes(PLACEMENT_TYPE, namespace))) continue;
    // The object's Warning Event has the same message.
    const mayReadMessage = await scope.includes('events', namespace);
    for (const failed of failures) {
      const entry = await findListable(scope, kinds, namespace, failed.object);
      const shown = mayReadMessage ? failed : { ...failed, message: 'it is not placed as specified' };
      if (entry) found.set(entry, [...(found.get(entry) ?? []), findingOfFailure(placement, shown)]);
    }
  }
  return [...found];
}

/** `reference` is `Kind/name`. */
async function findListable(
  scope: ProblemScope,
  kinds: Kinds,
  namespace: string | undefined,
  reference: string,
): Promise<CacheEntry | undefined> {
  const [kindName, name = ''] = reference.split('/');
  for (const { type, kind, namespaced } of kinds.stored) {
    if (kind !== kindName || !namespaced || !(await scope.includes(type, namespace))) continue;
    const entry = (await scope.load(type))?.get(keyOf(namespace, name));
    if (entry) return entry;
  }
  return undefined;
}
