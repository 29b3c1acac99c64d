import test from 'ava';
import { generateValue, type ValueSchema } from '../../../simulator/extension/plan/generate-value.js';
import { SeededRandom } from '../../../simulator/world/seeded-random.js';

const valuesOf = (schema: ValueSchema, name = '') =>
  Array.from({ length: 10 }, (_, seed) => generateValue(schema, new SeededRandom(seed), name));

test('generated strings match their pattern', (t) => {
  const patterns = [
    '^(EU|US)-[A-Z]{2,3}-\\d{4}$',
    '^arn:aws:iam::\\d{12}:role/.+$',
    '^sha256:[a-f0-9]{64}$',
    '^v\\d+\\.\\d+(?:\\.\\d+)?$',
    '^#[^\\s#]{3,}$',
    '^(?<unit>\\d+(ms|s))+!$',
    '^s3://[a-z0-9][-a-z0-9.]*?/\\w+$',
  ];
  for (const pattern of patterns)
    for (const value of valuesOf({ type: 'string', pattern })) t.regex(value as string, new RegExp(pattern));
});

test('a pattern that JavaScript cannot parse still yields a string', (t) => {
  for (const pattern of ['(?i)^red$', '[', '\\p{Unknown}{3}', '((a{999}){999}){999}!'])
    t.is(typeof valuesOf({ type: 'string', pattern })[0], 'string');
});

test('generated numbers stay within their bounds, and counts include the minimum', (t) => {
  const distinct = (schema: ValueSchema, name?: string) =>
    [...new Set(valuesOf(schema, name) as number[])].sort((a, b) => a - b);
  t.deepEqual(distinct({ type: 'number', minimum: 0.1, maximum: 0.9 }), [0.9]);
  t.deepEqual(distinct({ type: 'integer', minimum: 0, maximum: 1 }, 'replicas'), [0, 1]);
  t.deepEqual(distinct({ type: 'integer', maximum: -5 }), [-5]);
  t.deepEqual(distinct({ type: 'integer', minimum: 1 }, 'intervalSeconds'), [60, 61, 62]);
  t.deepEqual(distinct({ type: 'integer', minimum: 1, maximum: 1023 }, 'port'), [1023]);
});
