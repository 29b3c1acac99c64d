/** Computes which fields differ between two states of an object, by Kubernetes' rules for field ownership. */
import { deepEqual } from '../meta/deep-equal.js';
import type { ValueSchema } from '../meta/value-schema.js';
import { EMPTY, type FieldSet, fieldSet, LEAF, recursiveDifference } from './field-set.js';
import { fieldElement } from './path-element.js';
import { sharedSet } from './shared-sets.js';
import { ATOMIC, type Fields, fieldIn, isFields, hasNoChildren, itemsOf, structureOf } from './values.js';

export interface Changes {
  /** Added and modified fields. */
  readonly changed: FieldSet;
  readonly removed: FieldSet;
}

/** `undefined` stands for an empty set. */
interface Diff {
  changed: FieldSet | undefined;
  removed: FieldSet | undefined;
}

const CHANGED: Diff = { changed: LEAF, removed: undefined };
const REMOVED: Diff = { changed: undefined, removed: LEAF };

/** Subtrees that both states share by reference are skipped. Compare a new object with `{}`. */
export function changesBetween(before: object, after: object, schema: ValueSchema): Changes {
  const { changed = EMPTY, removed = EMPTY } = compare(before, after, schema) ?? {};
  return { changed, removed };
}

/** Leaves out the fields that the write cannot change (`resetFieldsOf`). */
export function withoutReset(changes: Changes, reset: FieldSet | undefined): Changes {
  if (!reset) return changes;
  const { changed, removed } = changes;
  return { changed: recursiveDifference(changed, reset), removed: recursiveDifference(removed, reset) };
}

/** `undefined` means that the value is absent. At most one of the two is absent. */
function compare(before: unknown, after: unknown, schema: ValueSchema): Diff | undefined {
  if (before === after) return undefined;
  const known = before === undefined ? fieldsOfNew(after, schema) : undefined;
  if (known) return known;
  const structure = structureOf(after ?? before, schema);
  const isAddedOrRemoved = (before === undefined || after === undefined) && Boolean(schema.alwaysPresent?.length);
  if (schema.ownership === 'deduced' && isFields(before) !== isFields(after) && before != null && after != null)
    return otherStructure(before, after, schema);
  const isLeaf = hasNoChildren(before) && hasNoChildren(after) && !isAddedOrRemoved;
  if (structure === 'whole' || isLeaf) return compareWhole(before, after);
  const parts = structure === 'items' ? compareItems(before, after, schema) : compareFields(before, after, schema);
  return parts.finish(before === undefined, after === undefined);
}

/**
 * Fast path for a new object that holds only scalars, such as a condition. The writer owns all of its fields, so
 * objects with the same field names share one set.
 */
function fieldsOfNew(value: unknown, schema: ValueSchema): Diff | undefined {
  const names = isFields(value) && structureOf(value, schema) === 'fields' ? scalarNames(value) : undefined;
  if (!names) return undefined;
  for (const name of schema.alwaysPresent ?? []) {
    if (isFields(schema.fieldOf(name)!.unset)) return undefined;
    if (!names.includes(name)) names.push(name);
  }
  return { changed: sharedSet(schema, names), removed: undefined };
}

/** Returns undefined if the object is empty or has a non-scalar value. */
function scalarNames(object: Fields): string[] | undefined {
  const names: string[] = [];
  for (const name in object) {
    const value = object[name];
    if (value === undefined) continue;
    if (typeof value === 'object') return undefined;
    names.push(name);
  }
  return names.length > 0 ? names : undefined;
}

function compareWhole(before: unknown, after: unknown): Diff | undefined {
  if (after === undefined) return REMOVED;
  return before !== undefined && deepEqual(before, after) ? undefined : CHANGED;
}

/** An object replaced a non-object, or the reverse. Both the value and the object's fields count as changes. */
function otherStructure(before: unknown, after: unknown, schema: ValueSchema): Diff {
  const parts = isFields(after) ? compareFields(undefined, after, schema) : compareFields(before, undefined, schema);
  return parts.finish(true, false)!;
}

