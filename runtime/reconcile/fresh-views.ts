/**
 * Provides views that contain everything committed before they were requested. A controller whose shard has just been
 * claimed therefore sees the previous owner's writes, even if this process's caches were behind.
 */
import { type ObjectKey, splitKey } from '../../schemas/meta/object.js';
import { type View, Views, type ViewSpec } from '../views/view.js';
import { findUnreadable } from '../views/unreadable.js';

export class FreshViews extends Views {
  /** The resource types of all requested views. */
  readonly types = new Set<string>();
  readonly #unreadable = new Set<ReadonlyMap<ObjectKey, Error>>();

  constructor(private readonly views: Views) {
    super();
  }

  /** Throws ServiceUnavailableError if the store's latest revision cannot be read. */
  async of<P>(spec: ViewSpec<P>): Promise<View<P>> {
    const view = await this.views.of(spec);
    this.types.add(spec.type);
    if (view.unreadable) this.#unreadable.add(view.unreadable);
    await view.fresh();
    return view;
  }

  /** `assertReadable` does not cover such a view. */
  override borrow<P, T>(spec: ViewSpec<P>, use: (view: View<P>) => Promise<T>): Promise<T> {
    this.types.add(spec.type);
    return this.views.borrow(spec, (view) => view.fresh().then(() => use(view)));
  }

  /**
   * Throws if a view has an unreadable object in the key's namespace. A controller would overlook that object, and so
   * create it again, free its quota or delete what it uses. It must check other namespaces and cluster-scoped types itself.
   */
  assertReadable(key: ObjectKey): void {
    for (const unreadable of this.#unreadable) {
      if (unreadable.size === 0) continue;
      const { namespace } = splitKey(key);
      const error = namespace ? findUnreadable({ unreadable }, namespace) : unreadable.get(key);
      if (error) throw error;
    }
  }
}
