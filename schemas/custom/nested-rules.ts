/** Schemas inside anyOf, oneOf, allOf and not may constrain values, but must not define structure. */
import { findPatternError } from '../cel/regex/pattern.js';
import type { Errors } from '../kinds/pod/pod-field-rules.js';
import type { Path } from '../kinds/pod/pod-path.js';
import { deepEqual } from '../meta/deep-equal.js';
import { forbidden, invalid } from '../meta/field-errors.js';
import type { JsonSchema } from './definition.js';

/** The only use of `type` that is allowed in them. */
const INT_OR_STRING: readonly JsonSchema[] = [{ type: 'integer' }, { type: 'string' }];

const isIntOrString = (anyOf: readonly JsonSchema[] | undefined): boolean => deepEqual(anyOf, INT_OR_STRING);

/** Checks a schema's value validations. `skipsAnyOf` is true if its anyOf is the allowed int-or-string form. */
export function checkValueRules(
  errors: Errors,
  schema: JsonSchema,
  path: Path,
  skipsAnyOf = isIntOrString(schema.anyOf),
  skipsFirst = isIntOrString(schema.allOf?.[0]?.anyOf),
): void {
  const { anyOf = [], allOf = [], oneOf = [], not, pattern } = schema;
  if (!skipsAnyOf) anyOf.forEach((inner, at) => checkNested(errors, inner, path.child('anyOf').index(at)));
  allOf.forEach((inner, at) => checkNested(errors, inner, path.child('allOf').index(at), skipsFirst && at === 0));
  oneOf.forEach((inner, at) => checkNested(errors, inner, path.child('oneOf').index(at)));
  if (not) checkNested(errors, not, path.child('not'));
  const reason = pattern ? findPatternError(pattern) : undefined;
  if (reason) {
    errors.push(invalid(path.child('pattern'), pattern, `must be a valid regular expression, but isn't: ${reason}`));
  }
}

const MUST_BE = new Map<keyof JsonSchema, string>([
  ['type', 'empty'],
  ['default', 'undefined'],
  ['title', 'empty'],
  ['description', 'empty'],
  ['nullable', 'false'],
  ['x-kubernetes-preserve-unknown-fields', 'false'],
  ['x-kubernetes-embedded-resource', 'false'],
  ['x-kubernetes-int-or-string', 'false'],
  ['x-kubernetes-list-map-keys', 'empty'],
  ['x-kubernetes-list-type', 'undefined'],
  ['x-kubernetes-map-type', 'undefined'],
  ['x-kubernetes-validations', 'empty'],
]);

function checkNested(errors: Errors, schema: JsonSchema, path: Path, skipsAnyOf = false): void {
  const { items, properties = {}, additionalProperties: additional } = schema;
  checkValueRules(errors, schema, path, skipsAnyOf, false);
  if (items) checkNested(errors, items, path.child('items'));
  for (const [name, property] of Object.entries(properties)) {
    checkNested(errors, property, path.child('properties').key(name));
  }
  for (const [keyword, wanted] of MUST_BE) {
    if (isSet(schema, keyword)) errors.push(forbidden(path.child(keyword), `must be ${wanted} to be structural`));
  }
  if (additional) errors.push(forbidden(path.child('additionalProperties'), 'must be undefined to be structural'));
  if (Object.hasOwn(properties, 'metadata')) {
    errors.push(forbidden(path.child('properties').key('metadata'), 'must not be specified in a nested context'));
  }
}

/** A Go zero value counts as unset, except in fields that are pointers in Go. */
function isSet(schema: JsonSchema, keyword: keyof JsonSchema): boolean {
  const value = schema[keyword];
  if (Array.isArray(value)) return value.length > 0;
  return MUST_BE.get(keyword) === 'undefined' ? value !== undefined : Boolean(value);
}
