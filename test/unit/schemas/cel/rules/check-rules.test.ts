import test from 'ava';
import { checkRules } from '../../../../../schemas/cel/rules/check-rules.js';
import type { JsonSchema, ValidationRule } from '../../../../../schemas/cel/types/json-schema.js';

const text: JsonSchema = { type: 'string' };
const whole: JsonSchema = { type: 'integer' };

function withRules(properties: Readonly<Record<string, JsonSchema>>, ...rules: ValidationRule[]): JsonSchema {
  return { type: 'object', properties, 'x-kubernetes-validations': rules };
}

const errorsOf = (schema: JsonSchema) =>
  checkRules(schema, 'schema').map(({ field, message }) => `${field}: ${message}`);

test('valid rules at any level of a schema produce no errors', (t) => {
  const items: JsonSchema = { type: 'array', maxItems: 9, items: withRules({ a: whole }, { rule: 'self.a > 0' }) };
  const spec = withRules(
    { items, least: whole },
    { rule: 'self.items.size() >= self.least && oldSelf.least == self.least' },
  );
  t.deepEqual(errorsOf(withRules({ spec }, { rule: "self.metadata.name.startsWith('a')" })), []);
});

test('a compile error includes the whole rule, the position and a caret', (t) => {
  t.deepEqual(errorsOf(withRules({ a: whole }, { rule: 'self.b > 1', reason: 'FieldValueInvalid' })), [
    'schema.x-kubernetes-validations[0].rule: Invalid value: ' +
      '{"Rule":"self.b \\u003e 1","Message":"","MessageExpression":"","Reason":"FieldValueInvalid","FieldPath":"","OptionalOldSelf":null}: ' +
      "compilation failed: ERROR: <input>:1:5: undefined field 'b'\n | self.b > 1\n | ....^",
  ]);
});

test('the fields of a rule are validated before it is compiled', (t) => {
  const errors = errorsOf(
    withRules(
      { a: whole },
      { rule: ' ' },
      { rule: 'true &&\ntrue' },
      { rule: 'true', message: 'a\nb', messageExpression: ' ' },
      { rule: 'true', reason: 'Other', fieldPath: '.b' },
      { message: 'no rule' } as never,
    ),
  );
  t.deepEqual(errors, [
    'schema.x-kubernetes-validations[0].rule: Required value: rule is not specified',
    'schema.x-kubernetes-validations[1].message: Required value: message must be specified if rule contains line breaks',
    'schema.x-kubernetes-validations[2].message: Invalid value: "a\\nb": must not contain line breaks',
    'schema.x-kubernetes-validations[2].messageExpression: Required value: messageExpression must be non-empty if specified',
    'schema.x-kubernetes-validations[3].reason: Unsupported value: "Other": supported values: ' +
      '"FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired"',
    'schema.x-kubernetes-validations[3].fieldPath: Invalid value: ".b": must be a valid path',
    'schema.x-kubernetes-validations[4].rule: Required value: rule is not specified',
  ]);
});

test('a rule must evaluate to a bool, and a messageExpression to a string', (t) => {
  const [first = '', second = ''] = errorsOf(
    withRules({ a: whole }, { rule: 'self.a' }, { rule: 'true', messageExpression: 'self.a' }),
  );
  t.regex(first, /\[0\]\.rule: .*: cel expression must evaluate to a bool$/);
  t.regex(second, /\[1\]\.messageExpression: .*: messageExpression must evaluate to a string$/);
});

test('the estimated cost of a rule depends on the size bounds in the schema, and is limited', (t) => {
  const all = { rule: 'self.list.all(x, self.list.all(y, x == y))' };
  const schema = (limits: JsonSchema) => withRules({ list: { type: 'array', items: text, ...limits } }, all);
  t.deepEqual(errorsOf(schema({ maxItems: 100, items: { type: 'string', maxLength: 50 } })), []);
  t.deepEqual(errorsOf(schema({})), [
    'schema.x-kubernetes-validations[0].rule: Forbidden: estimated rule cost exceeds budget by factor of more than 100x ' +
      '(try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)',
    'schema.x-kubernetes-validations[0].rule: Forbidden: contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema',
    'schema: Forbidden: x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema exceeds budget by factor of more than 100x ' +
      '(try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)',
  ]);
});

test('the cost of a rule on list items is multiplied by the maximum number of items', (t) => {
  const items = withRules({ name: { type: 'string', maxLength: 1000 } }, { rule: "self.name.contains('x')" });
  const schema = (limits: JsonSchema): JsonSchema => ({
    type: 'object',
    properties: { list: { type: 'array', items, ...limits } },
  });
  t.deepEqual(errorsOf(schema({ maxItems: 100 })), []);
  t.regex(
    errorsOf(schema({}))[0]!,
    /^schema\.properties\[list\]\.items\.x-kubernetes-validations\[0\]\.rule: Forbidden: estimated rule cost exceeds/,
  );
});

test('transition rules require correlatable values, and optionalOldSelf requires oldSelf', (t) => {
  const items = withRules({ a: whole }, { rule: 'self.a >= oldSelf.a' });
  const list: JsonSchema = { type: 'array', maxItems: 5, items };
  t.deepEqual(errorsOf({ type: 'object', properties: { list } }), [
    'schema.properties[list].items.x-kubernetes-validations[0].rule: Invalid value: "self.a >= oldSelf.a": ' +
      'oldSelf cannot be used on the uncorrelatable portion of the schema within schema.properties[list]',
  ]);
  const found: JsonSchema = { ...list, 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['a'] };
  t.deepEqual(errorsOf({ type: 'object', properties: { list: found } }), []);
  t.deepEqual(errorsOf(withRules({}, { rule: 'true', optionalOldSelf: true })), [
    'schema.x-kubernetes-validations[0].optionalOldSelf: Invalid value: true: may not be set if oldSelf is not used in rule',
  ]);
});
