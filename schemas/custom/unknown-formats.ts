/** Finds the formats in a CRD that are never validated, which are usually typos. */
import type { CustomResourceDefinition, JsonSchema } from './definition.js';
import { isKnownFormat } from '../formats/formats.js';
import { innerSchemas } from './raw-schema.js';

/** Searches all versions. A schema that several versions share is reported once. */
export function unknownFormats({ spec }: CustomResourceDefinition): readonly string[] {
  const texts = new Map<string, JsonSchema>();
  for (const { schema } of spec.versions) {
    if (schema?.openAPIV3Schema) texts.set(JSON.stringify(schema.openAPIV3Schema), schema.openAPIV3Schema);
  }
  return [...texts.values()].flatMap(formatsIn);
}

function formatsIn(schema: JsonSchema): readonly string[] {
  const { type = '', format } = schema;
  const own = format && !isKnownFormat(type, format) ? [format] : [];
  return [...own, ...innerSchemas(schema).flatMap(formatsIn)];
}
