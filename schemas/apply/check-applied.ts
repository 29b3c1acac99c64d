/** Validates an applied configuration against its type, with Kubernetes' error messages. */
import { BadRequestError } from '../errors.js';
import type { KindDefinition } from '../kinds/kind.js';
import { apiVersionOf } from '../meta/group-version.js';
import type { KubeObject } from '../meta/object.js';
import type { ValueSchema } from '../meta/value-schema.js';
import { valuesOf } from './kind-fields.js';
import { itemElement, formatElement } from './path-element.js';
import { ATOMIC, fieldIn, isFields, structureOf } from './values.js';

/** Throws BadRequestError, also if the object does not match its schema, for which Kubernetes returns 500. */
export function checkApplied(
  applied: KubeObject,
  definition: Pick<KindDefinition, 'group' | 'version' | 'kind' | 'schema' | 'custom'>,
): void {
  const [apiVersion, kind] = [textIn(applied, 'apiVersion'), textIn(applied, 'kind')];
  if (kind !== definition.kind || apiVersion !== apiVersionOf(definition))
    throw new BadRequestError(`invalid object type: ${typeText(apiVersion, kind)}`);
  if (Array.isArray(fieldIn(applied.metadata, 'managedFields')))
    throw new BadRequestError('metadata.managedFields must be nil');
  const problem = findSchemaViolation(applied, valuesOf(definition));
  if (problem === undefined) return;
  const { metadata } = applied;
  const about = `${textIn(metadata, 'namespace')}/${textIn(metadata, 'name')}; ${typeText(apiVersion, kind)}`;
  throw new BadRequestError(`failed to create typed patch object (${about}): ${problem}`);
}

/** Describes how the value violates its schema. Returns undefined if it is valid. */
export function findSchemaViolation(value: object, schema: ValueSchema): string | undefined {
  const problems = problemsIn(value, schema, '');
  return problems.length > 1 ? ['errors:', ...problems.map((text) => `  ${text}`)].join('\n') : problems[0];
}

function textIn(object: unknown, name: string): string {
  const value = fieldIn(object, name);
  return typeof value === 'string' ? value : '';
}

const typeText = (apiVersion: string, kind: string): string =>
  `${apiVersion.includes('/') ? apiVersion : `/${apiVersion}`}, Kind=${kind}`;

const PROBLEMS_MAX = 100;

function problemsIn(value: unknown, schema: ValueSchema, path: string): string[] {
  switch (structureOf(value, schema)) {
    case 'whole':
      return problemsInWhole(value, schema, path);
    case 'fields':
      return problemsInFields(value, schema, path);
    case 'items':
      return problemsInItems(value, schema, path);
  }
}

/** The fields inside an atomic value have no owners of their own, but they must still match the schema. */
function problemsInWhole(value: unknown, schema: ValueSchema, path: string): string[] {
  const { json, items } = schema;
  const isValid =
    value === null ||
    json === undefined ||
    (json === 'list' ? Array.isArray(value) : json === 'map' ? isFields(value) : typeOf(value) === json);
  if (isValid && value !== null && json === 'map') return problemsInFields(value, schema, path);
  if (isValid && items && Array.isArray(value)) return problemsInEach(value, items, path);
  if (isValid) return [];
  const got = json === 'string' ? goLiteral(value) : json === 'number' ? goType(value) : goValue(value);
  return [`${path}: expected ${json === 'number' ? 'numeric (int or float)' : json}, got ${got}`];
}

const typeOf = (value: unknown): string => (value instanceof Number ? 'number' : typeof value);

function problemsInEach(list: readonly unknown[], items: ValueSchema, path: string): string[] {
  const problems: string[] = [];
  for (const [i, item] of list.entries()) {
    problems.push(...problemsIn(item, items, `${path}[${i}]`));
    if (problems.length > PROBLEMS_MAX) break;
  }
  return problems;
}

function problemsInFields(value: unknown, schema: ValueSchema, path: string): string[] {
  if (value === null) return [];
  if (!isFields(value)) return [`${path}: expected map, got ${goValue(value)}`];
  const problems: string[] = [];
  for (const name of Object.keys(value)) {
    const field = schema.fieldOf(name);
    if (!field) return [...problems, `${path}.${name}: field not declared in schema`];
    problems.push(...problemsIn(value[name], field, `${path}.${name}`));
    if (problems.length > PROBLEMS_MAX) break;
  }
  return problems;
}

function problemsInItems(list: unknown, schema: ValueSchema, path: string): string[] {
  if (list === null) return [];
  if (!Array.isArray(list)) return [`${path}: expected list, got ${goValue(list)}`];
  const seen = new Set<string>();
  const problems: string[] = [];
  for (const [i, item] of list.entries()) {
    const element = itemElement(item, schema);
    if (element === undefined) return [...problems, `${path}: element ${i}: ${describeInvalidItem(item, schema)}`];
    const shown = formatElement(element);
    if (seen.has(element)) problems.push(`${path}: duplicate entries for key ${shown}`);
    seen.add(element);
    problems.push(...problemsIn(item, schema.items ?? ATOMIC, path + shown));
    if (problems.length > PROBLEMS_MAX) break;
  }
  return problems;
}

function describeInvalidItem(item: unknown, { ownership, keys = [] }: ValueSchema): string {
  if (ownership === 'set') {
    if (item === null) return "associative list without keys has an element that's an explicit null";
    if (Array.isArray(item)) return 'not supported: associative list with lists as elements';
    return "associative list without keys has an element that's a map type";
  }
  if (item === null) return 'associative list with keys may not have a null element';
  if (!isFields(item)) return 'associative list with keys may not have non-map elements';
  const names = keys.map(({ name }) => JSON.stringify(name)).join(' ');
  return `associative list with keys has an element that omits all key fields [${names}] (and doesn't have default values for any key fields)`;
}

/** Approximates Go's `%v`, `%#v` and `%T` formats. The contents of lists and objects are not printed. */
const goValue = (value: unknown): string =>
  Array.isArray(value) ? '&{[]}' : `&{${isFields(value) ? 'map[]' : String(value)}}`;

const goLiteral = (value: unknown): string =>
  `&value.valueUnstructured{Value:${isFields(value) || Array.isArray(value) ? `${goType(value)}{}` : String(value)}}`;

function goType(value: unknown): string {
  if (Array.isArray(value)) return '[]interface {}';
  if (isFields(value)) return 'map[string]interface {}';
  const type = typeOf(value);
  return type === 'boolean' ? 'bool' : type === 'number' ? 'float64' : type;
}
