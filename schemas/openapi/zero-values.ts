/**
 * The fields that Go writes even when they are unset, such as `serviceName: ""` and `rules: null`. Clients, patches and
 * policies rely on them, so they are added to what leaves the server. They are not added to what is stored: that would
 * change pod templates, which the controllers of every release compare and hash.
 */
import type { JsonObject } from '../patch/json-value.js';
import { type FieldShape, typeNamed } from './table.js';

export interface ZeroField {
  readonly name: string;
  readonly shape: FieldShape['shape'];
  /** The definition name of the field's objects. */
  readonly ref: string | undefined;
  /** What Go writes if the field is unset; undefined if it is omitted. */
  readonly unset: FieldShape['unset'];
}

const isObject = (value: unknown): value is JsonObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const fieldsBySchema = new Map<string, readonly ZeroField[]>();

function containsUnset({ unset, ref }: FieldShape, visited = new Set<string>()): boolean {
  if (unset !== undefined) return true;
  if (!ref || visited.has(ref)) return false;
  visited.add(ref);
  return Object.values(typeNamed(ref)!.fields).some((field) => containsUnset(field, visited));
}

/** Returns the fields that are always written or can contain such fields. A custom type has none. */
export function zeroFieldsOf(schema: string): readonly ZeroField[] {
  const known = fieldsBySchema.get(schema);
  if (known) return known;
  const type = typeNamed(schema);
  if (!type) return [];
  const fields = Object.entries(type.fields)
    // The metadata of a valid object has all such fields.
    .filter(([name, field]) => containsUnset(field) && !field.alpha && !(type.gvk && name === 'metadata'))
    .map(([name, { shape, ref, unset }]) => ({ name, shape, ref, unset }));
  fieldsBySchema.set(schema, fields);
  return fields;
}

/** Applies `change` to each object in a field's value, with its index or key. Returns `value` if none changes. */
function mapObjects(value: unknown, { shape }: ZeroField, change: (object: unknown, key?: string) => unknown): unknown {
  if (!shape) return change(value);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value);
  const changed = entries.map(([key, item]) => change(item, key));
  if (changed.every((item, i) => item === entries[i]![1])) return value;
  return Array.isArray(value) ? changed : Object.fromEntries(entries.map(([key], i) => [key, changed[i]]));
}

/** Returns the object with every field that Go always writes. It shares the unchanged parts, and never throws. */
export function withZeroValues<T>(object: T, schema: string): T {
  if (!isObject(object)) return object;
  let filled: JsonObject = object;
  for (const field of zeroFieldsOf(schema)) {
    const { name, ref, unset } = field;
    const present = object[name] ?? unset;
    const value = ref ? mapObjects(present, field, (inner) => withZeroValues(inner, ref)) : present;
    if (value !== object[name]) filled = { ...filled, [name]: value };
  }
  return filled as T;
}

/** Whether a value means the same as an absent field. Kubernetes treats an empty list like null. */
function isUnset(value: unknown, { unset, ref, shape }: ZeroField): boolean {
  if (unset === undefined) return false;
  if (value === undefined || value === null || value === unset) return true;
  if (typeof value !== 'object') return false;
  if (shape) return Object.keys(value).length === 0;
  if (!ref || unset === null) return false;
  const fields = zeroFieldsOf(ref);
  return Object.entries(value).every(
    ([name, inner]) => inner === undefined || fields.some((field) => field.name === name && isUnset(inner, field)),
  );
}

function formOfField(next: unknown, previous: unknown, field: ZeroField): unknown {
  if (isUnset(next, field) && isUnset(previous, field)) return previous;
  const { ref } = field;
  if (!ref || !next) return next;
  const counterpart = (key?: string) => (key === undefined ? previous : (previous as JsonObject | undefined)?.[key]);
  return mapObjects(next, field, (inner, key) => inFormOf(inner, counterpart(key), ref));
}

/**
 * Returns `next`, but with the zero values that `previous` has and without those that it lacks. An object that was
 * read with `withZeroValues` and sent back is therefore equal to the stored one.
 */
export function inFormOf<T>(next: T, previous: unknown, schema: string): T {
  if (next === previous || !isObject(next) || !isObject(previous)) return next;
  let result: JsonObject = next;
  for (const field of zeroFieldsOf(schema)) {
    const { name } = field;
    if (next[name] === previous[name]) continue;
    const value = formOfField(next[name], previous[name], field);
    if (value === next[name]) continue;
    const { [name]: _, ...others } = result;
    result = value === undefined ? others : { ...result, [name]: value };
  }
  return result as T;
}
