/** Traverses a value according to its schema, naming its children by path element. */
import type { ValueSchema } from '../meta/value-schema.js';
import { isJsonObject } from '../patch/json-value.js';
import { fieldElement, itemElement } from './path-element.js';

export type Fields = Readonly<Record<string, unknown>>;

/** The schema of scalars and of unknown fields. */
export const ATOMIC: ValueSchema = { ownership: 'atomic', fieldOf: () => undefined };

export const isFields = (value: unknown): value is Fields => isJsonObject(value);

/** How a value is owned. Without a schema, objects are owned field by field and all other values atomically. */
export type Structure = 'whole' | 'fields' | 'items';

export function structureOf(value: unknown, schema: ValueSchema): Structure {
  switch (schema.ownership) {
    case 'atomic':
      return 'whole';
    case 'granular':
      return 'fields';
    case 'deduced':
      return isFields(value) ? 'fields' : 'whole';
    default:
      return 'items';
  }
}

/** Whether the value has no children that could be owned. */
export function hasNoChildren(value: unknown): boolean {
  if (Array.isArray(value)) return value.length === 0;
  if (!isFields(value)) return true;
  for (const name in value) if (value[name] !== undefined) return false;
  return true;
}

/** Returns an own property of an object, or undefined. */
export function fieldIn(value: unknown, name: string): unknown {
  return isFields(value) && Object.hasOwn(value, name) ? value[name] : undefined;
}

/** Whether the field is declared by the type, as opposed to being a map key. */
export const isNamed = (object: ValueSchema, field: ValueSchema): boolean =>
  object.ownership === 'granular' && !object.isMap && field.ownership !== 'deduced';

/** Maps a list's items by path element. A duplicated element maps to undefined, and invalid items are omitted. */
export function itemsOf(list: unknown, schema: ValueSchema): ReadonlyMap<string, unknown> {
  const items = new Map<string, unknown>();
  if (!Array.isArray(list)) return items;
  for (const item of list) {
    const element = itemElement(item, schema);
    if (element !== undefined) items.set(element, items.has(element) ? undefined : item);
  }
  return items;
}

/** Yields each child of a value as its path element, value and schema. */
export function* childrenOf(value: unknown, schema: ValueSchema): Generator<[string, unknown, ValueSchema]> {
  if (Array.isArray(value)) {
    const { items = ATOMIC } = schema;
    for (const [element, item] of itemsOf(value, schema)) yield [element, item, items];
  } else if (isFields(value)) {
    for (const name of Object.keys(value))
      if (value[name] !== undefined) yield [fieldElement(name), value[name], schema.fieldOf(name) ?? ATOMIC];
  }
}
