/** The keys of a type's objects by node. Programs that run on every node list and watch only that node's pods. */
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { CacheEntry } from './resource-cache.js';

export const NODE_FIELD = 'spec.nodeName';

/** Undefined for an object without a node. Those are not indexed, because there can be any number of them. */
export const nodeOf = (state: Partial<Pick<CacheEntry, 'fields'>> | undefined): string | undefined =>
  state?.fields?.[NODE_FIELD] || undefined;

export class NodeIndex {
  readonly #keys = new Map<string, Set<ObjectKey>>();

  constructor(entries: Iterable<CacheEntry>) {
    for (const entry of entries) this.move(entry.key, undefined, nodeOf(entry));
  }

  move(key: ObjectKey, from: string | undefined, to: string | undefined): void {
    if (from === to) return;
    if (to !== undefined) this.#keys.set(to, (this.#keys.get(to) ?? new Set()).add(key));
    if (from === undefined) return;
    const keys = this.#keys.get(from);
    if (keys?.delete(key) && keys.size === 0) this.#keys.delete(from);
  }

  sortedKeys(node: string): readonly ObjectKey[] {
    return [...(this.#keys.get(node) ?? [])].sort();
  }
}
