/** Converts the type table and its descriptions to OpenAPI schemas, shaped as in Kubernetes' documents. */
import type { FieldShape, ScalarType, TypeShape } from '../table.js';

/** The OpenAPI major version: 2 (Swagger, with `definitions`) or 3 (with `components`). */
export type Dialect = 2 | 3;
export type Json = Record<string, unknown>;
export type Table = Readonly<Record<string, TypeShape>>;
/** Returns the description of a type, or of one of its fields. */
export type Describe = (type: string, field?: string) => string | undefined;

export interface SharedDescriptions {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: string;
  readonly listMetadata: string;
}

const meta = 'io.k8s.apimachinery.pkg.apis.meta.v1';
const deleteOptions = `${meta}.DeleteOptions`;

/** Scalar types that have their own named definition. */
const namedScalars: Partial<Record<ScalarType, string>> = {
  quantity: 'io.k8s.apimachinery.pkg.api.resource.Quantity',
  intOrString: 'io.k8s.apimachinery.pkg.util.intstr.IntOrString',
  time: `${meta}.Time`,
  microTime: `${meta}.MicroTime`,
};

const plainScalars: Partial<Record<ScalarType, Json>> = {
  string: { type: 'string' },
  boolean: { type: 'boolean' },
  int32: { type: 'integer', format: 'int32' },
  int64: { type: 'integer', format: 'int64' },
  double: { type: 'number', format: 'double' },
  byte: { type: 'string', format: 'byte' },
  any: { type: 'object' },
};

const eitherOr = (first: string, second: string): Json => ({ oneOf: [{ type: first }, { type: second }] });

const scalarDefinitions: Record<string, Record<Dialect, Json>> = {
  [namedScalars.quantity!]: { 2: { type: 'string' }, 3: eitherOr('string', 'number') },
  [namedScalars.intOrString!]: {
    2: { type: 'string', format: 'int-or-string' },
    3: { format: 'int-or-string', ...eitherOr('integer', 'string') },
  },
  [namedScalars.time!]: { 2: { type: 'string', format: 'date-time' }, 3: { type: 'string', format: 'date-time' } },
  [namedScalars.microTime!]: { 2: { type: 'string', format: 'date-time' }, 3: { type: 'string', format: 'date-time' } },
};

const refPrefix: Record<Dialect, string> = { 2: '#/definitions/', 3: '#/components/schemas/' };
export const refTo = (schema: string, dialect: Dialect): Json => ({ $ref: refPrefix[dialect] + schema });

/** Returns the definitions of these types and of all types that they refer to, keyed by name. */
export function definitionsOf(roots: Iterable<string>, table: Table, describe: Describe, dialect: Dialect): Json {
  const found = new Map<string, Json>();
  const open = [...roots];
  for (let name = open.pop(); name !== undefined; name = open.pop()) {
    if (found.has(name)) continue;
    found.set(name, definitionOf(name, table, describe, dialect));
    open.push(...Object.values(table[name]?.fields ?? {}).flatMap((field) => namedTypeOf(field) ?? []));
  }
  return Object.fromEntries([...found].sort(([a], [b]) => (a < b ? -1 : 1)));
}

const namedTypeOf = (field: FieldShape) => field.ref ?? field.definition ?? namedScalars[field.type ?? 'any'];

function definitionOf(name: string, table: Table, describe: Describe, dialect: Dialect): Json {
  const description = describe(name);
  const described = description ? { description } : {};
  const scalar = scalarDefinitions[name];
  if (scalar) return { ...described, ...scalar[dialect] };
  const shape = table[name];
  if (!shape) return { ...described, ...(/\.JSON(SchemaPropsOr\w+)?$/.test(name) ? {} : { type: 'object' }) };
  const required = Object.keys(shape.fields).filter((field) => shape.fields[field]!.required);
  const properties = Object.entries(shape.fields).map(([field, of]) => [
    field,
    property(of, descriptionOf(name, field, describe), dialect),
  ]);
  return {
    ...described,
    type: 'object',
    ...(required.length ? { required } : {}),
    ...(properties.length ? { properties: Object.fromEntries(properties) } : {}),
    ...kindOf(name, shape),
    ...(shape.mapType ? { 'x-kubernetes-map-type': shape.mapType } : {}),
    ...(shape.unions ? { 'x-kubernetes-unions': shape.unions } : {}),
  };
}

/** Kinds that are not resources and are shared by all groups. */
const commonKinds =
  /^io\.k8s\.apimachinery\.pkg\.apis\.meta\.v1\.(API(Group|GroupList|ResourceList|Versions)|DeleteOptions|Status|WatchEvent)$/;

function kindOf(name: string, { gvk }: TypeShape): Json {
  const common = commonKinds.exec(name)?.[1];
  const kind = common ? { group: '', version: 'v1', kind: common } : gvk;
  return kind ? { 'x-kubernetes-group-version-kind': [kind] } : {};
}

/** The declarations do not document a kind's apiVersion and kind, so those of DeleteOptions are used. */
function descriptionOf(type: string, field: string, describe: Describe): string | undefined {
  const isType = field === 'apiVersion' || field === 'kind';
  return describe(type, field) || (isType ? describe(deleteOptions, field) : undefined);
}

/** The descriptions of the fields that all kinds and lists have, for the schemas of custom resources. */
export function sharedDescriptions(describe: Describe): SharedDescriptions {
  const of = (type: string, field: string) => describe(type, field)!;
  return {
    apiVersion: of(deleteOptions, 'apiVersion'),
    kind: of(deleteOptions, 'kind'),
    metadata: of('io.k8s.api.core.v1.Pod', 'metadata'),
    listMetadata: of('io.k8s.api.core.v1.PodList', 'metadata'),
  };
}

function property(field: FieldShape, description: string | undefined, dialect: Dialect): Json {
  return {
    ...(description ? { description } : {}),
    ...shapeOf(field, description !== undefined, dialect),
    ...(field.default === undefined || dialect === 2 ? {} : { default: field.default }),
    ...(field.listMapKeys ? { 'x-kubernetes-list-map-keys': field.listMapKeys } : {}),
    ...(field.listType ? { 'x-kubernetes-list-type': field.listType } : {}),
    ...(field.mapType ? { 'x-kubernetes-map-type': field.mapType } : {}),
    ...(field.mergeKey ? { 'x-kubernetes-patch-merge-key': field.mergeKey } : {}),
    ...(field.patchStrategy ? { 'x-kubernetes-patch-strategy': field.patchStrategy } : {}),
  };
}

function shapeOf(field: FieldShape, described: boolean, dialect: Dialect): Json {
  if (field.shape === 'list') return { type: 'array', items: value(field, false, dialect) };
  if (field.shape === 'map') return { type: 'object', additionalProperties: value(field, false, dialect) };
  if (field.shape === 'mapOfLists')
    return { type: 'object', additionalProperties: { type: 'array', items: value(field, false, dialect) } };
  return value(field, described, dialect);
}

/** OpenAPI 3.0 ignores the siblings of a `$ref`, so a reference with a description is wrapped in `allOf`. */
function value(field: FieldShape, described: boolean, dialect: Dialect): Json {
  const name = namedTypeOf(field);
  if (name) return described && dialect === 3 ? { allOf: [refTo(name, dialect)] } : refTo(name, dialect);
  return { ...plainScalars[field.type ?? 'any'], ...(field.enum ? { enum: field.enum } : {}) };
}
