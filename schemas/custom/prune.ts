/** Prunes unknown fields and disallowed nulls from a custom resource, as Go's decoder does for built-in types. */
import { isJsonObject, type JsonObject, setOwn } from '../patch/json-value.js';
import type { SchemaNode } from './schema-node.js';

/** Every resource has these fields, including an embedded one. They have their own schema. */
export const META_FIELDS: ReadonlySet<string> = new Set(['apiVersion', 'kind', 'metadata']);

/** The same limit that Kubernetes has for built-in types. */
const UNKNOWN_MAX = 100;

export interface Pruned {
  /** The input itself if nothing was pruned, otherwise a copy that shares unchanged subtrees. */
  value: unknown;
  /** Paths of unknown fields, sorted, at most 100. */
  unknown: string[];
}

/** `isResource` is true if the value has its own metadata, as whole objects do. */
export function prune(value: unknown, node: SchemaNode, isResource = node.isResource): Pruned {
  const pruner = new Pruner(isResource);
  const pruned = pruner.value(value, node, node.keepsUnknown);
  return { value: pruned, unknown: pruner.unknown.sort() };
}

class Pruner {
  readonly unknown: string[] = [];
  readonly #path: (string | number)[] = [];

  constructor(private readonly isRootResource: boolean) {}

  /** `isKept` preserves this value's unknown fields. Pruning resumes in nested values that have a schema. */
  value(value: unknown, node: SchemaNode | undefined, isKept: boolean): unknown {
    if (isKept && !node) return value;
    if (Array.isArray(value)) return this.#items(value, node, isKept);
    return isJsonObject(value) ? this.#fields(value, node, isKept) : value;
  }

  #items(list: unknown[], node: SchemaNode | undefined, isKept: boolean): unknown[] {
    const items = node?.items;
    const at = this.#path.length;
    let pruned = list;
    for (const [index, before] of list.entries()) {
      if (typeof before !== 'object') continue;
      this.#path[at] = index;
      const after = this.value(before, items, isKept || items?.keepsUnknown === true);
      if (after === before) continue;
      if (pruned === list) pruned = list.slice();
      pruned[index] = after;
    }
    this.#path.length = at;
    return pruned;
  }

  #fields(object: JsonObject, node: SchemaNode | undefined, isKept: boolean): JsonObject {
    const at = this.#path.length;
    let pruned = object;
    for (const name in object) {
      const before = object[name];
      this.#path[at] = name;
      const after = this.#field(name, before, node, isKept);
      if (pruned === object) {
        if (after === before) continue;
        pruned = fieldsBefore(name, object);
      }
      if (after !== undefined) setOwn(pruned, name, after);
    }
    this.#path.length = at;
    return pruned;
  }

  /** Returns undefined if the field is pruned. */
  #field(name: string, value: unknown, node: SchemaNode | undefined, isKept: boolean): unknown {
    const isResource = this.#path.length === 1 ? this.isRootResource : node?.isResource;
    if (isResource && META_FIELDS.has(name)) return value;
    const child = node?.schemaOf(name);
    if (child) {
      if (value === null) return child.nullable || child.default !== undefined ? value : undefined;
      return typeof value === 'object' ? this.value(value, child, child.keepsUnknown) : value;
    }
    if (node?.additional !== undefined) return this.value(value, undefined, false);
    if (isKept) return value;
    if (this.unknown.length < UNKNOWN_MAX) this.unknown.push(this.#pathText());
    return undefined;
  }

  #pathText(): string {
    let text = '';
    for (const step of this.#path) text += typeof step === 'number' ? `[${step}]` : `${text ? '.' : ''}${step}`;
    return text;
  }
}

function fieldsBefore(end: string, object: JsonObject): JsonObject {
  const copy: JsonObject = {};
  for (const name in object) {
    if (name === end) break;
    setOwn(copy, name, object[name]);
  }
  return copy;
}
