/**
 * Provides views that contain everything committed before they were requested. A controller whose shard has just been
 * claimed therefore sees the previous owner's writes, even if this process's caches were behind.
 */
import { type ObjectKey, splitKey } from '../../schemas/meta/object.js';
import { type View, Views, type ViewSpec } from '../views/view.js';
import { findUnreadable } from '../views/unreadable.js';
import type { ScanGate } from './scan-gate.js';

export class FreshViews extends Views {
  /** The resource types of the requested views. */
  readonly types = new Set<string>();
  readonly #unreadable = new Map<{ readonly type: string }, ReadonlyMap<ObjectKey, Error>>();

  constructor(
    private readonly views: Views,
    private readonly isLoaded: (type: string) => boolean,
    private readonly scans?: ScanGate,
  ) {
    super();
  }

  /** Throws ServiceUnavailableError if the store's latest revision cannot be read. */
  async of<P>(spec: ViewSpec<P>): Promise<View<P>> {
    const view = await this.views.of(spec);
    this.#addType(spec.type);
    if (view.unreadable) this.#unreadable.set(spec, view.unreadable);
    await view.fresh();
    await this.scans?.pass(view.size);
    return view;
  }

  /** `assertReadable` does not cover such a view. */
  override borrow<P, T>(spec: ViewSpec<P>, use: (view: View<P>) => Promise<T>): Promise<T> {
    return this.views.borrow(spec, (view) => {
      this.#addType(spec.type);
      return view.fresh().then(() => use(view));
    });
  }

  /** Such a view is always fresh. `assertReadable` does not cover it. */
  override borrowNamespace<P, T>(spec: ViewSpec<P>, namespace: string, use: (view: View<P>) => T): Promise<T> {
    return this.views.borrowNamespace(spec, namespace, use);
  }

  /** Also forgets the types that have no cache any more, such as those of deleted CRDs. An open view keeps its cache. */
  #addType(added: string): void {
    if (this.types.has(added)) return;
    for (const type of this.types) if (!this.isLoaded(type)) this.types.delete(type);
    for (const spec of this.#unreadable.keys()) if (!this.types.has(spec.type)) this.#unreadable.delete(spec);
    this.types.add(added);
  }

  /**
   * Throws if a view has an unreadable object in the key's namespace. A controller would overlook that object, and so
   * create it again, free its quota or delete what it uses. It must check other namespaces and cluster-scoped types itself.
   */
  assertReadable(key: ObjectKey): void {
    for (const unreadable of this.#unreadable.values()) {
      if (unreadable.size === 0) continue;
      const { namespace } = splitKey(key);
      const error = namespace ? findUnreadable({ unreadable }, namespace) : unreadable.get(key);
      if (error) throw error;
    }
  }
}
