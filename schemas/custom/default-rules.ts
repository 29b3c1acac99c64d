/** Validates a schema's defaults: each must satisfy its own schema and contain nothing that would be pruned. */
import { compileRules } from '../cel/rules/compile-rules.js';
import type { FieldError } from '../errors.js';
import type { Errors } from '../kinds/pod/pod-field-rules.js';
import type { Path } from '../kinds/pod/pod-path.js';
import { invalid } from '../meta/field-errors.js';
import { validateValue } from './check-value.js';
import type { JsonSchema } from './definition.js';
import { META_FIELDS, prune } from './prune.js';
import { MalformedMetadataError, checkEmbeddedResources, normalizeEmbeddedMetadata } from './resource-metadata.js';
import { HAS_RULES } from './schema-marks.js';
import type { SchemaNode } from './schema-node.js';

/** The resource that encloses a metadata schema. A metadata default can only be validated as part of it. */
interface Resource {
  readonly node: SchemaNode;
  /** Builds a resource that has `value` at the schema's path. */
  wrap(value: unknown): unknown;
}

/** `node` is the compiled `schema`, which must be structural. */
export function checkDefaults(errors: Errors, schema: JsonSchema, node: SchemaNode, path: Path): void {
  checkDefault(errors, schema, node, path, undefined);
}

function checkDefault(
  errors: Errors,
  schema: JsonSchema,
  node: SchemaNode,
  path: Path,
  metadataOf: Resource | undefined,
): void {
  const { default: value, items, properties = {} } = schema;
  if (value !== undefined) {
    const at = path.child('default');
    if (metadataOf) checkMetadataDefault(errors, value, node, at, metadataOf);
    else checkOwnDefault(errors, value, schema, node, at);
  }
  const around = node.isResource ? undefined : metadataOf;
  if (items && node.items) {
    const inner = around && { ...around, holding: (item: unknown) => around.wrap([item]) };
    checkDefault(errors, items, node.items, path.child('items'), inner);
  }
  for (const [name, property] of Object.entries(properties)) {
    const own = around ?? (node.isResource && META_FIELDS.has(name) ? resourceOf(node) : undefined);
    const inner = own && { ...own, holding: (field: unknown) => own.wrap({ [name]: field }) };
    checkDefault(errors, property, node.properties!.get(name)!, path.child('properties').key(name), inner);
  }
}

function resourceOf(node: SchemaNode): Resource {
  return { node, wrap: (fields) => ({ apiVersion: 'validation/v1', kind: 'Validation', ...(fields as object) }) };
}

function checkOwnDefault(errors: Errors, value: unknown, schema: JsonSchema, node: SchemaNode, path: Path): void {
  if (prune(value, node).unknown.length > 0) errors.push(invalid(path, value, 'must not have unknown fields'));
  const found: Errors = [];
  const malformedReason = resourceProblem(found, value, node, String(path));
  if (malformedReason !== undefined) errors.push(invalid(path, value, malformedReason));
  else if (found.length === 0) found.push(...validateValue(value, node, String(path)));
  const isValid = malformedReason === undefined && found.length === 0;
  errors.push(...(isValid && node.has & HAS_RULES ? ruleErrors(value, schema, path) : found));
}

/** A default must pass the CEL rules both on create and on an update that leaves it unchanged. */
function ruleErrors(value: unknown, schema: JsonSchema, path: Path): readonly FieldError[] {
  const rules = compileRules(schema);
  const again = rules?.validate(value, value);
  const errors =
    again?.errors.length || again?.warnings.length
      ? [...again.errors, ...again.warnings]
      : (rules?.validate(value).errors ?? []);
  return errors.map((error) => ({ ...error, field: error.field === '<nil>' ? `${path}` : `${path}.${error.field}` }));
}

function checkMetadataDefault(errors: Errors, value: unknown, node: SchemaNode, path: Path, around: Resource): void {
  const found: Errors = [];
  const problem = resourceProblem(found, around.wrap(value), around.node, '');
  const texts = problem === undefined ? found.map(({ field, message }) => `${field}: ${message}`) : [problem];
  if (texts.length === 0) errors.push(...validateValue(value, node, String(path)));
  else {
    const text = texts.length === 1 ? texts[0] : `[${texts.join(', ')}]`;
    errors.push(invalid(path, value, `must result in valid metadata: ${text}`));
  }
}

/**
 * Adds the metadata errors of embedded resources to `errors`. Returns Go's message if the metadata cannot be decoded.
 */
function resourceProblem(errors: Errors, value: unknown, node: SchemaNode, path: string): string | undefined {
  try {
    normalizeEmbeddedMetadata(value, node, path, []);
    checkEmbeddedResources(errors, value, node, path);
    return undefined;
  } catch (error) {
    if (error instanceof MalformedMetadataError) return error.message;
    throw error;
  }
}
