/** Merges an applied configuration into an object: applied values win, and all other fields are kept. */
import { deepEqual } from '../meta/deep-equal.js';
import type { ValueSchema } from '../meta/value-schema.js';
import { setOwn } from '../patch/json-value.js';
import { itemElement } from './path-element.js';
import { ATOMIC, type Fields, fieldIn, isFields, hasNoChildren, itemsOf, structureOf } from './values.js';

/** Shares unchanged subtrees, and returns `object` itself if nothing changed. */
export function merged<T extends object>(object: T, applied: object, schema: ValueSchema): T {
  return merge(object, applied, schema) as T;
}

function merge(value: unknown, applied: unknown, schema: ValueSchema): unknown {
  if (value === undefined) return applied;
  const structure = structureOf(applied, schema);
  if (structure === 'whole' || (hasNoChildren(value) && hasNoChildren(applied)))
    return deepEqual(value, applied) ? value : applied;
  if (structure === 'fields') return isFields(value) ? mergeFields(value, applied, schema) : applied;
  return Array.isArray(value) ? mergeItems(value, applied, schema) : applied;
}

function mergeFields(object: Fields, applied: unknown, schema: ValueSchema): Fields {
  if (!isFields(applied)) return object;
  let result: Record<string, unknown> | undefined;
  for (const name of Object.keys(applied)) {
    const value = fieldIn(object, name);
    const next = merge(value, applied[name], schema.fieldOf(name) ?? ATOMIC);
    if (next !== value) setOwn((result ??= { ...object }), name, next);
  }
  return result ?? object;
}

/** Items follow the applied order. Items that only the live object has keep their position among the shared items. */
function mergeItems(list: readonly unknown[], applied: unknown, schema: ValueSchema): readonly unknown[] {
  if (!Array.isArray(applied)) return list;
  const { items = ATOMIC } = schema;
  const own = itemsOf(list, schema);
  const order = applied.map((item) => itemElement(item, schema) ?? '');
  const isApplied = new Set(order);
  const result: unknown[] = [];
  let at = 0;
  const takeApplied = () => {
    const item: unknown = applied[at];
    result.push(merge(own.get(order[at]!), item, items));
    at++;
  };
  let shared = nextShared(order, own, at);
  for (const item of list) {
    const element = itemElement(item, schema) ?? '';
    if (!isApplied.has(element)) result.push(item);
    else if (element === order[shared]) {
      while (at <= shared) takeApplied();
      shared = nextShared(order, own, at);
    }
  }
  while (at < applied.length) takeApplied();
  return result.length === list.length && result.every((item, i) => item === list[i]) ? list : result;
}

function nextShared(order: readonly string[], own: ReadonlyMap<string, unknown>, from: number): number {
  let at = from;
  while (at < order.length && !own.has(order[at]!)) at++;
  return at;
}
