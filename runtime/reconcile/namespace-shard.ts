/** The namespaces that one shard of a controller is responsible for, and views that are limited to them. */
import type { ObjectKey } from '../../schemas/meta/object.js';
import { namespaceShard } from '../snapshots/slots.js';
import { namespaceShardRoutes, type Routes } from '../views/pod-routes.js';
import { type View, type ViewChange, Views, type ViewSpec } from '../views/view.js';

/** Every listener of every shard asks about the same key in turn, and a scan about one namespace after another. */
let last = { prefix: '', count: 0, slot: 0 };

export class NamespaceShard {
  constructor(
    private readonly slot: number,
    private readonly count: number,
  ) {}

  get routes(): Routes {
    return namespaceShardRoutes(this.slot, this.count);
  }

  /** A key without a namespace, such as a node's, belongs to every shard. */
  has(key: ObjectKey): boolean {
    const { count } = this;
    if (count !== last.count || !key.startsWith(last.prefix)) {
      const slash = key.indexOf('/');
      if (slash < 0) return true;
      last = { prefix: key.slice(0, slash + 1), count, slot: namespaceShard(key.slice(0, slash), count) };
    }
    return last.slot === this.slot;
  }
}

export class NamespaceShardViews extends Views {
  readonly #limited = new WeakMap<View<unknown>, View<unknown>>();

  constructor(
    private readonly views: Views,
    private readonly shard: NamespaceShard,
  ) {
    super();
  }

  async of<P>(spec: ViewSpec<P>): Promise<View<P>> {
    const view = await this.views.of(spec);
    const limited = (this.#limited.get(view) as View<P> | undefined) ?? new LimitedView(view, this.shard);
    this.#limited.set(view, limited);
    return limited;
  }

  override borrow<P, T>(spec: ViewSpec<P>, use: (view: View<P>) => Promise<T>): Promise<T> {
    return this.views.borrow(spec, (view) => use(new LimitedView(view, this.shard)));
  }
}

/** Lists and reports only the shard's items. `get`, `by` and `size` also see those of the host's other shards. */
class LimitedView<P> implements View<P> {
  readonly type: string;

  constructor(
    private readonly view: View<P>,
    private readonly shard: NamespaceShard,
  ) {
    this.type = view.type;
  }

  get revision(): number {
    return this.view.revision;
  }

  get unreadable(): View<P>['unreadable'] {
    return this.view.unreadable;
  }

  get size(): number {
    return this.view.size;
  }

  isObsolete(): boolean {
    return this.view.isObsolete?.() ?? false;
  }

  get(key: ObjectKey): P | undefined {
    return this.view.get(key);
  }

  *all(): IterableIterator<[ObjectKey, P]> {
    for (const item of this.view.all()) if (this.shard.has(item[0])) yield item;
  }

  by(index: string, value: string): IterableIterator<P> {
    return this.view.by(index, value);
  }

  onChange(listener: (change: ViewChange<P>) => void): () => void {
    return this.view.onChange((change) => this.shard.has(change.key) && listener(change));
  }

  onChangeOf(index: string, value: string, listener: (change: ViewChange<P>) => void): () => void {
    return this.view.onChangeOf(index, value, (change) => this.shard.has(change.key) && listener(change));
  }

  reached(revision: number): Promise<void> {
    return this.view.reached(revision);
  }

  fresh(): Promise<void> {
    return this.view.fresh();
  }
}
