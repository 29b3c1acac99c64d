import test from 'ava';
import { compileRules } from '../../../../../schemas/cel/rules/compile-rules.js';
import type { JsonSchema, ValidationRule } from '../../../../../schemas/cel/types/json-schema.js';

const whole: JsonSchema = { type: 'integer' };
const text: JsonSchema = { type: 'string' };

const object = (properties: Readonly<Record<string, JsonSchema>>, ...rules: ValidationRule[]): JsonSchema => ({
  type: 'object',
  properties,
  'x-kubernetes-validations': rules,
});

const ones = (length: number) => Array.from({ length }, () => 1);

function errorsOf(schema: JsonSchema, value: unknown, old?: unknown): string[] {
  return compileRules(schema)!
    .validate(value, old)
    .errors.map(({ field, message }) => `${field}: ${message}`);
}

test('a schema without rules compiles to undefined', (t) => {
  t.is(compileRules({ type: 'object', properties: { a: whole } }), undefined);
});

test('a failed rule reports its messageExpression, message or source, with its fieldPath and reason', (t) => {
  const schema = object({
    spec: object(
      { replicas: whole, max: whole },
      { rule: 'self.replicas <= self.max' },
      {
        rule: 'self.replicas <= self.max',
        message: ' too many ',
        fieldPath: '.replicas',
        reason: 'FieldValueForbidden',
      },
      { rule: 'self.replicas <= self.max', message: 'no', messageExpression: "'at most ' + string(self.max)" },
      { rule: 'self.replicas <= self.max', message: 'no', messageExpression: 'string(1 / (self.max - 2))' },
      { rule: 'self.replicas <= self.max', message: 'no', messageExpression: "' '" },
      { rule: 'self.max == 2' },
    ),
  });
  t.deepEqual(errorsOf(schema, { spec: { replicas: 3, max: 2 } }), [
    'spec: Invalid value: failed rule: self.replicas <= self.max',
    'spec.replicas: Forbidden: too many',
    'spec: Invalid value: at most 2',
    'spec: Invalid value: no',
    'spec: Invalid value: no',
  ]);
});

test('rules run for each list item and each map value, including scalars', (t) => {
  const schema = object({
    list: { type: 'array', items: object({ a: whole }, { rule: 'self.a > 1' }) },
    map: { type: 'object', additionalProperties: { ...whole, 'x-kubernetes-validations': [{ rule: 'self > 1' }] } },
  });
  t.deepEqual(errorsOf(schema, { list: [{ a: 1 }, { a: 2 }, { a: 0 }], map: { 'a.b': 1 } }), [
    'list[0]: Invalid value: failed rule: self.a > 1',
    'list[2]: Invalid value: failed rule: self.a > 1',
    'map[a.b]: Invalid value: 1: failed rule: self > 1',
  ]);
});

test('a runtime error in a rule is reported with its cause', (t) => {
  const schema = object(
    { a: whole, b: whole, port: { 'x-kubernetes-int-or-string': true } },
    { rule: 'self.a <= self.b' },
    { rule: 'self.port + 1 > 0' },
  );
  t.deepEqual(errorsOf(schema, { a: 1, port: 'http' }), [
    '<nil>: Invalid value: "object": no such key: b evaluating rule: self.a <= self.b',
    `<nil>: Invalid value: "object": 'no such overload': call arguments did not match a supported operator, function or macro signature for rule: self.port + 1 > 0`,
  ]);
});

test('transition rules run only if there is an old value, unless optionalOldSelf is set', (t) => {
  const rule = 'self.a >= oldSelf.a';
  const schema = object({
    spec: object({ a: whole }, { rule }, { rule: 'oldSelf.hasValue() || self.a == 0', optionalOldSelf: true }),
  });
  t.deepEqual(errorsOf(schema, { spec: { a: 1 } }), [
    'spec: Invalid value: failed rule: oldSelf.hasValue() || self.a == 0',
  ]);
  t.deepEqual(errorsOf(schema, { spec: { a: 1 } }, { spec: { a: 2 } }), [`spec: Invalid value: failed rule: ${rule}`]);
  t.deepEqual(errorsOf(schema, { spec: { a: 3 } }, { spec: { a: 2 } }), []);
});

