/** Validates that lists of type `set` or `map` have no duplicate items. */
import type { FieldError } from '../errors.js';
import { duplicate, invalid } from '../meta/field-errors.js';
import { sortedJson } from '../apply/go-json.js';
import { isJsonObject } from '../patch/json-value.js';
import { HAS_KEYED_LISTS } from './schema-marks.js';
import type { SchemaNode } from './schema-node.js';

/** Checks all lists inside the value. `path` is '' for the whole object. */
export function keyedListErrors(value: unknown, node: SchemaNode, path = ''): FieldError[] {
  const errors: FieldError[] = [];
  checkParts(errors, value, node, path);
  return errors;
}

function checkParts(errors: FieldError[], value: unknown, node: SchemaNode, path: string): void {
  if (!(node.has & HAS_KEYED_LISTS)) return;
  if (Array.isArray(value)) {
    if (node.listType === 'set') {
      forEachDuplicate(value, textOf, (item, at) => errors.push(duplicate(`${path}[${at}]`, item)));
    }
    if (node.listType === 'map') checkMap(errors, value, node, path);
    const { items } = node;
    if (items) for (const [at, item] of value.entries()) checkParts(errors, item, items, `${path}[${at}]`);
  } else if (isJsonObject(value)) {
    for (const name in value) {
      const child = node.schemaOf(name);
      if (child) checkParts(errors, value[name], child, node.pathOf(name, path));
    }
  }
}

function checkMap(
  errors: FieldError[],
  list: readonly unknown[],
  { listMapKeys = [] }: SchemaNode,
  path: string,
): void {
  const other = list.findIndex((item) => item !== null && !isJsonObject(item));
  if (other >= 0) {
    errors.push(invalid(`${path}[${other}]`, list[other], 'must be an object for an array of list-type map'));
    return;
  }
  const fieldsOf = (item: unknown) => (isJsonObject(item) ? listMapKeys.filter((key) => Object.hasOwn(item, key)) : []);
  const valueOf = (item: unknown, key: string) => (item as Record<string, unknown>)[key];
  forEachDuplicate(
    list,
    (item) => fieldsOf(item).reduce((text, key) => `${text}${key}=${textOf(valueOf(item, key))}\0`, ''),
    (item, at) => {
      const keys = Object.fromEntries(fieldsOf(item).map((key) => [key, valueOf(item, key)]));
      errors.push(duplicate(`${path}[${at}]`, keys));
    },
  );
}

/** Calls `onDuplicate` for the second occurrence of each repeated item, and not for later ones. */
function forEachDuplicate(
  list: readonly unknown[],
  keyOf: (item: unknown) => string,
  onDuplicate: (item: unknown, at: number) => void,
): void {
  if (list.length < 2) return;
  const times = new Map<string, number>();
  for (let at = 0; at < list.length; at++) {
    const key = keyOf(list[at]);
    const before = times.get(key) ?? 0;
    times.set(key, before + 1);
    if (before === 1) onDuplicate(list[at], at);
  }
}

/** A canonical key: equal for equal values, whatever the order of their fields. */
function textOf(value: unknown): string {
  if (typeof value === 'string') return `"${value}`;
  return typeof value === 'number' ? String(value) : sortedJson(value);
}
