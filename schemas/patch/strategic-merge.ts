/**
 * Strategic merge patch: objects merge by field, lists by the merge key or strategy of their type, with Kubernetes' `$`
 * directives.
 */
import { BadRequestError } from '../errors.js';
import { deepEqual } from '../meta/deep-equal.js';
import type { PatchField, PatchSchema } from '../openapi/patch-schema.js';
import { isJsonObject, type JsonObject, ObjectDraft, setOwn, sharedList, valueAt } from './json-value.js';
import { goTypeOf } from './merge-patch.js';
import { inServerOrder } from './patch-order.js';
import { StrategicPatchError, UnprocessablePatchError } from './patch-errors.js';

const DIRECTIVE = '$patch';
const RETAIN_KEYS = '$retainKeys';
const DELETE_FROM_LIST = '$deleteFromPrimitiveList/';
const SET_ORDER = '$setElementOrder/';

type Schema = PatchSchema | undefined;

const merges = (field: PatchField | undefined) => field?.strategy === 'merge' || field?.strategy === 'merge,retainKeys';

/**
 * Cleans the value of a newly added field: drops nulls and objects with a `$patch` directive. Returns undefined if the
 * value itself is dropped. Other directives stay, as in Kubernetes, and are later reported as unknown fields.
 */
function withoutDirectives(value: unknown, keepsNulls = false): unknown {
  if (Array.isArray(value))
    return value.map((item) => withoutDirectives(item, keepsNulls)).filter((item) => item !== undefined);
  if (!isJsonObject(value)) return value;
  if (Object.hasOwn(value, DIRECTIVE)) return undefined;
  const result: JsonObject = {};
  for (const key of Object.keys(value)) {
    if (value[key] === null && !keepsNulls) continue;
    const kept = withoutDirectives(value[key], keepsNulls);
    if (kept !== undefined) setOwn(result, key, kept);
  }
  return result;
}

function isListDirective(key: string): boolean {
  return key.startsWith(DELETE_FROM_LIST) || key.startsWith(SET_ORDER);
}

const textOf = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

function applyDirective(patch: JsonObject): JsonObject {
  const { [DIRECTIVE]: directive, ...rest } = patch;
  if (directive === 'replace') return rest;
  if (directive === 'delete') return {};
  throw new StrategicPatchError(`unknown patch type: ${textOf(directive)} in map: ${JSON.stringify(patch)}`);
}

function mergeObject(original: JsonObject, patch: JsonObject, schema: Schema): JsonObject {
  if (Object.hasOwn(patch, DIRECTIVE)) {
    const result = applyDirective(patch);
    return deepEqual(result, original) ? original : result;
  }
  const draft = new ObjectDraft(original);
  retainKeys(draft, patch);
  const ordered = mergeOrderedLists(draft, patch, schema);
  for (const key of Object.keys(patch)) {
    if (key === RETAIN_KEYS || key.startsWith(SET_ORDER) || ordered.has(key)) continue;
    if (key.startsWith(DELETE_FROM_LIST)) deleteFromList(draft, key.slice(DELETE_FROM_LIST.length), patch[key]);
    else mergeField(draft, key, patch[key], schema);
  }
  return draft.current;
}

function retainKeys(draft: ObjectDraft, patch: JsonObject): void {
  const keys = valueAt(patch, RETAIN_KEYS);
  if (keys === undefined) return;
  if (!Array.isArray(keys)) throw new BadRequestError('invalid patch format of retainKeys');
  const retained = new Set(keys);
  for (const key of Object.keys(patch)) {
    if (patch[key] === null || key === RETAIN_KEYS || isListDirective(key) || retained.has(key)) continue;
    throw new UnprocessablePatchError("patch content doesn't match retainKeys list");
  }
  for (const key of Object.keys(draft.original)) if (!retained.has(key)) draft.delete(key);
}

function deleteFromList(draft: ObjectDraft, key: string, values: unknown): void {
  if (!Array.isArray(values)) throw new BadRequestError('invalid patch format of primitive list');
  const list = draft.get(key);
  if (!Array.isArray(list)) return;
  const removed = new Set(values);
  draft.set(
    key,
    sharedList(
      list,
      list.filter((item) => !removed.has(item)),
    ),
  );
}

