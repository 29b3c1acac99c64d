/** Removes fields, including their children, from an object. */
import type { ValueSchema } from '../meta/value-schema.js';
import { setOwn } from '../patch/json-value.js';
import type { FieldSet } from './field-set.js';
import { fieldElement, itemElement } from './path-element.js';
import { ATOMIC, type Fields, isFields, structureOf } from './values.js';

/** Shares unchanged subtrees. An object or list that loses all its children becomes null. */
export function withoutFields<T extends object>(object: T, set: FieldSet, schema: ValueSchema): T {
  return remove(object, set, schema) as T;
}

function remove(value: unknown, set: FieldSet, schema: ValueSchema): unknown {
  if (set.fields.size === 0 || structureOf(value, schema) === 'whole') return value;
  if (Array.isArray(value)) return removeItems(value, set, schema);
  return isFields(value) ? removeNamed(value, set, schema) : value;
}

function removeNamed(object: Fields, set: FieldSet, schema: ValueSchema): Fields | null {
  const result: Record<string, unknown> = {};
  let isSame = true;
  let isEmpty = true;
  for (const name of Object.keys(object)) {
    const inSet = set.fields.get(fieldElement(name));
    const value = object[name];
    const next = !inSet ? value : inSet.isOwn ? undefined : remove(value, inSet, schema.fieldOf(name) ?? ATOMIC);
    if (next !== value) isSame = false;
    if (next === undefined) continue;
    isEmpty = false;
    setOwn(result, name, next);
  }
  return isSame ? object : isEmpty ? null : result;
}

function removeItems(list: readonly unknown[], set: FieldSet, schema: ValueSchema): readonly unknown[] | null {
  const { items = ATOMIC } = schema;
  const result: unknown[] = [];
  let isSame = true;
  for (const item of list) {
    const element = itemElement(item, schema);
    const inSet = element === undefined ? undefined : set.fields.get(element);
    const next = !inSet ? item : inSet.isOwn ? undefined : remove(item, inSet, items);
    if (next !== item) isSame = false;
    if (next !== undefined) result.push(next);
  }
  return isSame ? list : result.length === 0 ? null : result;
}
