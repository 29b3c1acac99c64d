import { validateValue } from '../../../../../schemas/custom/check-value.js';
import { withDefaults } from '../../../../../schemas/custom/defaults.js';
import type { JsonSchema } from '../../../../../schemas/custom/definition.js';
import { keyedListErrors } from '../../../../../schemas/custom/keyed-lists.js';
import { prune } from '../../../../../schemas/custom/prune.js';
import { SchemaNode } from '../../../../../schemas/custom/schema-node.js';
import { type Mechanism, oneOf, type Pick, picksFor, someOf, sortedJson } from '../mechanism.js';

type Json = Record<string, unknown>;

const TEXTS = ['', 'a', 'ab', 'b1', 'aé𝒳', 'word', '5%'];
const NUMBERS = [-1, 0, 1, 2, 3, 6, 2.5];
const NAMES = ['a', 'b', 'c', 'metadata', 'kind'];
const OBJECTS_PER_SCHEMA = 20;
const DEPTH_MAX = 4;

/** Includes each keyword with a probability of 1 in `times`. */
const perhaps = (pick: Pick, keywords: Readonly<Record<string, () => unknown>>, times = 4): Json =>
  Object.fromEntries(Object.entries(keywords).flatMap(([name, make]) => (pick(times) === 0 ? [[name, make()]] : [])));

const scalars: readonly ((pick: Pick) => Json)[] = [
  (pick) => ({
    type: 'string',
    ...perhaps(pick, {
      minLength: () => pick(3),
      maxLength: () => 1 + pick(4),
      pattern: () => oneOf(pick, ['^a', 'b', '^[a-z]*$', '(a|b)+1?$']),
      enum: () => ['a', 'ab', 'word'],
      default: () => oneOf(pick, ['a', '']),
      nullable: () => true,
    }),
  }),
  (pick) => ({
    type: oneOf(pick, ['integer', 'number']),
    ...perhaps(pick, {
      minimum: () => pick(3),
      maximum: () => 1 + pick(4),
      multipleOf: () => 1 + pick(3),
      default: () => pick(3),
      nullable: () => true,
    }),
  }),
  (pick) => ({ type: 'boolean', ...perhaps(pick, { default: () => pick(2) === 0, nullable: () => true }) }),
  (pick) => ({ 'x-kubernetes-int-or-string': true, ...perhaps(pick, { default: () => oneOf(pick, [1, '5%']) }) }),
  () => ({ 'x-kubernetes-preserve-unknown-fields': true }),
];

function schemaBy(pick: Pick, depth: number): Json {
  const inner = () => schemaBy(pick, depth + 1);
  const shape = depth >= DEPTH_MAX ? 0 : pick(6);
  if (shape < 2) return oneOf(pick, scalars)(pick);
  const common = { nullable: () => true };
  if (shape === 2) {
    const limits = { minItems: () => pick(3), maxItems: () => 1 + pick(4), default: () => [] };
    return { type: 'array', ...perhaps(pick, { ...common, ...limits }), ...listOf(pick, inner) };
  }
  if (shape === 3) {
    const limits = { maxProperties: () => 1 + pick(4), minProperties: () => pick(3), default: () => ({}) };
    return { type: 'object', additionalProperties: inner(), ...perhaps(pick, { ...common, ...limits }) };
  }
  const properties = Object.fromEntries(someOf(pick, NAMES.slice(0, 3)).map((name) => [name, inner()]));
  const keywords = {
    required: () => [oneOf(pick, NAMES.slice(0, 3))],
    default: () => ({}),
    'x-kubernetes-preserve-unknown-fields': () => true,
    'x-kubernetes-embedded-resource': () => true,
    ...Object.fromEntries(['anyOf', 'oneOf', 'allOf'].map((name) => [name, () => [condition(pick), condition(pick)]])),
    not: () => condition(pick),
  };
  return { type: 'object', properties, ...perhaps(pick, { ...common, ...keywords }, 6) };
}

