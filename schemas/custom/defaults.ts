/** Applies a schema's defaults to missing fields, and to null fields that are not nullable. */
import { isJsonObject, type JsonObject, setOwn } from '../patch/json-value.js';
import { HAS_DEFAULTS } from './schema-marks.js';
import type { SchemaNode } from './schema-node.js';

/**
 * Shares unchanged subtrees, and returns the value itself if no default applies. Default values are shared and frozen.
 */
export function withDefaults<T>(value: T, node: SchemaNode): T {
  if (!(node.has & HAS_DEFAULTS)) return value;
  if (Array.isArray(value)) return itemsWithDefaults(value, node) as T;
  return isJsonObject(value) ? (fieldsWithDefaults(value, node) as T) : value;
}

function fieldsWithDefaults(object: JsonObject, node: SchemaNode): JsonObject {
  let filled = object;
  for (const [name, property] of node.defaulted ?? []) {
    if (Object.hasOwn(object, name) && object[name] !== undefined && !standsForDefault(object[name], property))
      continue;
    if (filled === object) filled = { ...object };
    setOwn(filled, name, property.default);
  }
  for (const name in object) {
    const before = object[name];
    const child = typeof before === 'object' ? node.schemaOf(name) : undefined;
    if (!child) continue;
    const after = standsForDefault(before, child) ? child.default : withDefaults(before, child);
    if (after === before) continue;
    if (filled === object) filled = { ...object };
    setOwn(filled, name, after);
  }
  return filled;
}

function itemsWithDefaults(list: unknown[], { items }: SchemaNode): unknown[] {
  if (!items) return list;
  let filled = list;
  for (const [at, before] of list.entries()) {
    const after = standsForDefault(before, items) ? items.default : withDefaults(before, items);
    if (after === before) continue;
    if (filled === list) filled = list.slice();
    filled[at] = after;
  }
  return filled;
}

const standsForDefault = (value: unknown, node: SchemaNode): boolean =>
  value === null && !node.nullable && node.default !== undefined;
