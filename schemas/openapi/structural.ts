/**
 * Normalizes an object as a round trip through its Go type would: removes unknown and alpha fields, nulls and the empty values
 * that Kubernetes omits, and canonicalizes quantities and timestamps. Allocates nothing if the object is already
 * normalized.
 */
import type { FieldValidation } from '../messages/resource.js';
import { ExactNumber } from '../json/exact-number.js';
import { isExact, countStrings } from '../json/json-losses.js';
import type { JsonObject } from '../patch/json-value.js';
import { type FieldPlan, planOf, type TypePlan } from './type-plan.js';
import { recordAlphaField, recordUnknownField, MapKey, StructureError, startWalk, walk, wrongType } from './walk.js';

export interface NormalizedObject {
  /** The input itself if it was already normalized, otherwise a copy that shares unchanged subtrees. */
  object: unknown;
  /**
   * The paths of up to 100 unknown fields, in the object's order; empty in `Ignore` mode. They are removed in every
   * mode.
   */
  unknown: readonly string[];
  /** A warning for each alpha field that had a value. Absent if there are none. */
  dropped?: readonly string[] | undefined;
  /**
   * Go's message for the first wrong type or value (`json: cannot unmarshal string into …`). `object` is then the
   * unchanged input.
   */
  error?: string;
  /**
   * The number of keys and strings in the input; NaN if a number may have lost digits (see json/json-losses.ts).
   */
  quoted: number;
}

const none: string[] = [];

/** Does not mutate its input, and is idempotent. Throws if the type is not in the table. */
export function normalizeObject(object: unknown, schema: string, mode: FieldValidation): NormalizedObject {
  const plan = planOf(schema);
  startWalk(mode !== 'Ignore');
  try {
    const checked = checkObject(object, plan);
    return { object: checked, unknown: walk.unknown ?? none, dropped: walk.dropped, quoted: walk.quoted };
  } catch (error) {
    if (error instanceof StructureError) return rejected(object, error.message);
    if (error instanceof RangeError) return rejected(object, 'exceeded max depth'); // Some types are recursive.
    throw error;
  }
}

const rejected = (object: unknown, error: string): NormalizedObject => ({
  object,
  unknown: none,
  quoted: Number.NaN,
  error,
});

const JSON_SCHEMA = 'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps';

/** The value must not be null. */
const isObject = (value: unknown): value is JsonObject =>
  typeof value === 'object' && !Array.isArray(value) && !(value instanceof ExactNumber);

// Each function below returns the value to keep: a copy if anything in it changed, or undefined if Kubernetes omits it.

function checkObject(value: unknown, plan: TypePlan): unknown {
  if (!isObject(value)) return wrongType(value, plan.goType);
  const object = value;
  const outer = walk.struct;
  const depth = walk.depth++;
  walk.struct = plan.goName;
  let pruned = object;
  let previous: FieldPlan | undefined;
  let quoted = 0; // A local counter is faster than `walk.quoted`.
  for (const name in object) {
    quoted++;
    const field = plan.fieldAfter(previous, name);
    const before = object[name];
    let after: unknown;
    if (field === undefined) {
      recordUnknownField(name);
      walk.quoted += countStrings(before);
    } else if (typeof before === 'string' && field.isText) {
      quoted++;
      if (before !== '' || !field.dropZero) after = before;
    } else if (before !== null && before !== undefined) {
      walk.path[depth] = name;
      after = checkField(before, field);
      if (field.isAlpha && after !== undefined) {
        recordAlphaField();
        after = undefined;
      }
    }
    previous = field ?? previous;
    if (pruned === object) {
      if (after === before && after !== undefined) continue;
      pruned = fieldsBefore(name, object);
    }
    if (after !== undefined) pruned[name] = after;
  }
  walk.quoted += quoted;
  walk.depth = depth;
  walk.struct = outer;
  return pruned;
}

/**
 * Copies the fields before `end`. Deleting a property instead would make V8 slow at reading and encoding the object for
 * the rest of its life.
 */
function fieldsBefore(end: string, object: JsonObject): JsonObject {
  const copy: JsonObject = {};
  for (const name in object) {
    if (name === end) break;
    copy[name] = object[name];
  }
  return copy;
}

function checkField(value: unknown, field: FieldPlan): unknown {
  if (field.shape === 'plain') {
    const checked = checkItem(value, field);
    return field.dropZero && !value ? undefined : checked;
  }
  const checked = field.shape === 'list' ? checkList(value, field) : checkMap(value, field);
  return field.dropZero && isEmpty(checked) ? undefined : checked;
}

function isEmpty(checked: object): boolean {
  if (Array.isArray(checked)) return checked.length === 0;
  for (const _ in checked) return false;
  return true;
}

function checkItem(value: unknown, field: FieldPlan): unknown {
  const { type } = field;
  if (type === 'object') return checkObject(value, field.typePlan);
  if (type === 'any' || (type === 'jsonSchema' && Array.isArray(value))) {
    walk.quoted += countStrings(value);
    return value;
  }
  if (type === 'jsonSchema' && isObject(value)) return checkObject(value, planOf(JSON_SCHEMA));
  if (typeof value === 'string') {
    walk.quoted++;
    if (type === 'string') return value;
  } else if (typeof value === 'number' && !isExact(value)) walk.quoted = Number.NaN;
  return field.check(value, field.goType);
}

function checkList(value: unknown, field: FieldPlan): unknown[] {
  if (!Array.isArray(value)) return wrongType(value, field.goListType);
  let checked: unknown[] = value;
  const depth = walk.depth++;
  for (let at = 0; at < value.length; at++) {
    const before: unknown = value[at];
    walk.path[depth] = at;
    const after = before === null ? field.zero() : checkItem(before, field);
    if (after === before) continue;
    if (checked === value) checked = value.slice();
    checked[at] = after;
  }
  walk.depth = depth;
  return checked;
}

function checkMap(value: unknown, field: FieldPlan): JsonObject {
  if (!isObject(value)) return wrongType(value, field.goMapType);
  const map = value;
  const { depth } = walk;
  const isDeep = field.type === 'object';
  if (isDeep) walk.depth++;
  let checked = map;
  for (const key in map) {
    walk.quoted++;
    const before = map[key];
    if (isDeep) walk.path[depth] = new MapKey(key);
    const after = checkValue(before, field);
    if (after === before) continue;
    if (checked === map) checked = { ...map };
    checked[key] = after;
  }
  walk.depth = depth;
  return checked;
}

function checkValue(value: unknown, field: FieldPlan): unknown {
  if (field.shape === 'mapOfLists') return value === null ? [] : checkList(value, field);
  return value === null ? field.zero() : checkItem(value, field);
}