/** A condition on an object's fields. */
const condition = (pick: Pick): Json =>
  oneOf(pick, [{ required: [oneOf(pick, NAMES.slice(0, 3))] }, { minProperties: pick(4) }, { maxProperties: pick(4) }]);

function listOf(pick: Pick, inner: () => Json): Json {
  const sort = pick(4);
  if (sort === 0) return { 'x-kubernetes-list-type': 'set', items: { type: oneOf(pick, ['string', 'integer']) } };
  if (sort > 1) return { items: inner() };
  const items = { type: 'object', required: ['a'], properties: { a: { type: 'string' }, b: inner() } };
  return { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['a'], items };
}

const OTHERS: readonly unknown[] = [null, null, 'x', 1, 2.5, true, [], {}, { a: 1, z: {} }, ['a'], [null]];

/** Most values conform to the schema. */
function valueFor(pick: Pick, schema: JsonSchema): unknown {
  if (pick(15) === 0) return oneOf(pick, OTHERS);
  const { type, enum: values, properties, additionalProperties: additional, items } = schema;
  if (values) return oneOf(pick, values);
  if (type === 'string') return oneOf(pick, TEXTS);
  if (type === 'boolean') return pick(2) === 0;
  if (type === 'array') return Array.from({ length: pick(4) }, () => valueFor(pick, items!));
  if (typeof additional === 'object')
    return Object.fromEntries(someOf(pick, NAMES).map((name) => [name, valueFor(pick, additional)]));
  if (!properties) return type ? oneOf(pick, NUMBERS) : oneOf(pick, [...NUMBERS, ...OTHERS, '5%']);
  const known = Object.entries(properties).filter(() => pick(4) > 0);
  const object = Object.fromEntries(known.map(([name, one]) => [name, valueFor(pick, one)]));
  if (schema['x-kubernetes-embedded-resource'] && pick(8) > 0)
    Object.assign(object, { apiVersion: 'v1', kind: 'X', metadata: { name: 'x' } });
  return pick(4) === 0 ? { ...object, [oneOf(pick, ['z', 'metadata'])]: oneOf(pick, OTHERS) } : object;
}

let latest: readonly [schema: JsonSchema, node: SchemaNode] | undefined;

/** Caches one node, since objects of the same schema are consecutive. */
function nodeOf(schema: JsonSchema): SchemaNode {
  if (latest?.[0] !== schema) latest = [schema, new SchemaNode(schema)];
  return latest[1];
}

const schemas = new Map<number, JsonSchema>();

function schemaNumber(number: number): JsonSchema {
  const known = schemas.get(number);
  if (known) return known;
  schemas.clear();
  const schema: JsonSchema = {
    type: 'object',
    properties: { spec: schemaBy(picksFor(number, 'a schema'), 0) as JsonSchema },
  };
  schemas.set(number, schema);
  return schema;
}

export const customObjects: Mechanism<{ schema: JsonSchema; object: Json }> = {
  name: 'custom-objects',
  cases: 20_000,
  ask(number) {
    const schema = schemaNumber(Math.floor(number / OBJECTS_PER_SCHEMA));
    const pick = picksFor(number, this.name);
    const head = { apiVersion: 'x.io/v1', kind: 'X', metadata: { name: 'x' } };
    return { schema, object: { ...head, spec: valueFor(pick, schema.properties!['spec']!) } };
  },
  answer({ schema, object }) {
    const node = nodeOf(schema);
    const { value, unknown } = prune(object, node, true);
    const whole = withDefaults(value, node) as Json;
    const errors = [...validateValue(whole, node), ...keyedListErrors(whole, node)];
    const texts = errors.map(({ field, message }) => `${field}: ${message}`).sort();
    return [sortedJson(whole), unknown.join(' '), texts.join('\n')].join('\n');
  },
};
