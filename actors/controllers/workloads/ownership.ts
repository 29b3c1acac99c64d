/** Determines which objects an owner controls through its selector, and adopts and releases them. */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { View } from '../../../runtime/views/view.js';
import { NotFoundError, StatusError } from '../../../schemas/errors.js';
import { compileSelector, type LabelSelector, matchesSelector } from '../../../schemas/meta/label-selector.js';
import {
  controllerOf,
  controllerRef,
  type KubeObject,
  keyOf,
  keyOfObject,
  type ObjectKey,
  type OwnerReference,
} from '../../../schemas/meta/object.js';
import { unlessGone } from '../write-errors.js';

export interface Ownable {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly labels: Readonly<Record<string, string>> | undefined;
  readonly controller: OwnerReference | undefined;
  readonly terminating: boolean;
}

interface Ownership<T> {
  readonly owned: T[];
  readonly adopt: Ownable[];
  readonly release: T[];
}

/** An owner and the criteria for what it owns. */
export interface Claimant {
  /** The owner's resource type, such as `replicasets.apps`. */
  readonly type: string;
  readonly object: KubeObject;
  readonly selector: LabelSelector | undefined;
  /** An additional condition besides the selector. */
  readonly isMember?: ((item: Ownable) => boolean) | undefined;
  /** Added on adoption and removed on release. */
  readonly finalizer?: string | undefined;
}

const NOBODY: readonly ObjectKey[] = [];

/** Wraps an object as an `Ownable`. */
export function ownable<T extends KubeObject>(object: T): Ownable & { readonly object: T } {
  const { name, namespace = '', uid, labels, deletionTimestamp } = object.metadata;
  const controller = controllerOf(object);
  return { name, namespace, uid, labels, controller, terminating: deletionTimestamp !== undefined, object };
}

/** Returns the keys of the owners that an item affects: its controller, or else all owners that could adopt it. */
export function ownersOf<O extends KubeObject>(
  owners: View<O>,
  { controller, namespace, labels }: Pick<Ownable, 'controller' | 'namespace' | 'labels'>,
  selectorOf: (owner: O) => LabelSelector | undefined,
): readonly ObjectKey[] {
  // Fast path: this runs for every pod change, even for kinds that most clusters do not use.
  if (owners.size === 0) return NOBODY;
  if (controller) {
    const key = keyOf(namespace, controller.name);
    return owners.get(key)?.metadata.uid === controller.uid ? [key] : NOBODY;
  }
  const sameNamespace = [...owners.by('namespace', namespace)];
  return sameNamespace.filter((owner) => matchesSelector(selectorOf(owner), labels)).map(keyOfObject);
}

/** The objects that an owner may own. */
export interface Candidates<T extends Ownable> {
  /** Objects whose controller reference has the owner's UID. */
  readonly controlled: Iterable<T>;
  /** Objects in the owner's namespace that have no controller. */
  readonly orphans: Iterable<Ownable>;
}

/** Finds the candidates in a view of complete objects. */
export function candidatesIn<T extends KubeObject>(view: View<T>, { metadata }: KubeObject) {
  const { uid, namespace = '' } = metadata;
  return {
    controlled: [...view.by('owner', uid)].map(ownable),
    orphans: [...view.by('orphans', namespace)].map(ownable),
  };
}

/** Pure: sorts candidates into owned, to adopt, and to release. */
function ownershipOf<T extends Ownable>(claimant: Claimant, { controlled, orphans }: Candidates<T>): Ownership<T> {
  const { object, selector, isMember = () => true } = claimant;
  const isSelected = compileSelector(selector);
  const matches = (item: Ownable) => isSelected(item.labels) && isMember(item);
  const isGoing = object.metadata.deletionTimestamp !== undefined;
  const ownership: Ownership<T> = { owned: [], adopt: [], release: [] };
  for (const item of controlled) {
    if (matches(item)) ownership.owned.push(item);
    else if (!isGoing) ownership.release.push(item);
  }
  if (isGoing) return ownership;
  for (const item of orphans) if (!item.terminating && matches(item)) ownership.adopt.push(item);
  return ownership;
}

/**
 * Returns the candidates that the owner controls. Returns undefined if it first had to adopt or release some; the views
 * include those writes before the key runs again. Throws if a deleted owner would adopt.
 */
export async function ownedBy<T extends Ownable>(
  client: ResourceClient,
  claimant: Claimant,
  type: string,
  candidates: Candidates<T>,
): Promise<readonly T[] | undefined> {
  const { owned, adopt, release } = ownershipOf(claimant, candidates);
  if (adopt.length === 0 && release.length === 0) return owned;
  if (adopt.length > 0) await assertOwnerAlive(client, claimant);
  const reference = controllerRef(claimant.object);
  const { finalizer } = claimant;
  const adopted = { ownerReferences: [reference], ...(finalizer && { finalizers: [finalizer] }) };
  const released = {
    ownerReferences: [{ $patch: 'delete', uid: reference.uid }],
    ...(finalizer && { '$deleteFromPrimitiveList/finalizers': [finalizer] }),
  };
  const written = await Promise.all([
    ...adopt.map((item) => patchMeta(client, type, item, adopted)),
    ...release.map((item) => patchMeta(client, type, item, released)),
  ]);
  return written.some(Boolean) ? undefined : owned;
}

/** Verifies with a fenced read that the owner still exists with the same UID and is not terminating. */
async function assertOwnerAlive(
  client: ResourceClient,
  { type, object }: Pick<Claimant, 'type' | 'object'>,
): Promise<void> {
  const { namespace, name, uid } = object.metadata;
  const stored = await client.read(type, keyOfObject(object));
  if (!stored || stored.object.metadata.uid !== uid) {
    const [resource = type, ...group] = type.split('.');
    throw new NotFoundError({ group: group.join('.'), resource, name });
  }
  if (stored.object.metadata.deletionTimestamp !== undefined)
    throw new StatusError(409, 'Conflict', `${namespace}/${name} has just been deleted`);
}

/** Includes 422: if another owner has adopted the object in the meantime, a second controller is invalid. */
const CHANGED = [404, 409, 422];

function patchMeta(client: ResourceClient, type: string, item: Ownable, change: object): Promise<boolean> {
  const { namespace, name, uid } = item;
  const patch = { metadata: { uid, ...change } };
  const message = { patchType: 'strategic', patch, target: '', preconditions: { uid } } as const;
  return unlessGone(client.patch(type, keyOf(namespace, name), message), CHANGED);
}
