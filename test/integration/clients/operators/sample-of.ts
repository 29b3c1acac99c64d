/** Generates a small value that a structural schema accepts, from the schema alone. */
import type { JsonSchema } from '../../../../schemas/custom/definition.js';

const deepest = 40;
const texts = [
  'a',
  'A',
  'a.example.test',
  'a/b',
  'a:b',
  '1',
  '1s',
  '10.0.0.1',
  '10.0.0.0/8',
  'https://a.example.test',
  '/a',
  'example.test/a',
  '{{a}}',
  '@daily',
];

const byFormat: Readonly<Record<string, string>> = {
  'date-time': '2026-01-01T00:00:00Z',
  date: '2026-01-01',
  byte: 'YQ==',
  duration: '1s',
  ipv4: '10.0.0.1',
  uri: 'https://a.example.test',
  uuid: '6b7fb0de-5d10-4a1c-9a6f-4f0f4a1b2c3d',
};

/**
 * Generates only required fields, and leaves those with a default to the server. It ignores CEL rules, which may reject
 * the result. `steps` limits the depth.
 */
export function sampleOf(schema: JsonSchema, steps = deepest): unknown {
  if (schema.default !== undefined) return schema.default;
  if (schema.enum) return schema.enum[0];
  if (schema['x-kubernetes-int-or-string']) return 1;
  switch (schema.type) {
    case 'string':
      return textOf(schema);
    case 'integer':
    case 'number':
      return Math.max(schema.minimum ?? 1, Math.min(1, schema.maximum ?? 1));
    case 'boolean':
      return true;
    case 'array':
      return Array.from({ length: schema.minItems ?? 0 }, () => sampleOf(schema.items ?? {}, steps - 1));
    default:
      return steps === 0 ? {} : objectOf(schema, steps);
  }
}

function objectOf(schema: JsonSchema, steps: number): Record<string, unknown> {
  const properties = schema.properties ?? {};
  const wanted = new Set(requiredIn(schema).filter((name) => properties[name]?.default === undefined));
  for (const name of Object.keys(properties)) if (wanted.size < (schema.minProperties ?? 0)) wanted.add(name);
  const sample: Record<string, unknown> = {};
  for (const name of wanted) sample[name] = sampleOf(properties[name] ?? {}, steps - 1);
  if (schema['x-kubernetes-embedded-resource'])
    Object.assign(sample, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' } });
  return sample;
}

/** Uses the first alternative of `oneOf` and `anyOf`. */
function requiredIn({ required = [], oneOf, anyOf, allOf = [] }: JsonSchema): string[] {
  const parts = [oneOf?.[0], anyOf?.[0], ...allOf].filter((part) => part !== undefined);
  return [...required, ...parts.flatMap(requiredIn)];
}

function textOf({ format = '', pattern, minLength = 0 }: JsonSchema): string {
  const text = byFormat[format] ?? texts.find((text) => !pattern || new RegExp(pattern, 'u').test(text)) ?? 'a';
  return text.padEnd(minLength, 'a');
}
