import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';

export interface PatchOperation {
  readonly op: 'add' | 'remove' | 'replace';
  readonly path: string;
  readonly value?: unknown;
}

/** The JSON Patch (RFC 6902) that turns one JSON value into another. It leaves unchanged fields alone. */
export function createJsonPatch(from: unknown, to: unknown, path = ''): PatchOperation[] {
  if (deepEqual(from, to)) return [];
  if (Array.isArray(from) && Array.isArray(to) && to.length >= from.length)
    return to.flatMap((value, i) =>
      i < from.length ? createJsonPatch(from[i], value, `${path}/${i}`) : [{ op: 'add', path: `${path}/-`, value }],
    );
  if (!isJsonObject(from) || !isJsonObject(to)) return [{ op: 'replace', path, value: to }];
  return [...new Set([...Object.keys(from), ...Object.keys(to)])].flatMap((key): PatchOperation[] => {
    const at = `${path}/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`;
    if (!Object.hasOwn(to, key)) return [{ op: 'remove', path: at }];
    return Object.hasOwn(from, key)
      ? createJsonPatch(from[key], to[key], at)
      : [{ op: 'add', path: at, value: to[key] }];
  });
}