/** Collects the changes found among a value's children. */
class ChildChanges {
  #changed: Map<string, FieldSet> | undefined;
  #removed: Map<string, FieldSet> | undefined;

  add(element: string, found: Diff | undefined): void {
    if (found?.changed) (this.#changed ??= new Map()).set(element, found.changed);
    if (found?.removed) (this.#removed ??= new Map()).set(element, found.removed);
  }

  finish(isNew: boolean, isGone: boolean): Diff | undefined {
    if (!this.#changed && !this.#removed && !isNew && !isGone) return undefined;
    return { changed: fieldSet(isNew, this.#changed), removed: fieldSet(isGone, this.#removed) };
  }
}

function compareFields(before: unknown, after: unknown, schema: ValueSchema): ChildChanges {
  const parts = new ChildChanges();
  if (isFields(after)) {
    for (const name in after) {
      const value = after[name];
      if (value !== undefined) parts.add(fieldElement(name), compareField(name, before, after, schema));
    }
  }
  if (isFields(before)) {
    for (const name in before) {
      if (before[name] === undefined || fieldIn(after, name) !== undefined) continue;
      parts.add(fieldElement(name), compareField(name, before, after, schema));
    }
  }
  if (isFields(before) && isFields(after)) return parts;
  for (const name of schema.alwaysPresent ?? [])
    if (fieldIn(before ?? after, name) === undefined)
      parts.add(fieldElement(name), compareField(name, before, after, schema));
  return parts;
}

function compareField(name: string, before: unknown, after: unknown, schema: ValueSchema): Diff | undefined {
  if (before && after && fieldIn(before, name) === fieldIn(after, name)) return undefined;
  const field = schema.fieldOf(name) ?? ATOMIC;
  return compare(fieldOrUnset(before, name, field), fieldOrUnset(after, name, field), field);
}

function fieldOrUnset(object: unknown, name: string, { unset }: ValueSchema): unknown {
  const value = fieldIn(object, name);
  return value === undefined && isFields(object) ? unset : value;
}

function compareItems(before: unknown, after: unknown, schema: ValueSchema): ChildChanges {
  const parts = new ChildChanges();
  if (deepEqual(before, after)) return parts;
  const { items = ATOMIC } = schema;
  const itemsBefore = itemsOf(before, schema);
  const itemsAfter = itemsOf(after, schema);
  for (const [element, item] of itemsAfter)
    parts.add(element, compareItem(element, itemsBefore, item, items, before, after, schema));
  for (const [element, item] of itemsBefore)
    if (!itemsAfter.has(element)) parts.add(element, item === undefined ? REMOVED : compare(item, undefined, items));
  return parts;
}

/** Items with duplicate keys are compared atomically. */
function compareItem(
  element: string,
  itemsBefore: ReadonlyMap<string, unknown>,
  item: unknown,
  items: ValueSchema,
  before: unknown,
  after: unknown,
  schema: ValueSchema,
): Diff | undefined {
  const previous = itemsBefore.get(element);
  const wasRepeated = previous === undefined && itemsBefore.has(element);
  if (item !== undefined && !wasRepeated) return compare(previous, item, items);
  if (item === undefined && wasRepeated)
    return deepEqual(itemsWithKey(element, before, schema), itemsWithKey(element, after, schema)) ? undefined : CHANGED;
  const inner = wasRepeated
    ? compare(undefined, item, items)
    : previous === undefined
      ? undefined
      : compare(previous, undefined, items);
  return wasRepeated ? { changed: inner?.changed, removed: LEAF } : { changed: LEAF, removed: inner?.removed };
}

function itemsWithKey(element: string, list: unknown, schema: ValueSchema): unknown[] {
  return (list as unknown[]).filter((item) => itemsOf([item], schema).has(element));
}
