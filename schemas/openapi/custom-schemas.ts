/**
 * The OpenAPI schemas of custom resources. Adds apiVersion, kind and metadata, and drops what Swagger 2.0 cannot
 * express.
 */
import type { KindDefinition } from '../kinds/kind.js';
import { type Dialect, type Json, refTo, type SharedDescriptions } from './paths/document-schemas.js';
import { loadArtifact } from './load.js';

const meta = 'io.k8s.apimachinery.pkg.apis.meta.v1';
const conventions = 'https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md';

let shared: SharedDescriptions | undefined;

/** The same descriptions that built-in kinds use. */
function descriptions(): SharedDescriptions {
  shared ??= JSON.parse(loadArtifact('shared-descriptions.json').toString()) as SharedDescriptions;
  return shared;
}

function typeMeta(): Json {
  const { apiVersion, kind } = descriptions();
  return { apiVersion: { type: 'string', description: apiVersion }, kind: { type: 'string', description: kind } };
}

/** OpenAPI 3.0 ignores the siblings of a `$ref`. */
function metadataRef(name: string, description: string, dialect: Dialect): Json {
  const ref = refTo(`${meta}.${name}`, dialect);
  return { description, ...(dialect === 3 ? { allOf: [ref] } : ref) };
}

const objectMetaRef = (dialect: Dialect) => metadataRef('ObjectMeta', descriptions().metadata, dialect);

/** Returns the schemas of the kind and of its list, keyed by definition name. */
export function customSchemas(kind: KindDefinition, dialect: Dialect): Json {
  const { schema, listKind, plural } = kind;
  const list = schema.slice(0, schema.lastIndexOf('.') + 1) + listKind;
  const items = {
    type: 'array',
    description: `List of ${plural}. More info: ${conventions}`,
    items: refTo(schema, dialect),
  };
  return {
    [schema]: { ...objectSchema(kind, dialect), ...gvkOf(kind, kind.kind) },
    [list]: {
      description: `${listKind} is a list of ${kind.kind}`,
      type: 'object',
      required: ['items'],
      properties: { ...typeMeta(), items, metadata: metadataRef('ListMeta', descriptions().listMetadata, dialect) },
      ...gvkOf(kind, listKind),
    },
  };
}

const gvkOf = ({ group, version }: KindDefinition, kind: string): Json => ({
  'x-kubernetes-group-version-kind': [{ group, version, kind }],
});

/** Old clients reject every field that is not in `properties`, so an open object must not declare any. */
function objectSchema({ custom }: KindDefinition, dialect: Dialect): Json {
  const { openApi } = custom!;
  const isOpen = openApi['x-kubernetes-preserve-unknown-fields'] === true || !openApi['properties'];
  if (dialect === 2 && isOpen) return { type: 'object' };
  const schema = toPublishedSchema(openApi, dialect);
  const properties = { ...(schema['properties'] as Json | undefined), ...typeMeta(), metadata: objectMetaRef(dialect) };
  return { ...schema, properties };
}

/** Recursion is bounded, because CRD validation limits the depth of schemas. */
function toPublishedSchema(schema: Json, dialect: Dialect): Json {
  const shown = dialect === 2 ? toSwaggerSchema(schema) : { ...schema };
  const { properties, items, additionalProperties: additional } = shown;
  if (properties)
    shown['properties'] = Object.fromEntries(
      Object.entries(properties as Record<string, Json>).map(([name, inner]) => [
        name,
        toPublishedSchema(inner, dialect),
      ]),
    );
  if (items) shown['items'] = toPublishedSchema(items as Json, dialect);
  if (typeof additional === 'object') shown['additionalProperties'] = toPublishedSchema(additional as Json, dialect);
  const isOpen = dialect === 2 && shown['x-kubernetes-preserve-unknown-fields'] === true;
  if (shown['x-kubernetes-embedded-resource'] !== true || isOpen) return shown;
  const required = [...new Set([...((shown['required'] as string[] | undefined) ?? []), 'kind', 'apiVersion'])];
  return {
    ...shown,
    required,
    properties: { ...(shown['properties'] as Json), ...typeMeta(), metadata: objectMetaRef(dialect) },
  };
}

/** In Swagger 2.0, a nullable value or one with unknown fields must be untyped, or kubectl would reject it. */
function toSwaggerSchema({ allOf: _a, oneOf: _b, anyOf: _c, not: _d, nullable, ...schema }: Json): Json {
  const isOpen = schema['x-kubernetes-preserve-unknown-fields'] === true;
  if (nullable || isOpen) {
    delete schema['items'];
    delete schema['properties'];
  }
  const { type, items, properties, required } = schema as { type?: string; items?: Json } & Record<string, any>;
  if (nullable || (type === 'array' && !items) || (isOpen && type === 'object')) delete schema['type'];
  if (!required) return schema;
  const left = (required as string[]).filter((name) => !properties?.[name]?.nullable);
  if (left.length > 0) return { ...schema, required: left };
  delete schema['required'];
  return schema;
}
