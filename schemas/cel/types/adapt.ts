import { parseDate, parseDateTime, parseSchemaDuration } from '../../formats/time-formats.js';
import { illegalBase64At } from '../../go/base64.js';
import type { Instant } from '../../go/time.js';
import { Failure } from '../values/failure.js';
import { DataList, type ListKeys } from '../values/list-value.js';
import { DataMap, keyOf, MapValue, ObjectValue, type Shape } from '../values/map-value.js';
import { plainNumber } from '../values/plain.js';
import { Duration, Timestamp, type Value } from '../values/value.js';
import { escapeName, isKeyword } from './escape.js';
import { type JsonSchema, valuesSchema, withObjectMeta } from './json-schema.js';

/** Converts part of an API object to a CEL value. Throws a Failure if it does not match its schema. */
export type Adapter = (raw: unknown) => Value;

const throwMismatch = (wanted: string): never => {
  throw new Failure(`invalid data, expected ${wanted}`);
};

/** Conversion is lazy: nested values are converted when an expression reads them. */
export function adapterOf(schema: JsonSchema, isResource = false): Adapter {
  const adapt = adapterOfValue(isResource ? withObjectMeta(schema) : schema);
  return (raw) => {
    if (raw !== null && raw !== undefined) return adapt(raw);
    return schema.nullable ? null : throwMismatch('a value, got null for schema with nullable=false');
  };
}

function adapterOfValue(schema: JsonSchema): Adapter {
  if (schema['x-kubernetes-int-or-string']) return (raw) => (typeof raw === 'string' ? raw : toInt(raw));
  switch (schema.type) {
    case 'string':
      return texts.get(schema.format) ?? toText;
    case 'integer':
      return toInt;
    case 'number':
      return (raw) => (typeof raw === 'number' || raw instanceof Number ? Number(raw) : throwMismatch('float'));
    case 'boolean':
      return (raw) => (typeof raw === 'boolean' ? raw : throwMismatch('bool'));
    case 'array':
      return listAdapter(schema);
    case 'object':
      return objectAdapter(schema);
    default:
      return () => throwMismatch('a type');
  }
}

function toInt(raw: unknown): bigint {
  if (typeof raw === 'number' && Number.isInteger(raw)) return BigInt(raw);
  // An ExactNumber: use its exact digits.
  const exact = raw instanceof Number ? plainNumber(JSON.stringify(raw)) : undefined;
  return typeof exact === 'bigint' ? exact : throwMismatch('int');
}

const toText = (raw: unknown) => (typeof raw === 'string' ? raw : throwMismatch('string'));

const texts: ReadonlyMap<string | undefined, Adapter> = new Map<string, Adapter>(
  Object.entries({
    duration: (raw: unknown) => new Duration(parseSchemaDuration(toText(raw)) ?? throwMismatch('a duration')),
    date: (raw: unknown) => toTimestamp(parseDate(toText(raw)) ?? throwMismatch('a date')),
    'date-time': (raw: unknown) => toTimestamp(parseDateTime(toText(raw)) ?? throwMismatch('a date-time')),
    byte: (raw: unknown) => {
      const text = toText(raw);
      return illegalBase64At(text) === undefined
        ? new Uint8Array(Buffer.from(text, 'base64'))
        : throwMismatch('base64');
    },
  }),
);

function toTimestamp({ seconds, nanos, offsetSeconds }: Instant): Timestamp {
  return new Timestamp(seconds, nanos, offsetSeconds);
}

function listAdapter(schema: JsonSchema): Adapter {
  const { items } = schema;
  if (!items) return () => throwMismatch('Items with a non-empty Schema');
  const adapt = adapterOf(items, items['x-kubernetes-embedded-resource']);
  const keys = listKeys(schema);
  return (raw) =>
    Array.isArray(raw)
      ? new DataList(raw, adapt, keys)
      : throwMismatch('an array for the provided schema with type=array');
}

/** Returns undefined for lists in which order is significant. */
function listKeys(schema: JsonSchema): ListKeys | undefined {
  if (schema['x-kubernetes-list-type'] === 'set') return { type: 'set', keyOf };
  if (schema['x-kubernetes-list-type'] !== 'map') return undefined;
  const names = (schema['x-kubernetes-list-map-keys'] ?? []).map((name) => escapeName(name) ?? name);
  const part = (item: Value, name: string) => (item instanceof MapValue ? keyOf(item.find(name) ?? null) : undefined);
  return {
    type: 'map',
    keyOf: (item) =>
      names.length === 1 ? part(item, names[0]!) : JSON.stringify(names.map((name) => String(part(item, name)))),
  };
}

type Raw = Readonly<Record<string, unknown>>;

function objectAdapter(schema: JsonSchema): Adapter {
  const values = valuesSchema(schema);
  const isEmbedded = schema['x-kubernetes-embedded-resource'] === true;
  const wrap =
    values && !schema.properties && !isEmbedded
      ? mapAdapter(values)
      : structAdapter(isEmbedded ? withObjectMeta(schema) : schema);
  return (raw) => {
    if (typeof raw !== 'object' || Array.isArray(raw))
      return throwMismatch('a map for the provided schema with type=object');
    return wrap(raw as Raw);
  };
}

function mapAdapter(values: JsonSchema): (raw: Raw) => Value {
  const adapt = adapterOf(values, values['x-kubernetes-embedded-resource']);
  return (raw) => new DataMap(raw, adapt);
}

function structAdapter({ properties = {} }: JsonSchema): (raw: Raw) => Value {
  const adapters = new Map<string, Adapter>();
  const rawNames = new Map<string, string>();
  for (const [name, schema] of Object.entries(properties)) {
    const isTyped = schema.type !== undefined || schema['x-kubernetes-int-or-string'];
    if (!isTyped) continue;
    adapters.set(name, adapterOf(schema, schema['x-kubernetes-embedded-resource']));
    const escaped = escapeName(name);
    if (escaped !== undefined) rawNames.set(escaped, name);
    if (isKeyword(name)) rawNames.set(name, name);
  }
  const shape: Shape = {
    adapters,
    rawName: (name) => rawNames.get(name),
    nameOf: (name) => escapeName(name) ?? name,
  };
  return (raw) => new ObjectValue(raw, shape);
}
