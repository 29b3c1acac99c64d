/** Validates the schema of a CRD version. */
import { checkRules } from '../cel/rules/check-rules.js';
import type { FieldError } from '../errors.js';
import type { Path } from '../kinds/pod/pod-path.js';
import { forbidden, invalid } from '../meta/field-errors.js';
import { checkDefaults } from './default-rules.js';
import { checkKeywords } from './keyword-rules.js';
import { isTooDeep, type RawSchema, SCHEMA_DEPTH_MAX, unsupportedKeyword } from './raw-schema.js';
import { HAS_RULES } from './schema-marks.js';
import { SchemaNode } from './schema-node.js';
import { structuralErrors } from './structural-rules.js';

/**
 * The keywords allowed at the root when the status subresource is enabled, with Go's names and order. Others are
 * forbidden because status is validated separately, against its own schema only.
 */
const ROOT_FIELDS =
  'Description Type Format Title Maximum ExclusiveMaximum Minimum ExclusiveMinimum MaxLength MinLength Pattern MaxItems MinItems UniqueItems MultipleOf Required Items Properties ExternalDocs Example XPreserveUnknownFields XValidations';
const NOT_AT_ROOT = [
  'id',
  '$schema',
  '$ref',
  'definitions',
  'patternProperties',
  'dependencies',
  'additionalItems',
  'nullable',
  'default',
  'enum',
  'maxProperties',
  'minProperties',
  'allOf',
  'oneOf',
  'anyOf',
  'not',
  'additionalProperties',
  'x-kubernetes-embedded-resource',
  'x-kubernetes-int-or-string',
  'x-kubernetes-list-map-keys',
  'x-kubernetes-list-type',
  'x-kubernetes-map-type',
] as const;

/** `path` is the field path of openAPIV3Schema. */
export function schemaErrors(schema: RawSchema, hasStatus: boolean, path: Path): FieldError[] {
  if (isTooDeep(schema)) return [invalid(path, '', `must not have more than ${SCHEMA_DEPTH_MAX} levels`)];
  const errors = hasStatus ? rootErrors(schema, path) : [];
  if (schema.nullable) errors.push(forbidden(path.child('nullable'), 'nullable cannot be true at the root'));
  const unsupported = unsupportedKeyword(schema);
  const structural = unsupported === undefined ? structuralErrors(schema, path) : [];
  const isStructural = unsupported === undefined && structural.length === 0;
  const node = isStructural ? new SchemaNode({ ...schema, 'x-kubernetes-embedded-resource': true }) : undefined;
  if (node) checkDefaults(structural, schema, node, path);
  errors.push(...structural);
  checkKeywords(errors, schema, path, true);
  if (errors.length > 0) return errors;
  if (unsupported !== undefined) return [invalid(path, '', `OpenAPIV3Schema ${unsupported} is not supported`)];
  return node && node.has & HAS_RULES ? checkRules(schema, String(path)) : [];
}

function rootErrors(schema: RawSchema, path: Path): FieldError[] {
  const { type = '' } = schema;
  if (type !== '' && type !== 'object') {
    const reason =
      'only "object" is allowed as the type at the root of the schema if the status subresource is enabled';
    return [invalid(path.child('type'), type, reason)];
  }
  const isSet = (keyword: (typeof NOT_AT_ROOT)[number]) =>
    keyword.startsWith('x-') || keyword === 'nullable' ? Boolean(schema[keyword]) : schema[keyword] !== undefined;
  if (!NOT_AT_ROOT.some(isSet)) return [];
  const reason = `only [${ROOT_FIELDS}] fields are allowed at the root of the schema if the status subresource is enabled`;
  return [invalid(path, schema, reason)];
}
