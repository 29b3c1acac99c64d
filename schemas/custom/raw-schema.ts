/** A schema as a client may send it, including keywords that CRDs forbid. */
import type { JsonSchema } from './definition.js';

/** Nested schemas are raw too, although their types only state that where it matters. */
export interface RawSchema extends JsonSchema {
  readonly id?: string;
  readonly $schema?: string;
  readonly $ref?: string;
  readonly patternProperties?: object;
  readonly dependencies?: object;
  readonly additionalItems?: unknown;
  readonly definitions?: object;
}

/** The maximum nesting of schemas: ample for real CRDs, and safe for recursive traversals. */
export const SCHEMA_DEPTH_MAX = 300;

/** Returns all direct subschemas. */
export function innerSchemas(schema: RawSchema): readonly RawSchema[] {
  const { items, additionalProperties: additional, not, properties = {}, allOf = [], anyOf = [], oneOf = [] } = schema;
  const singles = [items, additional, not].filter((inner) => typeof inner === 'object' && !Array.isArray(inner));
  return [...(singles as RawSchema[]), ...Object.values(properties), ...allOf, ...anyOf, ...oneOf];
}

/** Breadth-first, so that it is safe for a schema of any depth. */
export function isTooDeep(schema: RawSchema): boolean {
  let level: readonly RawSchema[] = [schema];
  for (let depth = 0; level.length > 0; depth++) {
    if (depth > SCHEMA_DEPTH_MAX) return true;
    level = level.flatMap(innerSchemas);
  }
  return false;
}

/** Returns the first keyword that prevents Kubernetes from converting the schema to a structural one. */
export function unsupportedKeyword(schema: RawSchema): string | undefined {
  if (schema.id) return "'id'";
  if (schema.$schema) return "'schema'";
  if (schema.$ref) return "'$ref'";
  for (const keyword of ['patternProperties', 'dependencies', 'additionalItems', 'definitions'] as const) {
    const value = schema[keyword];
    if (value !== undefined && (typeof value !== 'object' || Object.keys(value ?? {}).length > 0))
      return `'${keyword}'`;
  }
  if (Array.isArray(schema.items)) return "'items'";
  if (schema['x-kubernetes-preserve-unknown-fields'] === false) return "'x-kubernetes-preserve-unknown-fields'";
  for (const inner of innerSchemas(schema)) {
    const found = unsupportedKeyword(inner);
    if (found) return found;
  }
  return undefined;
}
