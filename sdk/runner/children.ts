/** An operator's children: their caches, and the writes that make them match what `reconcile` returned. */
import { StatusError } from '../../schemas/errors.js';
import {
  controllerOf,
  controllerRef,
  type KubeObject,
  keyOf,
  keyOfObject,
  type ObjectKey,
} from '../../schemas/meta/object.js';
import type { Kind, Manifest } from '../definitions/kind.js';
import type { Operator } from '../definitions/operator.js';
import { CHILD_LABEL, groupOf, isSameKind, sourcesOf } from '../manifests/names.js';
import { type DesiredChild, desiredChildren, idOf, isContainedIn } from './desired-children.js';
import { keyOfManifest, type ObjectApi, preconditionsOf } from './object-api.js';
import { ObjectCache } from './object-cache.js';
import type { ExtensionPorts } from './ports.js';

export class Children {
  readonly caches: readonly ObjectCache[];
  /** By the owner's UID, and then by `idOf`. */
  readonly #byOwner = new Map<string, Map<string, KubeObject>>();
  /** The last apply of each child. Without it, every run would send every child again. */
  readonly #applied = new Map<string, { readonly text: string; readonly resourceVersion: string }>();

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

  of(owner: KubeObject, kind: Kind): Map<string, KubeObject> {
    if (!this.operator.owns?.some((owned) => isSameKind(owned, kind)))
      throw new Error(`cannot read the children of kind ${kind.kind}: add it to owns`);
    const nameOf = (child: KubeObject) => (owner.metadata.namespace ? child.metadata.name : keyOfObject(child));
    const children = [...this.#ownedBy(owner).values()].filter((child) => isSameKind(child, kind));
    return new Map(children.map((child) => [nameOf(child), child] as const).sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  /** Prunes only after every child was applied, so that a replacement exists before what it replaces is deleted. */
  async sync(api: ObjectApi, owner: KubeObject, manifests: readonly Manifest[]): Promise<void> {
    const desired = desiredChildren(this.operator, controllerRef(owner), owner.metadata.namespace, manifests);
    for (const [id, child] of desired) await this.#apply(api, owner, id, child);
    for (const [id, child] of new Map(this.#ownedBy(owner))) {
      if (desired.has(id) || child.metadata.deletionTimestamp) continue;
      const kind = this.operator.owns!.find((owned) => isSameKind(owned, child))!;
      await api.delete(kind, keyOfObject(child), preconditionsOf(child));
    }
  }

  async #apply(api: ObjectApi, owner: KubeObject, id: string, { kind, manifest }: DesiredChild): Promise<void> {
    const key = keyOfManifest(manifest);
    const current = this.#ownedBy(owner).get(id) ?? (await api.get(kind, key));
    // Otherwise anyone who may create an owner could take over any object of this kind, by choosing its name.
    if (current && controllerOf(current)?.uid !== owner.metadata.uid)
      throw new StatusError(
        409,
        'AlreadyExists',
        `${kind.kind} ${key} exists and does not belong to this ${owner.kind}`,
      );
    if (current?.metadata.deletionTimestamp) return;
    const [text, last] = [JSON.stringify(manifest), this.#applied.get(id)];
    const isIntact =
      current && (current.metadata.resourceVersion === last?.resourceVersion || isContainedIn(manifest, current));
    if (isIntact && last?.text === text) return;
    this.#applied.delete(id); // The write may take effect even if it fails.
    const body = current ? { ...manifest, metadata: { ...manifest.metadata, ...preconditionsOf(current) } } : manifest;
    const { metadata } = await api.apply(kind, body, { force: current !== undefined });
    this.#applied.set(id, { text, resourceVersion: metadata.resourceVersion });
  }

  #ownedBy(owner: KubeObject): ReadonlyMap<string, KubeObject> {
    return this.#byOwner.get(owner.metadata.uid) ?? new Map();
  }

  #index(id: string, before: KubeObject | undefined, after: KubeObject | undefined): void {
    const [former, owner] = [this.#ownerOf(before), this.#ownerOf(after)];
    const siblings = former && this.#byOwner.get(former.uid);
    if (siblings?.delete(id) && siblings.size === 0) this.#byOwner.delete(former!.uid);
    if (owner) this.#byOwner.set(owner.uid, (this.#byOwner.get(owner.uid) ?? new Map()).set(id, after));
    else this.#applied.delete(id);
    for (const one of [former, owner]) if (one) this.onChange(one.key);
  }

  #ownerOf(child: KubeObject | undefined): { readonly uid: string; readonly key: ObjectKey } | undefined {
    const [reference, { kind }] = [child && controllerOf(child), this.operator];
    if (reference?.kind !== kind.kind || groupOf(reference) !== groupOf(kind)) return undefined;
    return { uid: reference.uid, key: keyOf(kind.namespaced ? child!.metadata.namespace : undefined, reference.name) };
  }
}