function mergeField(draft: ObjectDraft, key: string, value: unknown, schema: Schema): void {
  if (value === null) return draft.delete(key);
  const original = draft.get(key);
  if (isJsonObject(original) && isJsonObject(value)) {
    const field = schema?.fieldOf(key);
    const replaces = field?.strategy === 'replace' || field?.strategy === 'atomic';
    // An untyped map may also have the strategy `replace`, but only a value with its own schema is replaced as a whole.
    if (replaces && field?.schema) draft.set(key, deepEqual(original, value) ? original : value);
    else draft.set(key, mergeObject(original, value, field?.schema));
  } else if (Array.isArray(original) && Array.isArray(value)) {
    draft.set(key, mergeList(original, value, schema?.fieldOf(key)));
  } else if (original !== value) {
    const kept = withoutDirectives(value);
    if (kept === undefined) draft.delete(key);
    else draft.set(key, kept);
  }
}

function mergeList(original: readonly unknown[], patch: readonly unknown[], field: PatchField | undefined) {
  if (!merges(field)) return deepEqual(original, patch) ? original : patch;
  if (original.length === 0 && patch.length === 0) return original;
  const first = original[0] ?? patch[0];
  if (Array.isArray(first)) throw new UnprocessablePatchError('lists of lists are not supported');
  if (!isJsonObject(first)) {
    const union = [...new Set([...original, ...patch])];
    return sharedList(original, inServerOrder(union, patch, original));
  }
  const { mergeKey, schema } = field ?? {};
  if (!mergeKey) throw new StrategicPatchError('cannot merge lists without merge key');
  return mergeByKey(original, patch, mergeKey, schema);
}

function keyIn(item: unknown, mergeKey: string): string {
  const value = isJsonObject(item) ? valueAt(item, mergeKey) : undefined;
  if (value === undefined) {
    throw new StrategicPatchError(`map: ${JSON.stringify(item)} does not contain declared merge key: ${mergeKey}`);
  }
  return textOf(value);
}

interface Specials {
  readonly base: readonly unknown[];
  readonly patch: readonly unknown[];
}

/** Applies a list's `$patch` directives: `delete` for single items, and `replace` for the whole list. */
function applySpecials(original: readonly unknown[], patch: readonly unknown[], mergeKey: string): Specials {
  const rest: unknown[] = [];
  const deleted = new Set<string>();
  let replaces = false;
  for (const item of patch) {
    const directive = isJsonObject(item) ? valueAt(item, DIRECTIVE) : undefined;
    if (directive === undefined) rest.push(item);
    else if (directive === 'delete') deleted.add(keyIn(item, mergeKey));
    else if (directive === 'replace') replaces = true;
    else if (directive === 'merge') throw new StrategicPatchError('merging lists cannot yet be specified in the patch');
    else throw new StrategicPatchError(`unknown patch type: ${textOf(directive)} in map: ${JSON.stringify(item)}`);
  }
  if (replaces) return { base: rest, patch: [] };
  if (deleted.size === 0) return { base: original, patch: rest };
  return { base: original.filter((item) => !deleted.has(keyIn(item, mergeKey))), patch: rest };
}

function mergeByKey(original: readonly unknown[], fullPatch: readonly unknown[], mergeKey: string, schema: Schema) {
  const { base, patch } = applySpecials(original, fullPatch, mergeKey);
  const items = [...base];
  const indexes = new Map<string, number>(); // The first index for each key, as in Kubernetes. Ports can repeat a key.
  for (const [index, item] of items.entries()) {
    const key = keyIn(item, mergeKey);
    if (!indexes.has(key)) indexes.set(key, index);
  }
  for (const item of patch) {
    const key = keyIn(item, mergeKey);
    const index = indexes.get(key);
    if (index !== undefined) items[index] = mergeObject(items[index] as JsonObject, item as JsonObject, schema);
    else indexes.set(key, items.push(item) - 1);
  }
  const ordered = inServerOrder(items, patch, base, (item) => keyIn(item, mergeKey));
  return sharedList(original, ordered);
}

