/** Adds the defaults from Kubernetes' OpenAPI v3 documents. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExtractedField, ExtractedTypes } from '../extract.js';

type Schemas = Record<string, { properties?: Record<string, { default?: unknown }> }>;

/**
 * Changes `types` in place. The documents also give Go's zero values as defaults, so only those of the fields in
 * `withDefault` are taken.
 */
export function addDefaults(types: ExtractedTypes, directory: string, withDefault: ReadonlySet<ExtractedField>): void {
  const schemas: Schemas = {};
  for (const file of readdirSync(directory))
    Object.assign(schemas, JSON.parse(readFileSync(join(directory, file), 'utf8')).components.schemas);
  for (const [type, { fields }] of Object.entries(types))
    for (const [name, field] of Object.entries(fields))
      if (withDefault.has(field)) field.default = schemas[type]?.properties?.[name]?.default;
}
