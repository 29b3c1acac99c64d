/**
 * A view is a controller's indexed, read-only copy of one type. It holds a projection of each object, and is updated
 * from the cache's changes.
 */
import type { KubeObject, ObjectKey, OwnershipInfo } from '../../schemas/meta/object.js';
import type { CacheEntry } from './resource-cache.js';

export interface ViewSpec<P> {
  readonly type: string;
  /** Returns what the view keeps of an object, or undefined to exclude it. Must be pure. */
  project(object: KubeObject, key: ObjectKey): P | undefined;
  /**
   * An optional prefilter on the key and selectable fields. If it returns false, the object is excluded without being
   * parsed.
   */
  concerns?(key: ObjectKey, fields: Readonly<Record<string, string>>): boolean;
  /**
   * Replaces `project` for views that need only an object's ties (its ownership and deletion metadata), which avoids
   * parsing the object. A host then follows only the type's metadata.
   */
  readonly ofTies?: (ties: OwnershipInfo) => P | undefined;
  /**
   * Makes a guard fail closed: returns what the view keeps, if anything, of an object that is set aside or whose
   * projection threw. Such an object then does not count as `unreadable`. Must not throw.
   */
  readonly fallback?: (entry: Pick<CacheEntry, 'namespace' | 'name' | 'uid' | 'labels' | 'fields'>) => P | undefined;
  /** True if `concerns` selects only objects that the metadata feed carries whole (metadata-feed.ts). */
  readonly isInMetadataFeed?: boolean;
  /** True if the view's readers need only what the summary of a pod has (pod-summary.ts). */
  readonly readsSummaries?: boolean;
  /** True if the view must open in one turn, even if its type is large. */
  readonly isUrgent?: boolean;
  /** Index functions by name. Each returns the values under which an item is indexed. */
  readonly indexes?: Readonly<Record<string, (item: P) => readonly string[]>>;
}

export interface ViewChange<P> {
  readonly key: ObjectKey;
  readonly before: P | undefined;
  readonly after: P | undefined;
  readonly revision: number;
}

export interface View<P> {
  readonly type: string;
  readonly revision: number;
  /** Increases when the store may have lost commits of the type. */
  readonly storeGeneration?: number;
  readonly size: number;
  /**
   * The objects whose projection or index function threw, until they change. The view keeps an object's last good
   * projection if it has one, so `all` and `by` may be stale or incomplete for these keys (see unreadable.ts).
   */
  readonly unreadable?: ReadonlyMap<ObjectKey, Error> | undefined;
  /** Whether the view's type was deleted. The view then never changes again, even if the type is recreated. */
  isObsolete?(): boolean;
  /** Throws for an unreadable object that has no projection, so that it is never taken for deleted. */
  get(key: ObjectKey): P | undefined;
  all(): IterableIterator<[ObjectKey, P]>;
  /** Iterates over the items that `index` has under `value`. Do not keep the iterator across an await. */
  by(index: string, value: string): IterableIterator<P>;
  /** Calls `listener` for each change, in revision order. Returns a function that unsubscribes. */
  onChange(listener: (change: ViewChange<P>) => void): () => void;
  /**
   * Like `onChange`, but only for items that `index` has under `value` before or after the change. Use it when many
   * listeners each follow a few items. Every view has the index `key`.
   */
  onChangeOf(index: string, value: string, listener: (change: ViewChange<P>) => void): () => void;
  /** Resolves when the view includes `revision`, or gives up if the store generation has changed and it may be lost. */
  reached(revision: number): Promise<void>;
  /** Resolves when the view includes everything that was committed before the call. */
  fresh(): Promise<void>;
}

export abstract class Views {
  /** Resolves with the loaded view for a spec. The same spec object gives the same view. */
  abstract of<P>(spec: ViewSpec<P>): Promise<View<P>>;

  /** Like `of`, but the view may be closed once `use` has finished. */
  async borrow<P, T>(spec: ViewSpec<P>, use: (view: View<P>) => Promise<T>): Promise<T> {
    return use(await this.of(spec));
  }

  /**
   * Like `borrow`, but reads one namespace once, without following the type. The view has everything that was committed
   * there before the call, but it may lack other namespaces and later changes. Only for types without a metadata feed.
   */
  borrowNamespace<P, T>(spec: ViewSpec<P>, _namespace: string, use: (view: View<P>) => T): Promise<T> {
    return this.borrow(spec, (view) => view.fresh().then(() => use(view)));
  }
}
