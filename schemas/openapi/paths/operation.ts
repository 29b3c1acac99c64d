/**
 * An API operation, independent of the OpenAPI version, and Kubernetes' naming of operations. Generated clients derive
 * their method names from it.
 */
import type { KindDefinition } from '../../kinds/kind.js';

export type ServedKind = Pick<
  KindDefinition,
  | 'type'
  | 'group'
  | 'version'
  | 'kind'
  | 'listKind'
  | 'plural'
  | 'namespaced'
  | 'verbs'
  | 'subresources'
  | 'schema'
  | 'custom'
>;

export type Method = 'get' | 'put' | 'post' | 'delete' | 'options' | 'head' | 'patch';

export interface Operation {
  readonly method: Method;
  readonly id: string;
  readonly tag: string;
  readonly description: string;
  /** Absent for operations that do not belong to a kind. */
  readonly action?: string;
  readonly gvk?: { readonly group: string; readonly version: string; readonly kind: string };
  /** Keys of the parameters in `parameters.ts`. */
  readonly parameters: readonly string[];
  /** Media types. */
  readonly consumes: readonly string[];
  readonly produces: readonly string[];
  /** The definition name of the request body. */
  readonly body?: string;
  /** The definition name of the response; absent for text and streams. */
  readonly answer?: string;
  /** Success statuses besides 200. */
  readonly statuses?: readonly (201 | 202)[];
}

export interface PathItem {
  readonly path: string;
  readonly operations: readonly Operation[];
}

export const meta = 'io.k8s.apimachinery.pkg.apis.meta.v1';
export const anyType: readonly string[] = ['*/*'];
export const objectTypes: readonly string[] = ['application/json', 'application/yaml'];

export function rootOf({ group, version }: { group: string; version: string }): string {
  return group ? `/apis/${group}/${version}` : `/api/${version}`;
}

const capital = (word: string) => word.slice(0, 1).toUpperCase() + word.slice(1);

/** Drops separators and capitalizes the word after each. */
function camelCase(text: string, isCapital: boolean): string {
  const [first = '', ...more] = text.split(/^\d|[^A-Za-z0-9_]+/);
  return [isCapital ? capital(first) : first, ...more.map(capital)].join('');
}

const groupName = (group: string) => group.replace(/\.k8s\.io$/, '') || 'core';

/** `list` and `NamespacedPod` make `listCoreV1NamespacedPod`. */
export function operationId(verb: string, { group, version }: { group: string; version: string }, what: string) {
  return [verb, groupName(group), version, what].map((part, i) => camelCase(part, i > 0)).join('');
}

/** Generated clients have one class per tag: `core_v1`, `rbacAuthorization`. */
export function tagOf(group: string, version?: string): string {
  return [groupName(group), ...(version === undefined ? [] : [version])]
    .map((part) => camelCase(part, false))
    .join('_');
}
