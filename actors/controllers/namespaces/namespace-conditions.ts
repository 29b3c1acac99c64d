/** Builds the conditions that report the progress of a namespace's deletion, with Kubernetes' messages. Pure. */
import { setCondition } from '../../../schemas/meta/conditions.js';
import type { Condition } from '../../../schemas/meta/object.js';

export interface RemainingContent {
  /** Number of remaining objects per resource, such as `pods.` or `deployments.apps`. */
  readonly instances: ReadonlyMap<string, number>;
  /** Number of objects that each finalizer holds. */
  readonly finalizers: ReadonlyMap<string, number>;
  /** Messages of deletes that failed. */
  readonly failures: readonly string[];
}

/** `unavailable` lists the API versions whose servers are unavailable. */
function discoveryFailure(unavailable: readonly string[]): Condition {
  const type = 'NamespaceDeletionDiscoveryFailure';
  if (unavailable.length === 0)
    return { type, status: 'False', reason: 'ResourcesDiscovered', message: 'All resources successfully discovered' };
  const list = unavailable.toSorted().map((name) => `${name}: stale GroupVersion discovery: ${name}`);
  const reason = `unable to retrieve the complete list of server APIs: ${list.join(', ')}`;
  const message = `Discovery failed for some groups, ${unavailable.length} failing: ${reason}`;
  return { type, status: 'True', reason: 'DiscoveryFailed', message };
}

const formatCounts = (counts: ReadonlyMap<string, number>, text: (name: string, count: number) => string): string =>
  [...counts]
    .map(([name, count]) => text(name, count))
    .sort()
    .join(', ');

function contentFailure({ failures, instances }: RemainingContent): Condition {
  if (failures.length === 0) {
    const message = 'All content successfully deleted, may be waiting on finalization';
    return { type: 'NamespaceDeletionContentFailure', status: 'False', reason: 'ContentDeleted', message };
  }
  const remaining = [...instances.values()].reduce((total, count) => total + count, 0);
  const message = `Failed to delete all resource types, ${remaining} remaining: ${[...failures].sort().join(', ')}`;
  return { type: 'NamespaceDeletionContentFailure', status: 'True', reason: 'ContentDeletionFailed', message };
}

function contentRemaining({ instances }: RemainingContent): Condition {
  const type = 'NamespaceContentRemaining';
  if (instances.size === 0) {
    return { type, status: 'False', reason: 'ContentRemoved', message: 'All content successfully removed' };
  }
  const list = formatCounts(instances, (name, count) => `${name} has ${count} resource instances`);
  return { type, status: 'True', reason: 'SomeResourcesRemain', message: `Some resources are remaining: ${list}` };
}

function finalizersRemaining({ finalizers }: RemainingContent): Condition {
  const type = 'NamespaceFinalizersRemaining';
  if (finalizers.size === 0) {
    const message = 'All content-preserving finalizers finished';
    return { type, status: 'False', reason: 'ContentHasNoFinalizers', message };
  }
  const list = formatCounts(finalizers, (name, count) => `${name} in ${count} resource instances`);
  const message = `Some content in the namespace has finalizers remaining: ${list}`;
  return { type, status: 'True', reason: 'SomeFinalizersRemain', message };
}

/** Sets all five conditions. `now` is a wire-format timestamp. Returns the same array if nothing changed. */
export function namespaceConditions(
  old: readonly Condition[] | undefined,
  remains: RemainingContent,
  unavailable: readonly string[],
  now: string,
): readonly Condition[] {
  const conditions: Condition[] = [
    discoveryFailure(unavailable),
    {
      type: 'NamespaceDeletionGroupVersionParsingFailure',
      status: 'False',
      reason: 'ParsedGroupVersions',
      message: 'All legacy kube types successfully parsed',
    },
    contentFailure(remains),
    contentRemaining(remains),
    finalizersRemaining(remains),
  ];
  return conditions.reduce<readonly Condition[]>((list, condition) => setCondition(list, condition, now), old ?? []);
}
