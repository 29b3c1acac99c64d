/** Turns a document of a manifest into API objects, as kubectl does. */
import { isJsonObject, type JsonObject } from '../schemas/patch/json-value.js';
import type { ApiObject } from './session.js';

/**
 * Returns an object, or the items of a list. Items of a typed list such as ConfigMapList may omit their kind. Throws
 * what `errorOf` returns.
 */
export function unpackItems(value: unknown, errorOf: (message: string) => Error): ApiObject[] {
  if (!isJsonObject(value) || !isName(value['kind']) || !isName(value['apiVersion']))
    throw errorOf('each object needs apiVersion and kind');
  const { apiVersion, kind, items } = value;
  if (!Array.isArray(items)) return [withMetadata(value, apiVersion, kind)];
  const itemKind = kind.replace(/List$/, '');
  return items.flatMap((item: unknown) => {
    const isTyped = !isJsonObject(item) || itemKind === '' || item['kind'] || item['apiVersion'];
    return unpackItems(isTyped ? item : { apiVersion, kind: itemKind, ...item }, errorOf);
  });
}

const isName = (value: unknown): value is string => typeof value === 'string' && value !== '';

function withMetadata(object: JsonObject, apiVersion: string, kind: string): ApiObject {
  const { metadata } = object;
  return { ...object, apiVersion, kind, metadata: { name: '', ...(isJsonObject(metadata) ? metadata : {}) } };
}