/**
 * Merges and orders the lists that have a `$setElementOrder/` directive. Returns the names of the fields that it
 * handled.
 */
function mergeOrderedLists(draft: ObjectDraft, patch: JsonObject, schema: Schema): ReadonlySet<string> {
  const done = new Set<string>();
  for (const directive of Object.keys(patch)) {
    if (!directive.startsWith(SET_ORDER)) continue;
    const key = directive.slice(SET_ORDER.length);
    const order = patch[directive];
    if (!Array.isArray(order)) throw new BadRequestError('invalid patch format of setElementOrder list');
    const field = schema?.fieldOf(key);
    const result = orderedList(listIn(draft.get(key)), listIn(valueAt(patch, key)), order, field);
    if (result) draft.set(key, result);
    done.add(key);
  }
  return done;
}

/** `order` must contain all items of the patch in the same order, and may contain more. */
function checkInOrder(
  patchList: readonly unknown[],
  order: readonly unknown[],
  keyOf: (item: unknown) => unknown,
): void {
  if (order.length === 0) return;
  const items = patchList.filter((item) => directiveOf(item) !== 'delete');
  let at = 0;
  for (let position = 0; at < items.length && position < order.length;) {
    if (directiveOf(items[at]) !== undefined) at++;
    else if (keyOf(items[at]) === keyOf(order[position++])) at++;
  }
  if (at < items.length) throw new StrategicPatchError("The order in patch list doesn't match $setElementOrder list");
}

const directiveOf = (item: unknown): unknown => (isJsonObject(item) ? valueAt(item, DIRECTIVE) : undefined);

type List = readonly unknown[] | undefined;

/** Returns undefined for an absent list, and throws for any other non-list, including null. */
function listIn(value: unknown): List {
  if (value === undefined || Array.isArray(value)) return value;
  const type = value === null ? '<nil>' : isJsonObject(value) ? 'map[string]interface {}' : goTypeOf(value);
  throw new StrategicPatchError(`expected a []interface {}, but received a ${type}`);
}

function orderedList(original: List, patchList: List, order: readonly unknown[], field: PatchField | undefined) {
  const { mergeKey } = field ?? {};
  const keyOf = mergeKey ? (item: unknown) => keyIn(item, mergeKey) : (item: unknown) => item;
  if (patchList) checkInOrder(patchList, order, keyOf);
  if (!original && !patchList) return undefined;
  if (!original?.length && !patchList?.length) throw new StrategicPatchError('no elements in any of the given slices');
  if (!original) {
    const added = withoutDirectives(patchList, true) as unknown[];
    return inServerOrder(added, order, [], keyOf);
  }
  const merged = patchList ? mergeList(original, patchList, field) : original;
  return sharedList(
    original,
    inServerOrder(merged, order, serverOrderAfterMerge(original, patchList ?? [], keyOf), keyOf),
  );
}

/**
 * The server-side order after merging. New items take the slots of deleted ones, a side effect of Kubernetes'
 * implementation.
 */
function serverOrderAfterMerge(
  original: readonly unknown[],
  patch: readonly unknown[],
  keyOf: (item: unknown) => unknown,
): readonly unknown[] {
  const deleted = new Set(patch.filter((item) => directiveOf(item) === 'delete').map(keyOf));
  if (deleted.size === 0) return original;
  const left = original.filter((item) => !deleted.has(keyOf(item)));
  const known = new Set(left.map(keyOf));
  const added = patch.filter((item) => directiveOf(item) === undefined && !known.has(keyOf(item)));
  return [...left, ...added].slice(0, original.length);
}

/**
 * Returns a new object that shares unchanged subtrees, or `object` itself if nothing changed. `schema` is undefined for
 * types without merge keys. Throws BadRequestError, UnprocessablePatchError or StrategicPatchError.
 */
export function applyStrategicMergePatch<T extends object>(object: T, patch: unknown, schema: Schema): T {
  if (!isJsonObject(patch)) {
    throw new BadRequestError(
      `json: cannot unmarshal ${goTypeOf(patch)} into Go value of type map[string]interface {}`,
    );
  }
  return mergeObject(object as JsonObject, patch, schema) as T;
}
