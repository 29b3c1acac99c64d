import { escapeName, isKeyword } from './escape.js';
import { type JsonSchema, valuesSchema, withObjectMeta } from './json-schema.js';
import {
  BOOL,
  BYTES,
  type CelType,
  DOUBLE,
  DURATION,
  DYN,
  INT,
  listOf,
  mapOf,
  objectType,
  STRING,
  TIMESTAMP,
} from './type.js';

/** A type declared by a schema, with the size bounds that follow from the schema's limits. */
export interface Declared {
  readonly type: CelType;
  /** The maximum number of characters, bytes, items or entries; 0 for types without a size. */
  readonly elementsMax: number;
  /** The size of the shortest valid JSON encoding. */
  readonly bytesMin: number;
  /** The declaration of a list's items or a map's values. */
  readonly element?: Declared;
  readonly key?: Declared;
  /** Keyed by the escaped name used in expressions. */
  readonly fields?: ReadonlyMap<string, Declared>;
}

/** The request size limit that Kubernetes assumes for cost estimates, regardless of the server's actual limit. */
const REQUEST_BYTES = 3 * 1024 * 1024;

const simple = (type: CelType, bytesMin: number, elementsMax = 0): Declared => ({ type, bytesMin, elementsMax });

const scalars: ReadonlyMap<string | undefined, Declared> = new Map([
  ['boolean', simple(BOOL, 4)],
  ['number', simple(DOUBLE, 1)],
  ['integer', simple(INT, 1)],
]);

const texts: ReadonlyMap<string, Declared> = new Map([
  ['duration', simple(DURATION, 3, 32)],
  ['date', simple(TIMESTAMP, 12, 12)],
  ['date-time', simple(TIMESTAMP, 21, 32)],
]);

const KEY = simple(STRING, 2);

/**
 * Returns undefined for values that CEL cannot access: those of unknown type, and lists and maps of them. `name` is the
 * type name used in messages.
 */
export function declare(given: JsonSchema, isResource: boolean, name: string): Declared | undefined {
  if (given['x-kubernetes-int-or-string']) return simple(DYN, 1, longest(given));
  const schema = isResource ? withObjectMeta(given) : given;
  if (schema.type === 'array') return declareList(schema, name);
  if (schema.type === 'object') return valuesSchema(schema) ? declareMap(schema, name) : declareObject(schema, name);
  return schema.type === 'string' ? declareText(schema) : scalars.get(schema.type);
}

const limit = (declared: number | undefined, otherwise: number) => Math.max(0, declared ?? otherwise);

/** A character may take four bytes. */
function longest({ maxLength }: JsonSchema): number {
  return maxLength === undefined ? REQUEST_BYTES - 2 : limit(maxLength, 0) * 4;
}

function declareText(schema: JsonSchema): Declared {
  const { format = '', maxLength, enum: values = [] } = schema;
  if (format === 'byte') return simple(BYTES, 2, limit(maxLength, REQUEST_BYTES - 2));
  const known = texts.get(format);
  if (known) return known;
  if (maxLength !== undefined || values.length === 0) return simple(STRING, 2, longest(schema));
  const sizes = values.map((value) => (typeof value === 'string' ? Buffer.byteLength(value) : 0));
  return simple(STRING, 2, Math.max(...sizes));
}

function declareList({ items, maxItems }: JsonSchema, name: string): Declared | undefined {
  const element = items && declare(items, items['x-kubernetes-embedded-resource'] === true, `${name}.@idx`);
  if (!element) return undefined;
  const max = Math.floor((REQUEST_BYTES - 2) / (element.bytesMin + 1));
  return { type: listOf(element.type), elementsMax: limit(maxItems, max), bytesMin: 2, element };
}

function declareMap(schema: JsonSchema, name: string): Declared | undefined {
  const values = valuesSchema(schema)!;
  const element = declare(values, values['x-kubernetes-embedded-resource'] === true, `${name}.@elem`);
  if (!element) return undefined;
  const max = Math.floor((REQUEST_BYTES - 2) / (element.bytesMin + 6));
  const elementsMax = limit(schema.maxProperties, max);
  return { type: mapOf(STRING, element.type), elementsMax, bytesMin: 2, element, key: KEY };
}

function declareObject({ properties = {}, required = [] }: JsonSchema, name: string): Declared {
  const fields = new Map<string, Declared>();
  const needed = new Set(required);
  let bytesMin = 2;
  for (const [property, schema] of Object.entries(properties)) {
    const escaped = escapeName(property);
    const field = declare(schema, schema['x-kubernetes-embedded-resource'] === true, `${name}.${escaped}`);
    if (!field) continue;
    if (escaped !== undefined) fields.set(escaped, field);
    const isSent = needed.has(property) && (schema.default === undefined || schema.default === null);
    if (isSent) bytesMin += Buffer.byteLength(property) + field.bytesMin + 4;
  }
  const fieldOf = (field: string) =>
    (fields.get(field) ?? (isKeyword(field) ? fields.get(`__${field}__`) : undefined))?.type;
  return { type: objectType(name, fieldOf), elementsMax: 0, bytesMin, fields };
}
