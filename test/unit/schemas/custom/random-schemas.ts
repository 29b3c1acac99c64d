/** Random structural schemas and values, limited to the features that mean the same in JSON Schema (ajv). */
import type { JsonSchema } from '../../../../schemas/custom/definition.js';
import { fc } from '../../../harness/fast-check.js';

const words = ['', 'a', 'ab', 'b1', 'aé𝒳', 'word'];
const numbers = [-1, 0, 1, 2, 3, 6, 2.5];
const names = ['a', 'b', 'c', 'toString'];

const small = fc.integer({ min: 0, max: 3 });
const optional = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined, freq: 2 });

/** Removes undefined fields. */
const dense = <T extends object>(value: T): T =>
  Object.fromEntries(Object.entries(value).filter(([, field]) => field !== undefined)) as T;

const nullable = optional(fc.constant(true));

const text = fc
  .record({
    type: fc.constant('string'),
    nullable,
    minLength: optional(small),
    maxLength: optional(small),
    pattern: optional(fc.constantFrom('^a', 'b', '^[a-z]*$')),
    enum: optional(fc.subarray(words, { minLength: 1 })),
  })
  .map(dense);

const number = fc
  .record({
    type: fc.constantFrom('integer', 'number'),
    nullable,
    minimum: optional(small),
    maximum: optional(small),
    exclusiveMinimum: optional(fc.boolean()),
    exclusiveMaximum: optional(fc.boolean()),
    multipleOf: optional(fc.constantFrom(1, 2, 3)),
  })
  .map(({ exclusiveMinimum, exclusiveMaximum, ...schema }) =>
    dense({
      ...schema,
      ...(schema.minimum === undefined ? {} : { exclusiveMinimum }),
      ...(schema.maximum === undefined ? {} : { exclusiveMaximum }),
    }),
  );

const single = fc.oneof(
  text,
  number,
  fc.constant({ type: 'boolean' }),
  fc.constant({ 'x-kubernetes-int-or-string': true }),
);

/** A constraint on an object's fields, for use in anyOf, oneOf, allOf and not. */
const condition = fc.oneof(
  fc.subarray(names, { minLength: 1, maxLength: 2 }).map((required) => ({ required })),
  small.map((minProperties) => ({ minProperties })),
  small.map((maxProperties) => ({ maxProperties })),
);
const conditions = optional(fc.array(condition, { minLength: 1, maxLength: 3 }));

const { schema: anySchema } = fc.letrec<{ schema: JsonSchema }>((tie) => ({
  schema: fc.oneof(
    { maxDepth: 3, depthSize: 'medium' },
    single,
    fc
      .record({
        type: fc.constant('array'),
        items: tie('schema'),
        nullable,
        minItems: optional(small),
        maxItems: optional(small),
      })
      .map(dense),
    fc
      .record({ type: fc.constant('object'), additionalProperties: tie('schema'), maxProperties: optional(small) })
      .map(dense),
    fc
      .record({
        type: fc.constant('object'),
        properties: fc.dictionary(fc.constantFrom(...names), tie('schema'), { minKeys: 1, noNullPrototype: true }),
        required: optional(fc.subarray(names, { minLength: 1, maxLength: 1 })),
        'x-kubernetes-preserve-unknown-fields': optional(fc.constant(true)),
        anyOf: conditions,
        oneOf: conditions,
        allOf: conditions,
        not: optional(condition),
      })
      .map(dense),
  ),
}));

export const schemas: fc.Arbitrary<JsonSchema> = anySchema;

const others: readonly unknown[] = [null, 'x', 1, 2.5, true, [], {}, { a: 1 }, ['a']];

/**
 * Generates values, most of which conform to the schema. Reproducible from the seed, and much cheaper than fast-check's
 * generators.
 */
export function valuesFor(schema: JsonSchema, seed: number, count: number): unknown[] {
  let state = seed;
  const below = (end: number): number => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
    return Math.floor((state / 2 ** 32) * end);
  };
  const oneOf = (values: readonly unknown[]): unknown => values[below(values.length)];
  const some = (all: readonly string[], valueOf: (name: string) => unknown) =>
    Object.fromEntries(all.filter(() => below(4) > 0).map((name) => [name, valueOf(name)]));

  function valueFor({ type, enum: values, properties, additionalProperties, items }: JsonSchema): unknown {
    if (below(12) === 0) return oneOf(others);
    if (values) return oneOf(values);
    if (type === 'string') return oneOf(words);
    if (type === 'boolean') return below(2) === 0;
    if (type === 'array') return Array.from({ length: below(5) }, () => valueFor(items!));
    if (typeof additionalProperties === 'object') return some(names, () => valueFor(additionalProperties));
    if (!properties) return oneOf([...numbers, '5%']);
    return some([...Object.keys(properties), 'more'], (name) =>
      name === 'more' ? oneOf(others) : valueFor(properties[name]!),
    );
  }
  return Array.from({ length: count }, () => valueFor(schema));
}

/**
 * Converts a schema for ajv. With `closes`, unknown fields are invalid, so that ajv's `removeAdditional` prunes them.
 */
export function ajvSchemaOf(schema: JsonSchema, closes = false): object {
  const { exclusiveMinimum, exclusiveMaximum, minimum, maximum, properties, items, ...rest } = schema;
  const isOpen = schema['x-kubernetes-preserve-unknown-fields'] === true;
  const inner = (one: JsonSchema) => ajvSchemaOf(one, closes);
  return {
    ...rest,
    ...(schema['x-kubernetes-int-or-string'] ? { type: ['integer', 'string'] } : {}),
    ...(minimum === undefined ? {} : { [exclusiveMinimum ? 'exclusiveMinimum' : 'minimum']: minimum }),
    ...(maximum === undefined ? {} : { [exclusiveMaximum ? 'exclusiveMaximum' : 'maximum']: maximum }),
    ...(items ? { items: inner(items) } : {}),
    ...(properties
      ? { properties: Object.fromEntries(Object.entries(properties).map(([name, field]) => [name, inner(field)])) }
      : {}),
    ...(typeof schema.additionalProperties === 'object'
      ? { additionalProperties: inner(schema.additionalProperties) }
      : closes && properties && !isOpen
        ? { additionalProperties: false }
        : {}),
  };
}
