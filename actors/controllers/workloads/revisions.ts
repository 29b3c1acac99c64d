/** The view of ControllerRevisions, and the lookup of an owner's revisions. */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { View, ViewChange } from '../../../runtime/views/view.js';
import type { LabelSelector } from '../../../schemas/meta/label-selector.js';
import { type ControllerRevision, type KubeObject, keyOf, type ObjectKey } from '../../../schemas/meta/object.js';
import { candidatesIn, type Claimant, ownable, ownedBy, ownersOf } from './ownership.js';
import { workloadsView } from './workload-view.js';

export const revisionsView = workloadsView<ControllerRevision>('controllerrevisions.apps', 'ControllerRevision');

export interface OwnedRevisions {
  /** The revisions that the owner controls. */
  readonly owned: readonly ControllerRevision[];
  /** Whether any revision in the namespace has the name. */
  readonly isTaken: (name: string) => boolean;
}

/**
 * Returns the owner's revisions. Adopts those that were orphaned when the owner was deleted and recreated, and returns
 * undefined in that case.
 */
export async function revisionsOf(
  view: View<ControllerRevision>,
  claimant: Claimant,
  client: ResourceClient,
): Promise<OwnedRevisions | undefined> {
  const { namespace = '' } = claimant.object.metadata;
  const owned = await ownedBy(client, claimant, view.type, candidatesIn(view, claimant.object));
  const isTaken = (name: string) => view.get(keyOf(namespace, name)) !== undefined;
  return owned && { owned: owned.map(({ object }) => object), isTaken };
}

/**
 * Returns the owners that a revision change affects. A new revision that has a controller affects none: either the
 * owner created it, or another client did and would see it merged at once.
 */
export function revisedBy<O extends KubeObject>(
  owners: View<O>,
  { before, after }: ViewChange<ControllerRevision>,
  selectorOf: (owner: O) => LabelSelector | undefined,
): readonly ObjectKey[] {
  const revision = after ?? before;
  if (!revision) return [];
  const item = ownable(revision);
  return before || !item.controller ? ownersOf(owners, item, selectorOf) : [];
}
