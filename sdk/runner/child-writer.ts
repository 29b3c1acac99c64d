/** The writes of one run that make an object's children match what `reconcile` returned. */
import { hash } from 'node:crypto';
import { StatusError } from '../../schemas/errors.js';
import { controllerOf, controllerRef, type KubeObject, keyOfObject } from '../../schemas/meta/object.js';
import type { Manifest } from '../definitions/kind.js';
import type { Operator } from '../definitions/operator.js';
import { CHILD_LABEL, isSameKind } from '../manifests/names.js';
import type { Children } from './children.js';
import { type DesiredChild, desiredChildren, isContainedIn } from './desired-children.js';
import { keyOfManifest, type ObjectApi, preconditionsOf } from './object-api.js';

/** No object has this resourceVersion. An apply with it creates the object, and conflicts if there is one. */
const ONLY_CREATE = { resourceVersion: '1' };

/** The last apply of each of an object's children, by `idOf`. Without it, every run would send every child again. */
export type AppliedChildren = Map<string, { readonly digest: string; readonly resourceVersion: string }>;

export interface ChildWriterParts {
  readonly operator: Operator;
  readonly api: ObjectApi;
  readonly children: Children;
  readonly applied: AppliedChildren;
}

export class ChildWriter {
  /** The children that `reconcile` could see. */
  readonly #seen: ReadonlySet<string>;
  #hasConfirmedOwner = false;

  /** Create it before `reconcile` runs. */
  constructor(
    private readonly parts: ChildWriterParts,
    private readonly owner: KubeObject,
  ) {
    this.#seen = new Set(parts.children.ownedBy(owner).keys());
  }

  /**
   * Prunes only after every child was applied, so that a replacement exists before what it replaces is deleted. Returns
   * false if it stopped because `reconcile` saw a stale cache. That cache's update causes another run.
   */
  async sync(manifests: readonly Manifest[]): Promise<boolean> {
    const [{ operator, api, children, applied }, { owner }] = [this.parts, this];
    const desired = desiredChildren(operator, controllerRef(owner), owner.metadata.namespace, manifests);
    for (const id of applied.keys()) if (!desired.has(id)) applied.delete(id);
    for (const [id, child] of desired) if (!child.isKept && !(await this.#sync(id, child))) return false;
    for (const [id, child] of new Map(children.ownedBy(owner))) {
      if (desired.has(id) || !this.#seen.has(id) || child.metadata.deletionTimestamp) continue;
      const kind = operator.owns!.find((owned) => isSameKind(owned, child))!;
      await api.delete(kind, keyOfObject(child), preconditionsOf(child));
    }
    return true;
  }

  async #sync(id: string, child: DesiredChild): Promise<boolean> {
    const { api, children } = this.parts;
    const current = children.ownedBy(this.owner).get(id) ?? (await api.get(child.kind, keyOfManifest(child.manifest)));
    const relation = current ? this.#relationTo(current) : 'missing';
    // Otherwise, after a lost response, a generated password would be replaced by another.
    if (relation === 'child' && !this.#seen.has(id)) return false;
    // The garbage collector may have deleted or orphaned the child, before the cache shows that its owner is gone.
    const needsOwner = relation === 'orphan' || (relation === 'missing' && !this.#hasConfirmedOwner);
    if (needsOwner && !(await this.#confirmOwner())) return false;
    if (!current?.metadata.deletionTimestamp) await this.#apply(id, child, current);
    return true;
  }

  /** Throws for anyone else's object. Otherwise anyone who may create an owner could take it over by its name. */
  #relationTo(object: KubeObject): 'child' | 'unlabelled' | 'orphan' {
    const [{ name }, { kind, metadata }] = [this.parts.operator, this.owner];
    const [controller, manager] = [controllerOf(object), object.metadata.labels?.[CHILD_LABEL]];
    const isOwned = controller?.uid === metadata.uid;
    if (isOwned && manager === name) return 'child';
    if (isOwned && manager === undefined) return 'unlabelled';
    if (!controller && manager === name && !object.metadata.deletionTimestamp) return 'orphan';
    const problem = isOwned ? `is managed by the extension ${manager}` : `does not belong to this ${kind}`;
    const message = `${object.kind} ${keyOfObject(object)} exists and ${problem}`;
    // The garbage collector is about to delete the child of an earlier owner of this name, so that is a routine
    // conflict.
    const isLeftOver = !isOwned && controller?.kind === kind && controller.name === metadata.name;
    throw isLeftOver ? new StatusError(409, 'AlreadyExists', message) : new Error(message);
  }

  async #confirmOwner(): Promise<boolean> {
    const live = await this.parts.api.get(this.parts.operator.kind, keyOfObject(this.owner));
    return (this.#hasConfirmedOwner =
      live?.metadata.uid === this.owner.metadata.uid && !live.metadata.deletionTimestamp);
  }

  async #apply(id: string, { kind, manifest }: DesiredChild, current: KubeObject | undefined): Promise<void> {
    const { api, applied } = this.parts;
    const [digest, last] = [hash('sha256', JSON.stringify(manifest), 'base64'), applied.get(id)];
    const isIntact =
      current && (current.metadata.resourceVersion === last?.resourceVersion || isContainedIn(manifest, current));
    if (isIntact && last?.digest === digest) return;
    applied.delete(id); // The write may take effect even if it fails.
    const metadata = { ...manifest.metadata, ...(current ? preconditionsOf(current) : ONLY_CREATE) };
    const written = await api.apply(kind, { ...manifest, metadata }, { force: current !== undefined });
    applied.set(id, { digest, resourceVersion: written.metadata.resourceVersion });
  }
}
