import { Ajv } from 'ajv';
import test from 'ava';
import { validateValue } from '../../../../schemas/custom/check-value.js';
import { withDefaults } from '../../../../schemas/custom/defaults.js';
import type { JsonSchema } from '../../../../schemas/custom/definition.js';
import { prune } from '../../../../schemas/custom/prune.js';
import { SchemaNode } from '../../../../schemas/custom/schema-node.js';
import { fc } from '../../../harness/fast-check.js';
import { ajvSchemaOf, schemas, valuesFor } from './random-schemas.js';

const SCHEMAS = 100;
const VALUES_EACH = 200;

/** Calls `check` with each random schema and a list of values generated for it. */
async function eachCase(check: (schema: JsonSchema, values: readonly unknown[]) => void): Promise<void> {
  const property = fc.property(schemas, fc.nat(), (schema, seed) =>
    check(schema, valuesFor(schema, seed, VALUES_EACH)),
  );
  await fc.assert(property, { numRuns: SCHEMAS });
}

const judge = new Ajv({ strict: false, ownProperties: true, validateSchema: false });
const cleaner = new Ajv({ ...judge.opts, useDefaults: true, removeAdditional: true });

test('validation agrees with ajv on 20,000 random values', async (t) => {
  let valid = 0;
  await eachCase((schema, values) => {
    const isValid = judge.compile(ajvSchemaOf(schema));
    const node = new SchemaNode(schema);
    for (const value of values) {
      const errors = validateValue(value, node);
      if (errors.length === 0) valid++;
      if (isValid(value) !== (errors.length === 0)) throw new Error(JSON.stringify({ value, errors }));
    }
  });
  t.true(valid > 1_000, `${valid} were valid`);
  t.true(valid < SCHEMAS * VALUES_EACH - 1_000, `${valid} were valid`);
});

/**
 * Adds defaults for strings, integers and objects. An object defaults to `{}`, which then gets the defaults of its
 * fields.
 */
function withSomeDefaults(schema: JsonSchema): JsonSchema {
  const { type, properties, additionalProperties: additional, items } = schema;
  const value = { string: 'd', integer: 7, object: properties && {} }[type ?? ''];
  return {
    ...schema,
    ...(value === undefined ? {} : { default: value }),
    ...(properties
      ? {
          properties: Object.fromEntries(
            Object.entries(properties).map(([name, one]) => [name, withSomeDefaults(one)]),
          ),
        }
      : {}),
    ...(typeof additional === 'object' ? { additionalProperties: withSomeDefaults(additional) } : {}),
    ...(items ? { items: withSomeDefaults(items) } : {}),
  };
}

const hasNull = (value: unknown): boolean => JSON.stringify(value).includes('null');

test('valid values are pruned and defaulted as in ajv, without mutating the input', async (t) => {
  let compared = 0;
  await eachCase((plain, values) => {
    const schema = withSomeDefaults(plain);
    const clean = cleaner.compile(ajvSchemaOf(schema, true));
    const node = new SchemaNode(schema);
    for (const value of values) {
      const theirs = structuredClone(value);
      if (hasNull(value) || !clean(theirs)) continue; // ajv stops partway on invalid values, and keeps nulls.
      const before = JSON.stringify(value);
      const ours = withDefaults(prune(value, node).value, node);
      compared++;
      t.deepEqual(ours, theirs, JSON.stringify({ schema, value }));
      if (JSON.stringify(value) !== before) throw new Error(`changed: ${before}`);
    }
  });
  t.true(compared > 1_000, `${compared} were compared`);
});
