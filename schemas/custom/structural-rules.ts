/**
 * Checks that a schema is structural: every field has one type, declared outside of anyOf, oneOf, allOf and not, which
 * may only constrain values.
 */
import type { FieldError } from '../errors.js';
import type { Errors } from '../kinds/pod/pod-field-rules.js';
import type { Path } from '../kinds/pod/pod-path.js';
import { deepEqual } from '../meta/deep-equal.js';
import { forbidden, invalid, required } from '../meta/field-errors.js';
import type { JsonSchema } from './definition.js';
import { checkValueRules } from './nested-rules.js';
import { checkCompleteness } from './structural-completeness.js';

type Level = 'root' | 'item' | 'field';

const MISSING_TYPE: Readonly<Record<Level, string>> = {
  root: 'must not be empty at the root',
  item: 'must not be empty for specified array items',
  field: 'must not be empty for specified object fields',
};

/** The errors are sorted by their text. The schema must have no unsupported keywords. */
export function structuralErrors(schema: JsonSchema, path: Path): FieldError[] {
  const errors: FieldError[] = [];
  checkStructure(errors, schema, 'root', path);
  checkCompleteness(errors, schema, schema, path, path);
  const texts = new Map(errors.map((error) => [error, `${error.field}: ${error.message}`]));
  return errors.sort((a, b) => (texts.get(a)! < texts.get(b)! ? -1 : 1));
}

function checkStructure(errors: Errors, schema: JsonSchema, level: Level, path: Path): void {
  const { type, items, properties = {}, additionalProperties: additional } = schema;
  if (type === 'array' && !items) errors.push(required(path.child('items'), 'must be specified'));
  if (items) checkStructure(errors, items, 'item', path.child('items'));
  for (const [name, property] of Object.entries(properties)) {
    checkStructure(errors, property, 'field', path.child('properties').key(name));
  }
  if (additional !== undefined && level === 'root') {
    errors.push(forbidden(path.child('additionalProperties'), 'must not be used at the root'));
  }
  if (typeof additional === 'object') checkStructure(errors, additional, 'field', path.child('additionalProperties'));
  checkExtensions(errors, schema, path);
  checkValueRules(errors, schema, path);
  checkType(errors, schema, level, path);
  if (schema['x-kubernetes-embedded-resource']) checkResource(errors, schema, path);
  if (level === 'root' || schema['x-kubernetes-embedded-resource']) checkTypeMeta(errors, properties, path);
  if (level === 'root' && properties['metadata']) checkRootMetadata(errors, properties['metadata'], path);
}

function checkExtensions(errors: Errors, schema: JsonSchema, path: Path): void {
  if (!schema['x-kubernetes-int-or-string']) return;
  for (const name of ['x-kubernetes-preserve-unknown-fields', 'x-kubernetes-embedded-resource'] as const) {
    if (schema[name])
      errors.push(invalid(path.child(name), true, 'must be false if x-kubernetes-int-or-string is true'));
  }
}

function checkType(errors: Errors, schema: JsonSchema, level: Level, path: Path): void {
  const { type = '' } = schema;
  const at = path.child('type');
  if (schema['x-kubernetes-embedded-resource'] && type !== 'object') {
    const reason = 'must be object if x-kubernetes-embedded-resource is true';
    errors.push(type === '' ? required(at, reason) : invalid(at, type, reason));
  } else if (type === '' && !schema['x-kubernetes-int-or-string'] && !schema['x-kubernetes-preserve-unknown-fields']) {
    errors.push(required(at, MISSING_TYPE[level]));
  }
  if (level === 'root' && type !== '' && type !== 'object')
    errors.push(invalid(at, type, 'must be object at the root'));
}

function checkResource(errors: Errors, schema: JsonSchema, path: Path): void {
  if (schema.additionalProperties !== undefined) {
    const reason = 'must not be used if x-kubernetes-embedded-resource is set';
    errors.push(forbidden(path.child('additionalProperties'), reason));
  }
  if (schema['x-kubernetes-preserve-unknown-fields'] || Object.keys(schema.properties ?? {}).length > 0) return;
  const reason =
    'must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields';
  errors.push(required(path.child('properties'), reason));
}

function checkTypeMeta(errors: Errors, properties: Readonly<Record<string, JsonSchema>>, path: Path): void {
  const wanted = { kind: 'string', apiVersion: 'string', metadata: 'object' };
  for (const [name, type] of Object.entries(wanted)) {
    if (!Object.hasOwn(properties, name) || properties[name]!.type === type) continue;
    errors.push(
      invalid(path.child('properties').key(name).child('type'), properties[name]!.type ?? '', `must be ${type}`),
    );
  }
}

/** Only `name` and `generateName` may be restricted. */
function checkRootMetadata(errors: Errors, metadata: JsonSchema, path: Path): void {
  const { type: _type, default: _default, properties = {}, ...rest } = metadata;
  const isNameOnly = Object.keys(properties).every((name) => name === 'name' || name === 'generateName');
  if (isNameOnly && deepEqual(rest, {})) return;
  const reason = 'must not specify anything other than name and generateName, but metadata is implicitly specified';
  errors.push(forbidden(path.child('properties').key('metadata'), reason));
}
