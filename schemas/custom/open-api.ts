/**
 * Converts a CRD schema for the OpenAPI documents, adding what Kubernetes derives from its extensions. The fields that
 * all objects have are added when the documents are built.
 */
import type { DefinitionVersion, JsonSchema } from './definition.js';

const INT_OR_STRING: readonly JsonSchema[] = [{ type: 'integer' }, { type: 'string' }];

export function documentedSchema(
  schema: JsonSchema,
  selectable: DefinitionVersion['selectableFields'] = [],
): Readonly<Record<string, unknown>> {
  const fields = selectable.map(({ jsonPath }) => ({ fieldPath: jsonPath.replace(/^\./, '') }));
  return { ...documented(schema), ...(fields.length > 0 ? { 'x-kubernetes-selectable-fields': fields } : {}) };
}

function documented(schema: JsonSchema): JsonSchema {
  const { properties, additionalProperties: additional, items } = schema;
  const fields = Object.entries(properties ?? {}).map(([name, field]) => [name, documented(field)]);
  return {
    ...withBothTypes(schema),
    ...(properties ? { properties: Object.fromEntries(fields) as typeof properties } : {}),
    ...(typeof additional === 'object' ? { additionalProperties: documented(additional) } : {}),
    ...(items ? { items: documented(items) } : {}),
  };
}

/** Spells out both types for clients that do not know x-kubernetes-int-or-string. */
function withBothTypes(schema: JsonSchema): JsonSchema {
  if (!schema['x-kubernetes-int-or-string']) return schema;
  const { anyOf, allOf = [] } = schema;
  if (!anyOf) return { ...schema, anyOf: INT_OR_STRING };
  const isDeclared = [anyOf, allOf[0]?.anyOf].some((types) => types?.length === 2 && types.every(({ type }) => type));
  return isDeclared ? schema : { ...schema, allOf: [{ anyOf: INT_OR_STRING }, ...allOf] };
}