test('items of a map list are correlated with the old items by key', (t) => {
  const list: JsonSchema = {
    type: 'array',
    'x-kubernetes-list-type': 'map',
    'x-kubernetes-list-map-keys': ['k'],
    items: object({ k: text, a: whole }, { rule: 'self.a >= oldSelf.a' }),
  };
  const now = [
    { k: 'new', a: 0 },
    { k: 'x', a: 4 },
    { k: 'y', a: 5 },
  ];
  const before = [
    { k: 'y', a: 5 },
    { k: 'x', a: 5 },
  ];
  t.deepEqual(errorsOf(object({ list }), { list: now }, { list: before }), [
    'list[1]: Invalid value: failed rule: self.a >= oldSelf.a',
  ]);
});

test('validation ratcheting turns the failure of an unchanged value into a warning', (t) => {
  const schema = object({ spec: object({ a: whole }, { rule: 'self.a > 5' }), note: text });
  const validate = (value: unknown, old: unknown) => compileRules(schema)!.validate(value, old);
  const unchanged = validate({ spec: { a: 1 }, note: 'x' }, { spec: { a: 1 } });
  t.deepEqual([unchanged.errors.length, unchanged.warnings.length], [0, 1]);
  const changed = validate({ spec: { a: 2 } }, { spec: { a: 1 } });
  t.deepEqual([changed.errors.length, changed.warnings.length], [1, 0]);
});

test('set and map lists compare regardless of order, and concatenate as a union', (t) => {
  const items = object({ k: text, a: whole });
  const schema = object(
    {
      set: { type: 'array', 'x-kubernetes-list-type': 'set', items: text },
      map: { type: 'array', 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['k'], items },
    },
    { rule: "self.set == ['b', 'a'] && self.set + ['a', 'c'] == ['c', 'b', 'a']" },
    { rule: 'self.map == oldSelf.map && (self.map + oldSelf.map).size() == 2' },
  );
  const [x, y] = [
    { k: 'x', a: 1 },
    { k: 'y', a: 2 },
  ];
  t.deepEqual(errorsOf(schema, { set: ['a', 'b'], map: [x, y] }, { map: [y, x] }), []);
});

test('property names are escaped for CEL, and name, kind and apiVersion are always available', (t) => {
  const schema = object(
    { 'a-b': whole, 'c.d': whole, e__f: whole, 'g/h': whole, namespace: whole },
    {
      rule: 'self.a__dash__b + self.c__dot__d + self.e__underscores__f + self.g__slash__h + self.namespace + self.__namespace__ == 6',
    },
    { rule: "self.metadata.name == 'x' && self.kind == 'K' && self.apiVersion == 'v1'" },
  );
  const value = {
    'a-b': 1,
    'c.d': 1,
    e__f: 1,
    'g/h': 1,
    namespace: 1,
    kind: 'K',
    apiVersion: 'v1',
    metadata: { name: 'x' },
  };
  t.deepEqual(errorsOf(schema, value), []);
});

test('validation stops when one rule, or all rules of an object together, exceed the cost budget', (t) => {
  const list = { type: 'array', items: whole };
  const pairs = (i: number) => ({ rule: `self.list.all(x, self.list.all(y, x + y >= ${-i}))` });
  const [first = '', ...others] = errorsOf(object({ list }, pairs(0), { rule: 'false' }), {
    list: ones(2000),
  });
  t.regex(
    first,
    /^<nil>: Invalid value: "object": 'operation cancelled: actual cost limit exceeded': no further validation rules will be run/,
  );
  t.deepEqual(others, []);
  const together = compileRules(object({ list }, pairs(0), pairs(1), pairs(2)))!;
  t.deepEqual(together.validate({ list: ones(100) }, undefined, 100_000).errors, [
    {
      reason: 'FieldValueInvalid',
      field: '<nil>',
      message:
        'Invalid value: "object": validation failed due to running out of cost budget, no further validation rules will be run',
    },
  ]);
});

test('constructor and __proto__ are ordinary property names', (t) => {
  const fields = JSON.parse('{"constructor": {"type": "integer"}, "__proto__": {"type": "integer"}}') as Record<
    string,
    JsonSchema
  >;
  const schema = object({
    spec: object(fields, { rule: 'has(self.constructor) || has(self.__underscores__proto__underscores__)' }),
  });
  t.is(errorsOf(schema, { spec: {} }).length, 1);
  t.is(errorsOf(schema, { spec: { constructor: 1 } }).length, 0);
  t.is(errorsOf(schema, { spec: JSON.parse('{"__proto__": 1}') as unknown }).length, 0);
});
