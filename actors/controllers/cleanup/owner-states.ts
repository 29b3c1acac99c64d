/** Determines whether an owner exists, is gone, or is waiting for its dependents. */
import { keyOf, type ObjectKey, type OwnerReference, type OwnershipInfo } from '../../../schemas/meta/object.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { View } from '../../../runtime/views/view.js';

/** `solid` means that the owner exists, `waiting` that it is being deleted in the foreground. */
export type OwnerState = 'solid' | 'gone' | 'waiting';

interface Address {
  readonly type: string;
  readonly key: ObjectKey;
}

const GONE_MAX = 10_000;
const FOREGROUND = 'foregroundDeletion';

const stateOf = ({
  deletionTimestamp,
  finalizers,
}: Pick<OwnershipInfo, 'deletionTimestamp' | 'finalizers'>): OwnerState =>
  deletionTimestamp !== undefined && finalizers?.includes(FOREGROUND) ? 'waiting' : 'solid';

type Scope = Pick<KindDefinition, 'namespaced'>;

const isOutOfReach = ({ namespaced }: Scope, namespace: string | undefined): boolean =>
  namespaced && namespace === undefined;

/** Returns undefined if the kind is not served. */
export function kindOfOwner(kinds: KindCatalog, { apiVersion, kind }: OwnerReference): KindDefinition | undefined {
  const slash = apiVersion.indexOf('/');
  return kinds.byGroupAndKind(slash < 0 ? '' : apiVersion.slice(0, slash), kind);
}

export class OwnerStates {
  /** Addresses and UIDs of deleted owners. Safe to cache, because a UID is never reused. */
  readonly #gone = new Set<string>();
  /** Kinds whose definition was deleted, keyed by `group/Kind`. */
  readonly #deletedKinds = new Map<string, Scope>();
  readonly #pendingReads = new Map<string, Promise<OwnerState>>();

  constructor(
    private readonly kinds: KindCatalog,
    private readonly viewOf: (type: string) => View<OwnershipInfo> | undefined,
  ) {}

  /**
   * Returns undefined if the owner cannot be resolved: its kind is not served, or it is namespaced while the dependent
   * is cluster-scoped.
   */
  addressOf(owner: OwnerReference, namespace: string | undefined): Address | undefined {
    const kind = kindOfOwner(this.kinds, owner);
    if (!kind || isOutOfReach(kind, namespace)) return undefined;
    return { type: kind.type, key: keyOf(kind.namespaced ? namespace : undefined, owner.name) };
  }

  /** Records that a kind's definition was deleted, which happens only after all of its objects are gone. */
  markDeleted(kind: KindDefinition): void {
    if (this.#deletedKinds.size >= GONE_MAX) this.#deletedKinds.clear();
    this.#deletedKinds.set(`${kind.group}/${kind.kind}`, { namespaced: kind.namespaced });
  }

  /** Whether the views show that all owners exist. False is inconclusive. */
  allExistInViews({ ownerReferences = [], namespace }: OwnershipInfo): boolean {
    return ownerReferences.every((owner) => {
      const address = this.addressOf(owner, namespace);
      return address !== undefined && this.#seen(address, owner.uid) === 'solid';
    });
  }

  #seen({ type, key }: Address, uid: string): OwnerState | undefined {
    const seen = this.viewOf(type)?.get(key);
    return seen?.uid === uid ? stateOf(seen) : undefined;
  }

  /** An owner of an unknown kind counts as existing, because its absence cannot be confirmed. */
  async of(owner: OwnerReference, dependent: OwnershipInfo, client: ResourceClient): Promise<OwnerState> {
    const address = this.addressOf(owner, dependent.namespace);
    if (!address) {
      const ended = this.#deletedKinds.get(`${owner.apiVersion.split('/')[0]}/${owner.kind}`);
      return ended && !isOutOfReach(ended, dependent.namespace) ? 'gone' : 'solid';
    }
    const seen = this.#seen(address, owner.uid);
    if (seen) return seen;
    const id = `${address.type}/${address.key}/${owner.uid}`;
    if (this.#gone.has(id)) return 'gone';
    let pendingRead = this.#pendingReads.get(id);
    if (!pendingRead) {
      pendingRead = this.#readOwner(address.type, address.key, owner.uid, id, client).finally(() =>
        this.#pendingReads.delete(id),
      );
      this.#pendingReads.set(id, pendingRead);
    }
    return pendingRead;
  }

  async #readOwner(type: string, key: ObjectKey, uid: string, id: string, client: ResourceClient): Promise<OwnerState> {
    const stored = await client.read(type, key);
    if (stored?.object.metadata.uid === uid) return stateOf(stored.object.metadata);
    if (this.#gone.size >= GONE_MAX) this.#gone.clear();
    this.#gone.add(id);
    return 'gone';
  }
}
