/** The watchers of one type, in groups that get the same bytes. A change is offered only to those that it can match. */
import type { ChangeEvent } from '../../runtime/views/change.js';
import { nodeOf } from '../../runtime/views/node-index.js';
import type { Selection } from '../selection.js';
import type { Watcher } from './watcher.js';

export type Delivery = readonly [watchers: ReadonlySet<Watcher>, changes: readonly ChangeEvent[]];

const EVERYTHING = '';

/** The narrowest scope that has all of the selection's objects. */
function scopeOf({ name, node, namespace }: Selection): string {
  if (name !== undefined) return `name ${name}`;
  if (node !== undefined) return `node ${node}`;
  return namespace === undefined ? EVERYTHING : `namespace ${namespace}`;
}

/** The scopes, other than everything, that have the object before or after the change. */
function scopesOf({ entry, previous }: ChangeEvent): readonly string[] {
  if (!entry) return [];
  const scopes = [`name ${entry.name}`, `namespace ${entry.namespace}`];
  const [before, after] = [nodeOf(previous), nodeOf(entry)];
  if (after !== undefined) scopes.push(`node ${after}`);
  if (before !== undefined && before !== after) scopes.push(`node ${before}`);
  return scopes;
}

export class WatcherGroups {
  readonly #all = new Set<Watcher>();
  /** By scope, then by group ID. */
  readonly #scopes = new Map<string, Map<string, Set<Watcher>>>();

  get all(): ReadonlySet<Watcher> {
    return this.#all;
  }

  add(watcher: Watcher): void {
    const scope = scopeOf(watcher.options.selection);
    const groups = this.#scopes.get(scope) ?? new Map<string, Set<Watcher>>();
    groups.set(watcher.groupId, (groups.get(watcher.groupId) ?? new Set()).add(watcher));
    this.#scopes.set(scope, groups);
    this.#all.add(watcher);
  }

  /** Idempotent. */
  delete(watcher: Watcher): void {
    if (!this.#all.delete(watcher)) return;
    const scope = scopeOf(watcher.options.selection);
    const groups = this.#scopes.get(scope)!;
    const group = groups.get(watcher.groupId)!;
    group.delete(watcher);
    if (group.size === 0) groups.delete(watcher.groupId);
    if (groups.size === 0) this.#scopes.delete(scope);
  }

  /** Yields each group that some of the changes can match, with those changes in order. */
  *route(changes: readonly ChangeEvent[]): Iterable<Delivery> {
    for (const group of this.#scopes.get(EVERYTHING)?.values() ?? []) yield [group, changes];
    if (this.#scopes.size === 1 && this.#scopes.has(EVERYTHING)) return;
    const routed = new Map<string, ChangeEvent[]>();
    for (const change of changes)
      for (const scope of scopesOf(change)) {
        const known = routed.get(scope);
        if (known) known.push(change);
        else if (this.#scopes.has(scope)) routed.set(scope, [change]);
      }
    for (const [scope, some] of routed)
      for (const group of this.#scopes.get(scope)?.values() ?? []) yield [group, some];
  }
}
