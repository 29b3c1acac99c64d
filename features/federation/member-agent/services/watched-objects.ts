/** A copy of one kind's objects in the member, which is watched from its first use. */
import { loadOnce } from '../../../../actors/node-links/feeds/follow-type.js';
import type { KubeObject, ObjectKey } from '../../../../schemas/meta/object.js';
import type { MemberApi, Selection } from '../member-api.js';

export interface WatchOptions<T> {
  /** Returns undefined to omit the object. */
  project(this: void, object: KubeObject): T | undefined;
  /** The groups under which an item can be found. */
  groupsOf?(this: void, item: T): readonly string[];
  onChange(this: void, key: ObjectKey, after: T | undefined, before: T | undefined): void;
}

export const withoutManagers = <T extends KubeObject>(object: KubeObject): T =>
  ({ ...object, metadata: { ...object.metadata, managedFields: undefined } }) as unknown as T;

export class WatchedObjects<T> {
  readonly items = new Map<ObjectKey, T>();
  readonly #groups = new Map<string, Set<ObjectKey>>();
  /** Resolves once `items` is complete. After a rejection, the next call tries again. */
  readonly load: () => Promise<void>;

  constructor(
    api: MemberApi,
    signal: AbortSignal,
    selection: Selection,
    private readonly options: WatchOptions<T>,
  ) {
    this.load = loadOnce(() => api.watch(selection, (key, object) => this.#set(key, object), signal));
  }

  has(group: string): boolean {
    return this.#groups.has(group);
  }

  /** Sorted by key. */
  in(group: string): T[] {
    return [...(this.#groups.get(group) ?? [])].sort().map((key) => this.items.get(key)!);
  }

  #set(key: ObjectKey, object: KubeObject | undefined): void {
    const { project, groupsOf = () => [], onChange } = this.options;
    const [before, after] = [this.items.get(key), object && project(object)];
    for (const group of before === undefined ? [] : groupsOf(before)) {
      const keys = this.#groups.get(group);
      if (keys?.delete(key) && keys.size === 0) this.#groups.delete(group);
    }
    if (after === undefined) this.items.delete(key);
    else {
      this.items.set(key, after);
      for (const group of groupsOf(after))
        this.#groups.set(group, (this.#groups.get(group) ?? new Set<ObjectKey>()).add(key));
    }
    if (before !== after) onChange(key, after, before);
  }
}
