/** The caches of an operator's children, indexed by owner. */
import { controllerOf, type KubeObject, keyOf, keyOfObject, type ObjectKey } from '../../schemas/meta/object.js';
import type { Kind } from '../definitions/kind.js';
import type { Operator } from '../definitions/operator.js';
import { CHILD_LABEL, groupOf, isSameKind, sourcesOf } from '../manifests/names.js';
import { idOf } from './desired-children.js';
import { ObjectCache } from './object-cache.js';
import type { ExtensionPorts } from './ports.js';

/** It includes the namespace, because an owner reference that was copied to another namespace means nothing there. */
const ownerIdOf = (key: ObjectKey, uid: string) => `${key} ${uid}`;

export class Children {
  readonly caches: readonly ObjectCache[];
  /** By `ownerIdOf`, and then by `idOf`. */
  readonly #byOwner = new Map<string, Map<string, KubeObject>>();

  constructor(
    private readonly operator: Operator,
    ports: ExtensionPorts,
    private readonly onChange: (owner: ObjectKey) => void,
  ) {
    const selector = { matchLabels: { [CHILD_LABEL]: operator.name } };
    this.caches = (operator.owns ?? [])
      .flatMap((kind) => sourcesOf(operator, { kind, selector }))
      .map(
        (source) => new ObjectCache(source, ports, (key, ...states) => this.#index(idOf(source.kind, key), ...states)),
      );
  }

  /** The children of one kind, by name. */
  of(owner: KubeObject, kind: Kind): Map<string, KubeObject> {
    if (!this.operator.owns?.some((owned) => isSameKind(owned, kind)))
      throw new Error(`cannot read the children of kind ${kind.kind}: add it to owns`);
    const nameOf = (child: KubeObject) => (owner.metadata.namespace ? child.metadata.name : keyOfObject(child));
    const children = [...this.ownedBy(owner).values()].filter((child) => isSameKind(child, kind));
    return new Map(children.map((child) => [nameOf(child), child] as const).sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  /** The children of all kinds, by `idOf`. */
  ownedBy(owner: KubeObject): ReadonlyMap<string, KubeObject> {
    return this.#byOwner.get(ownerIdOf(keyOfObject(owner), owner.metadata.uid)) ?? new Map();
  }

  #index(id: string, before: KubeObject | undefined, after: KubeObject | undefined): void {
    const [former, owner] = [this.#ownerOf(before), this.#ownerOf(after)];
    const siblings = former && this.#byOwner.get(former.id);
    if (siblings?.delete(id) && siblings.size === 0) this.#byOwner.delete(former!.id);
    if (owner) this.#byOwner.set(owner.id, (this.#byOwner.get(owner.id) ?? new Map()).set(id, after));
    for (const one of [former, owner]) if (one) this.onChange(one.key);
  }

  #ownerOf(child: KubeObject | undefined): { readonly id: string; readonly key: ObjectKey } | undefined {
    const [reference, { kind }] = [child && controllerOf(child), this.operator];
    if (reference?.kind !== kind.kind || groupOf(reference) !== groupOf(kind)) return undefined;
    const key = keyOf(kind.namespaced ? child!.metadata.namespace : undefined, reference.name);
    return { id: ownerIdOf(key, reference.uid), key };
  }
}
