/** Reports owner references across namespaces. They never resolve, so a namespaced dependent is deleted. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { ControllerEvents } from '../../../runtime/reconcile/controller-events.js';
import type { View } from '../../../runtime/views/view.js';
import { apiVersionOf } from '../../../schemas/meta/group-version.js';
import { keyOf, type OwnerReference, type OwnershipInfo, splitKey } from '../../../schemas/meta/object.js';
import type { Dependent } from './dependent-writes.js';
import { kindOfOwner } from './owner-states.js';

const DELETED_MAX = 10_000;
/** All are forgotten together. A dependent that is collected just afterwards only costs a search. */
const FORGET_EVERY_MS = 300_000;

export class MisplacedOwners {
  /** The UIDs of recently deleted objects. They are the usual missing owners, and need no search. */
  readonly #deleted = new Set<string>();
  #forgottenMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly kinds: KindCatalog,
    private readonly viewOf: (type: string) => View<OwnershipInfo> | undefined,
  ) {}

  noteDeleted(uid: string, nowMs: number): void {
    if (this.#deleted.size >= DELETED_MAX || nowMs - this.#forgottenMs >= FORGET_EVERY_MS) {
      this.#deleted.clear();
      this.#forgottenMs = nowMs;
    }
    this.#deleted.add(uid);
  }

  /** Records an Event if an owner that the dependent's namespace lacks is in another one. */
  report({ type, item }: Dependent, owner: OwnerReference, events: ControllerEvents): void {
    const definition = this.kinds.byType(type);
    if (!definition || !this.#isElsewhere(owner, item.namespace)) return;
    const { namespace = '', uid, key } = item;
    const metadata = { ...splitKey(key), uid };
    const reference = `[${owner.apiVersion}/${owner.kind}, namespace: ${namespace}, name: ${owner.name}, uid: ${owner.uid}]`;
    const message = `ownerRef ${reference} does not exist in namespace "${namespace}"`;
    const involved = { apiVersion: apiVersionOf(definition), kind: definition.kind, metadata };
    events.record(involved, 'Warning', 'OwnerRefInvalidNamespace', message);
  }

  #isElsewhere(owner: OwnerReference, namespace: string | undefined): boolean {
    const kind = kindOfOwner(this.kinds, owner);
    if (!kind?.namespaced || this.#deleted.has(owner.uid)) return false;
    if (namespace === undefined) return true;
    const owners = this.viewOf(kind.type);
    for (const [other] of this.viewOf('namespaces')?.all() ?? [])
      if (other !== namespace && owners?.get(keyOf(other, owner.name))?.uid === owner.uid) return true;
    return false;
  }
}
