/** Validates which keywords a CRD schema uses, and where. */
import type { Errors } from '../kinds/pod/pod-field-rules.js';
import type { Path } from '../kinds/pod/pod-path.js';
import { forbidden, invalid, notSupported } from '../meta/field-errors.js';
import type { JsonSchema } from './definition.js';
import { checkListAndMapTypes } from './list-type-rules.js';
import type { RawSchema } from './raw-schema.js';

const TYPES: readonly string[] = ['array', 'boolean', 'integer', 'number', 'object', 'string'];
const META: readonly string[] = ['metadata', 'kind', 'apiVersion'];
const UNSUPPORTED = ['id', 'additionalItems', 'patternProperties', 'definitions', 'dependencies', '$ref'] as const;

interface SchemaContext {
  readonly path: Path;
  /** Whether the schema describes resource metadata or something inside it. */
  readonly isMeta: boolean;
  /** Why a default is forbidden here, if it is. */
  readonly defaultForbiddenReason?: string;
}

/** `root` is true for the schema of the whole object. */
export function checkKeywords(errors: Errors, schema: RawSchema, path: Path, root = false): void {
  checkSchema(errors, schema, { path, isMeta: false }, root);
}

function checkSchema(errors: Errors, schema: RawSchema, context: SchemaContext, isRoot = false): void {
  const { path } = context;
  checkStandard(errors, schema, context);
  if (schema.uniqueItems) {
    const reason = 'uniqueItems cannot be set to true since the runtime complexity becomes quadratic';
    errors.push(forbidden(path.child('uniqueItems'), reason));
  }
  checkAdditional(errors, schema, context);
  checkProperties(errors, schema, context, isRoot);
  const inner = (subschema: JsonSchema, at: Path) => checkSchema(errors, subschema, { ...context, path: at });
  const { not, allOf = [], oneOf = [], anyOf = [], items } = schema;
  if (not) inner(not, path.child('not'));
  for (const [keyword, all] of Object.entries({ allOf, oneOf, anyOf })) {
    all.forEach((subschema, at) => inner(subschema, path.child(keyword).index(at)));
  }
  if (items && !Array.isArray(items)) inner(items, path.child('items'));
  if (schema['x-kubernetes-preserve-unknown-fields'] === false) {
    errors.push(invalid(path.child('x-kubernetes-preserve-unknown-fields'), false, 'must be true or undefined'));
  }
  checkListAndMapTypes(errors, schema, path);
}

function checkStandard(
  errors: Errors,
  schema: RawSchema,
  { path, isMeta, defaultForbiddenReason }: SchemaContext,
): void {
  const { type = '' } = schema;
  if (type !== '' && !TYPES.includes(type)) errors.push(notSupported(path.child('type'), type, TYPES));
  if (schema.default !== undefined && defaultForbiddenReason) {
    errors.push(forbidden(path.child('default'), `must not be set ${defaultForbiddenReason}`));
  }
  for (const keyword of UNSUPPORTED) {
    if (isPresent(schema[keyword])) errors.push(forbidden(path.child(keyword), `${keyword} is not supported`));
  }
  if (type === 'null') {
    errors.push(forbidden(path.child('type'), 'type cannot be set to null, use nullable as an alternative'));
  }
  if (Array.isArray(schema.items) && schema.items.length > 0) {
    errors.push(forbidden(path.child('items'), 'items must be a schema object and not an array'));
  }
  if (isMeta && schema['x-kubernetes-embedded-resource']) {
    const reason = 'must not be used inside of resource meta';
    errors.push(forbidden(path.child('x-kubernetes-embedded-resource'), reason));
  }
}

const isPresent = (value: unknown): boolean =>
  typeof value === 'object' && value !== null ? Object.keys(value).length > 0 : value !== undefined && value !== '';

function checkAdditional(errors: Errors, schema: RawSchema, context: SchemaContext): void {
  const { additionalProperties: additional, properties = {} } = schema;
  const path = context.path.child('additionalProperties');
  if (additional !== undefined && additional !== true && Object.keys(properties).length > 0) {
    errors.push(forbidden(path, 'additionalProperties and properties are mutual exclusive'));
  }
  if (typeof additional !== 'object') return;
  const defaultForbiddenReason = 'inside additionalProperties applying to object metadata';
  checkSchema(errors, additional, { ...context, path, ...(context.isMeta ? { defaultForbiddenReason } : {}) });
}

function checkProperties(errors: Errors, schema: RawSchema, context: SchemaContext, isRoot: boolean): void {
  for (const [name, property] of Object.entries(schema.properties ?? {})) {
    const path = context.path.child('properties').key(name);
    const isMeta = (isRoot || schema['x-kubernetes-embedded-resource'] === true) && META.includes(name);
    const defaultForbiddenReason = isMeta && isRoot ? `in top-level ${name}` : context.defaultForbiddenReason;
    const inner = { path, isMeta: context.isMeta || isMeta };
    checkSchema(errors, property, defaultForbiddenReason ? { ...inner, defaultForbiddenReason } : inner);
  }
}
