/**
 * Validation ratcheting: correlates parts of an object with their old values, so that unchanged invalid parts are
 * accepted.
 */
import { deepEqual } from '../meta/deep-equal.js';
import { isJsonObject } from '../patch/json-value.js';
import type { SchemaNode } from './schema-node.js';

/** Stands for an old value that does not exist or cannot be correlated. */
export const NONE = Symbol('none');

/** `depth` is 1 for a top-level field. The object's apiVersion and kind are never ratcheted. */
export function previousField(previous: unknown, name: string, depth: number): unknown {
  if (depth === 1 && (name === 'apiVersion' || name === 'kind')) return NONE;
  return isJsonObject(previous) && Object.hasOwn(previous, name) ? previous[name] : NONE;
}

const noneBefore = () => NONE;

/** Only the items of `map` lists can be correlated. */
export function previousItems(previous: unknown, node: SchemaNode): (item: unknown) => unknown {
  const { listType, listMapKeys = [] } = node;
  if (!Array.isArray(previous) || listType !== 'map' || listMapKeys.length === 0) return noneBefore;
  const known = new Map<string, unknown>();
  for (const item of previous) {
    const key = keyOfItem(item, listMapKeys);
    if (key !== undefined && !known.has(key)) known.set(key, item);
  }
  return (item) => {
    const key = keyOfItem(item, listMapKeys);
    return key !== undefined && known.has(key) ? known.get(key) : NONE;
  };
}

/** Undefined for an item that lacks one of its keys. */
function keyOfItem(item: unknown, keys: readonly string[]): string | undefined {
  if (!isJsonObject(item)) return undefined;
  const values = keys.map((key) => (Object.hasOwn(item, key) ? item[key] : undefined));
  return values.some((value) => value === undefined || typeof value === 'object') ? undefined : JSON.stringify(values);
}

/**
 * The order of items in a `map` list is ignored. Fields without a schema cannot be compared, so an object that has any
 * counts as changed.
 */
export function isUnchanged(value: unknown, previous: unknown, node: SchemaNode): boolean {
  if (Array.isArray(value)) return Array.isArray(previous) && isSameList(value, previous, node);
  if (!isJsonObject(value)) return deepEqual(value, previous);
  if (!isJsonObject(previous) || Object.keys(value).length !== Object.keys(previous).length) return false;
  return Object.keys(value).every((name) => {
    const child = node.schemaOf(name);
    return child !== undefined && Object.hasOwn(previous, name) && isUnchanged(value[name], previous[name], child);
  });
}

function isSameList(list: unknown[], previous: unknown[], node: SchemaNode): boolean {
  const { items, listType } = node;
  if (list.length !== previous.length) return false;
  if (listType !== 'map' || !items) return deepEqual(list, previous);
  const before = previousItems(previous, node);
  return list.every((item) => {
    const same = before(item);
    return same !== NONE && isUnchanged(item, same, items);
  });
}
