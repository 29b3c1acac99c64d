import test from 'ava';
import { validateChange, validateValue } from '../../../../schemas/custom/check-value.js';
import type { JsonSchema } from '../../../../schemas/custom/definition.js';
import { SchemaNode } from '../../../../schemas/custom/schema-node.js';
import type { FieldError } from '../../../../schemas/errors.js';

const textsOf = (errors: readonly FieldError[]) => errors.map(({ field, message }) => `${field}: ${message}`);

/** The schema node of an object whose field `a` has the given schema. */
const nodeOf = (schema: JsonSchema) => new SchemaNode({ type: 'object', properties: { a: schema } });
const textsFor = (schema: JsonSchema, a: unknown) => textsOf(validateValue({ a }, nodeOf(schema)));

const text: JsonSchema = { type: 'string' };

test('a type error names the expected and the actual type', (t) => {
  const wrong = (schema: JsonSchema, value: unknown) => textsFor(schema, value)[0];
  t.is(wrong({ type: 'integer' }, 'x'), 'a: Invalid value: "string": a in body must be of type integer: "string"');
  t.is(wrong(text, null), 'a: Invalid value: "null": a in body must be of type string: "null"');
  t.is(wrong({ type: 'integer', format: 'int32' }, true), 'a: Invalid value: "": a in body must be of type int32: ""');
  t.is(
    wrong({ 'x-kubernetes-int-or-string': true }, 1.5),
    'a: Invalid value: "number": a in body must be of type integer,string: "number"',
  );
  t.deepEqual(textsFor({ ...text, nullable: true }, null), []);
  t.is(validateValue({ a: 1 }, nodeOf(text))[0]?.reason, 'FieldValueTypeInvalid');
});

const limits: readonly [schema: JsonSchema, value: unknown, message: string][] = [
  [{ type: 'integer', minimum: 1 }, 0, 'Invalid value: 0: a in body should be greater than or equal to 1'],
  [{ type: 'integer', maximum: 9, exclusiveMaximum: true }, 9, 'Invalid value: 9: a in body should be less than 9'],
  [
    { type: 'number', maximum: 1e6 },
    2e6 + 0.5,
    'Invalid value: 2.0000005e+06: a in body should be less than or equal to 1e+06',
  ],
  [{ type: 'integer', multipleOf: 5 }, 7, 'Invalid value: 7: a in body should be a multiple of 5'],
  [{ ...text, minLength: 2 }, 'é', 'Invalid value: "é": a in body should be at least 2 chars long'],
  [{ ...text, maxLength: 1 }, 'éé', 'Too long: may not be more than 1 byte'],
  [{ ...text, pattern: '^a+$' }, 'b', 'Invalid value: "b": a in body should match \'^a+$\''],
  [{ ...text, format: 'date-time' }, 'x', 'Invalid value: "x": a in body must be of type date-time: "x"'],
  [{ ...text, enum: ['x', 'y'] }, 'z', 'Unsupported value: "z": supported values: "x", "y"'],
  [{ type: 'array', items: text, maxItems: 1 }, ['a', 'b'], 'Too many: 2: must have at most 1 item'],
  [{ type: 'array', items: text, minItems: 1 }, [], 'Invalid value: 0: a in body should have at least 1 items'],
  [
    { type: 'object', additionalProperties: text, maxProperties: 0 },
    { x: 'y' },
    'Too many: 1: must have at most 0 items',
  ],
  [{ type: 'object', minProperties: 1 }, {}, 'Invalid value: 0: a in body should have at least 1 properties'],
];

test('each constraint violation is reported with the Kubernetes error message', (t) => {
  for (const [schema, value, message] of limits) t.deepEqual(textsFor(schema, value), [`a: ${message}`]);
});

test('string length counts code points, not code units', (t) => {
  t.deepEqual(textsFor({ ...text, maxLength: 2 }, '𝒳𝒳'), []);
  t.is(textsFor({ ...text, minLength: 3 }, '𝒳𝒳').length, 1);
});

test('oneOf reports the errors of the closest alternative, or that several match', (t) => {
  const schema: JsonSchema = {
    type: 'object',
    properties: { file: text, url: text },
    oneOf: [{ required: ['file'] }, { required: ['url'] }],
  };
  t.deepEqual(textsFor(schema, {}), [
    '<nil>: Invalid value: "": "a" must validate one and only one schema (oneOf). Found none valid',
    'a.file: Required value',
  ]);
  t.deepEqual(textsFor(schema, { file: 'x', url: 'y' }), [
    '<nil>: Invalid value: "": "a" must validate one and only one schema (oneOf). Found 2 valid alternatives',
  ]);
});

test('a pattern with catastrophic backtracking in JavaScript is evaluated quickly', (t) => {
  t.is(textsFor({ ...text, pattern: '^(a+)+$' }, `${'a'.repeat(5_000)}b`).length, 1);
});

test('at most 1,000 errors are reported', (t) => {
  const schema: JsonSchema = { type: 'array', items: { type: 'integer' } };
  t.is(
    textsFor(
      schema,
      Array.from({ length: 100_000 }, () => 'x'),
    ).length,
    1_000,
  );
});

const items: JsonSchema = { type: 'object', properties: { name: text, size: { type: 'integer', maximum: 5 } } };
const change = (schema: JsonSchema, before: unknown, after: unknown) =>
  textsOf(validateChange({ a: after }, { a: before }, nodeOf(schema)));

test('validation ratcheting accepts an unchanged invalid value on update', (t) => {
  t.deepEqual(change(items, { name: 'x', size: 9 }, { name: 'y', size: 9 }), []);
  t.is(change(items, { name: 'x', size: 9 }, { name: 'x', size: 8 }).length, 1);
});

test('ratcheting correlates map list items by key, and revalidates other lists in full if they change', (t) => {
  const list: JsonSchema = { type: 'array', items };
  const keyed: JsonSchema = { ...list, 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['name'] };
  const before = [{ name: 'x', size: 9 }];
  const after = [
    { name: 'new', size: 1 },
    { name: 'x', size: 9 },
  ];
  t.deepEqual(change(keyed, before, after), []);
  t.deepEqual(change(list, before, before), []);
  t.is(change(list, before, after).length, 1);
});

test('allOf is validated again when any field of the object changes', (t) => {
  const schema: JsonSchema = { ...items, allOf: [{ properties: { size: { maximum: 3 } } }] };
  t.deepEqual(change(schema, { name: 'x', size: 4 }, { name: 'x', size: 4 }), []);
  t.is(change(schema, { name: 'x', size: 4 }, { name: 'y', size: 4 }).length, 2);
});

test('an expensive pattern match is refused, also below `not`, unless the value is already stored', (t) => {
  const pattern = '1[01]{100}x';
  const a = Array.from({ length: 10_000 }, (_, i) => i.toString(2)).join('');
  for (const schema of [{ pattern }, { not: { pattern } }])
    t.regex(textsFor({ ...text, ...schema }, a).join(), /^a: Forbidden: .* exceeds the cost budget/);
  t.deepEqual(validateChange({ a, b: 1 }, { a }, nodeOf({ ...text, pattern })), []);
});
