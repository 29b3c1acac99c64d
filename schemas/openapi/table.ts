/**
 * The type table: the fields of every API type, as written by the build step (generate.ts). It is loaded on first use,
 * and has no descriptions.
 */
import { loadArtifact } from './load.js';

/**
 * `any` is arbitrary JSON. `quantity`, `intOrString`, `time` and `microTime` are Kubernetes' own scalars. `jsonSchema`
 * is a JSON schema or a boolean.
 */
export type ScalarType =
  | 'string'
  | 'boolean'
  | 'int32'
  | 'int64'
  | 'double'
  | 'byte'
  | 'quantity'
  | 'intOrString'
  | 'time'
  | 'microTime'
  | 'jsonSchema'
  | 'any';

export interface FieldShape {
  /** Absent for a plain value. */
  shape?: 'list' | 'map' | 'mapOfLists';
  /** The type of the value, of the list's items or of the map's values. Absent if there is a `ref`. */
  type?: ScalarType;
  /** Full definition name of an object type. */
  ref?: string;
  /** The definition name of an `any` or `jsonSchema` value (RawExtension), for the OpenAPI documents. */
  definition?: string;
  required?: true;
  enum?: readonly string[];
  /** As in Kubernetes' OpenAPI documents. */
  default?: unknown;
  patchStrategy?: string;
  mergeKey?: string;
  listType?: 'atomic' | 'set' | 'map';
  listMapKeys?: readonly string[];
  mapType?: 'atomic' | 'granular';
  /** As in Kubernetes, the field is omitted if it has Go's zero value ("", 0, false, an empty list or map). */
  dropZero?: true;
  /** What Go writes if the field is unset; absent if Go omits it. For a struct, `{}` stands for its own such fields. */
  unset?: null | '' | '0' | 0 | false | readonly never[] | Record<string, never>;
  /** The field's feature gate is disabled, so its value is decoded and then dropped. */
  alpha?: true;
  /** The named Go type of a scalar (`v1.PullPolicy`), for error messages. */
  goType?: string;
}

export interface TypeShape {
  fields: Readonly<Record<string, FieldShape>>;
  mapType?: 'atomic';
  /** `x-kubernetes-unions`, for the OpenAPI documents. */
  unions?: readonly object[];
  gvk?: { group: string; version: string; kind: string };
}

type TypeTable = Readonly<Record<string, TypeShape>>;

let table: TypeTable | undefined;

/** Whether the group and version of `schema` also have this kind. */
export function hasSibling(schema: string, kind: string): boolean {
  return typeNamed(schema.slice(0, schema.lastIndexOf('.') + 1) + kind)?.gvk !== undefined;
}

/** Returns undefined for an unknown definition name. */
export function typeNamed(schema: string): TypeShape | undefined {
  table ??= JSON.parse(loadArtifact('table.json').toString()) as TypeTable;
  return Object.hasOwn(table, schema) ? table[schema] : undefined;
}
