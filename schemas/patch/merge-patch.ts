/** JSON merge patch (RFC 7386). */
import { BadRequestError } from '../errors.js';
import { deepEqual } from '../meta/deep-equal.js';
import { isJsonObject, type JsonObject, ObjectDraft, setOwn } from './json-value.js';

/** Removes null fields, including from objects in lists, as Kubernetes' library does. Null list items are kept. */
function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (!isJsonObject(value)) return value;
  const result: JsonObject = {};
  for (const key of Object.keys(value)) if (value[key] !== null) setOwn(result, key, withoutNulls(value[key]));
  return result;
}

function mergeValues(target: unknown, patch: unknown): unknown {
  if (!isJsonObject(target)) {
    const next = withoutNulls(patch);
    return deepEqual(target, next) ? target : next;
  }
  if (!isJsonObject(patch)) return patch;
  const draft = new ObjectDraft(target);
  for (const key of Object.keys(patch)) {
    if (patch[key] === null) draft.delete(key);
    else draft.set(key, mergeValues(draft.get(key), patch[key]));
  }
  return draft.current;
}

export function goTypeOf(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  return typeof value === 'boolean' ? 'bool' : typeof value;
}

/**
 * Returns a new object that shares unchanged subtrees, or `object` itself if nothing changed. Throws BadRequestError
 * unless the patch is a JSON object.
 */
export function applyMergePatch<T extends object>(object: T, patch: unknown): T {
  if (patch === null) return object;
  if (!isJsonObject(patch)) {
    const problem = `json: cannot unmarshal ${goTypeOf(patch)} into Go value of type map[string]interface {}`;
    throw new BadRequestError(`error decoding patch: ${problem}`);
  }
  return mergeValues(object, patch) as T;
}
