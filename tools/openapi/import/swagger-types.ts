/** Reads names, types and merge keys from Kubernetes' OpenAPI v2 document. */
import { readFileSync } from 'node:fs';
import type { FieldShape, ScalarType, TypeShape } from '../../../schemas/openapi/table.js';
import type { ExtractedType } from '../extract.js';

interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly format?: string;
  readonly items?: Schema;
  readonly additionalProperties?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly 'x-kubernetes-group-version-kind'?: readonly NonNullable<TypeShape['gvk']>[];
  readonly 'x-kubernetes-unions'?: TypeShape['unions'];
  readonly 'x-kubernetes-patch-strategy'?: string;
  readonly 'x-kubernetes-patch-merge-key'?: string;
  readonly 'x-kubernetes-list-type'?: FieldShape['listType'];
  readonly 'x-kubernetes-list-map-keys'?: readonly string[];
  readonly 'x-kubernetes-map-type'?: FieldShape['mapType'];
}

type Definitions = Readonly<Record<string, Schema>>;

const namedScalars: Readonly<Record<string, ScalarType>> = {
  'io.k8s.apimachinery.pkg.api.resource.Quantity': 'quantity',
  'io.k8s.apimachinery.pkg.util.intstr.IntOrString': 'intOrString',
  'io.k8s.apimachinery.pkg.apis.meta.v1.Time': 'time',
  'io.k8s.apimachinery.pkg.apis.meta.v1.MicroTime': 'microTime',
};

/** Returns the types of stable API versions, and the others that they refer to, sorted by name. */
export function readSwaggerTypes(file: string): Record<string, ExtractedType> {
  const { definitions } = JSON.parse(readFileSync(file, 'utf8')) as { definitions: Definitions };
  const types = new Map<string, ExtractedType>();
  const open = Object.keys(definitions).filter((name) => !/\.v\d+(alpha|beta)\d+\./.test(name));
  for (let name = open.pop(); name !== undefined; name = open.pop()) {
    if (types.has(name) || !isStruct(name, definitions)) continue;
    const type = typeOf(name, definitions);
    types.set(name, type);
    open.push(...Object.values(type.fields).flatMap(({ ref }) => ref ?? []));
  }
  return Object.fromEntries([...types].sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** A definition without properties is an empty struct in k8s.io/api, and arbitrary JSON or a scalar elsewhere. */
const isStruct = (name: string, definitions: Definitions): boolean =>
  definitions[name]!.properties !== undefined || name.startsWith('io.k8s.api.');

function typeOf(name: string, definitions: Definitions): ExtractedType {
  const schema = definitions[name]!;
  // The kinds of apimachinery, such as Status, belong to every group.
  const gvk = name.startsWith('io.k8s.apimachinery.') ? undefined : schema['x-kubernetes-group-version-kind']?.[0];
  const names = new Set([...(gvk ? ['apiVersion', 'kind'] : []), ...Object.keys(schema.properties ?? {})]);
  const fields = [...names].map((field) => [
    field,
    fieldOf(schema.properties![field]!, schema.required?.includes(field) ?? false, definitions),
  ]);
  return {
    gvk: gvk && { group: gvk.group, version: gvk.version, kind: gvk.kind },
    mapType: schema['x-kubernetes-map-type'] === 'atomic' ? 'atomic' : undefined,
    unions: schema['x-kubernetes-unions'],
    fields: Object.fromEntries(fields),
  };
}

function fieldOf(schema: Schema, isRequired: boolean, definitions: Definitions): FieldShape {
  const { items, additionalProperties: values } = schema;
  return {
    shape: items ? 'list' : values && (values.items ? 'mapOfLists' : 'map'),
    ...itemOf(items ?? values?.items ?? values ?? schema, definitions),
    required: isRequired || undefined,
    patchStrategy: schema['x-kubernetes-patch-strategy'],
    mergeKey: schema['x-kubernetes-patch-merge-key'],
    listType: schema['x-kubernetes-list-type'],
    listMapKeys: schema['x-kubernetes-list-map-keys'],
    mapType: schema['x-kubernetes-map-type'],
  };
}

function itemOf({ $ref, type, format }: Schema, definitions: Definitions): FieldShape {
  if (!$ref) {
    const scalar = format ?? type ?? '';
    if (!/^(string|boolean|int32|int64|double|byte)$/.test(scalar)) throw new Error(`unknown scalar type ${scalar}`);
    return { type: scalar as ScalarType };
  }
  const name = $ref.slice('#/definitions/'.length);
  if (namedScalars[name]) return { type: namedScalars[name] };
  if (isStruct(name, definitions)) return { ref: name };
  return { type: /\.JSONSchemaPropsOr\w+$/.test(name) ? 'jsonSchema' : 'any', definition: name };
}
