/** Resolves paths such as `.spec.size`, by which a CRD refers to fields of its own schema. */
import type { JsonSchema } from './definition.js';

export interface FieldReference {
  /** The path as it is shown in errors. */
  readonly path: string;
  readonly schema: JsonSchema;
}

/** Returns the field, or Kubernetes' error message if the path is invalid. */
export function resolveFieldReference(text: string, root: JsonSchema): FieldReference | string {
  let field: FieldReference = { path: '', schema: root };
  const tokens = text.match(/[.[\]]|[^.[\]]+/g) ?? [];
  for (let at = 0; at < tokens.length; at += 2) {
    const [token, name] = [tokens[at]!, tokens[at + 1]];
    if (token === '[') return 'array notation is not allowed';
    if (token !== '.') return `expected [ or . but got: ${token}`;
    if (name === undefined) return 'unexpected end of JSON path';
    const next = fieldIn(field, name);
    if (!next) return 'does not refer to a valid field';
    field = next;
  }
  return field;
}

function fieldIn({ path, schema }: FieldReference, name: string): FieldReference | undefined {
  const { properties, additionalProperties: additional } = schema;
  if (properties) {
    const known = Object.hasOwn(properties, name) ? properties[name] : undefined;
    return known && { path: path ? `${path}.${name}` : name, schema: known };
  }
  if (additional === undefined) return undefined;
  return { path: `${path}[${name}]`, schema: typeof additional === 'object' ? additional : {} };
}
