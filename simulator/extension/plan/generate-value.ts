/** Generates small, plausible values for an OpenAPI schema. The API server decides whether they are valid. */
import type { SeededRandom } from '../../world/seeded-random.js';
import { generateMatch } from './generate-match.js';

export interface ValueSchema {
  readonly type?: string;
  readonly enum?: readonly unknown[];
  readonly default?: unknown;
  readonly format?: string;
  readonly pattern?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly items?: ValueSchema;
  readonly properties?: Readonly<Record<string, ValueSchema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: ValueSchema;
}

const WORDS = ['red', 'green', 'blue', 'amber'];

/** Strings for a field's format or name, so that the children built from them are valid too. */
const TEXTS: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^date-time$/, ['2026-03-01T12:00:00Z', '2026-03-20T00:00:00Z']],
  [/^date$/, ['2026-03-02', '2026-03-20']],
  [/^byte$/, ['cmVk', 'Ymx1ZQ==']],
  [/^uuid/, ['3f2b8c1e-5a47-4d09-9b6e-0c8d7e1f2a34']],
  [/^email$/, ['red@example.test', 'blue@example.test']],
  [/^(ip|ipv4)$/, ['192.0.2.1', '192.0.2.2']],
  [/^ipv6$/, ['2001:db8::1', '2001:db8::2']],
  [/cidr$/, ['192.0.2.0/25', '192.0.2.128/25']],
  [/(uri|url|endpoint)$/, ['https://red.example.test', 'https://blue.example.test']],
  [/(host|hostname|domain)$/, ['red.example.test', 'blue.example.test']],
  [/image$/, ['example.test/app:1', 'example.test/app:2']],
  [/version$/, ['1.0.0', '1.1.0']],
  [/(size|storage|memory|capacity)$/, ['64Mi', '128Mi']],
  [/cpu$/, ['10m', '20m']],
  [/(schedule|cron)$/, ['0 * * * *', '30 2 * * *']],
  [/(duration|timeout|interval|ttl)$/, ['30m', '2h']],
  [/namespace$/, ['default']],
  [/path$/, ['/red', '/blue']],
];

/** The same for numbers. With a period of one second, a correct operator would seem to write endlessly. */
const NUMBERS: readonly (readonly [RegExp, number])[] = [
  [/(^p|P)ort$/, 8080],
  [/(^ms|Ms|[mM]illis(econds)?)$/, 60_000],
  [/(seconds|interval|period|timeout|ttl)$/i, 60],
];
const MATCH_ATTEMPTS = 10;

export function generateValue(schema: ValueSchema, random: SeededRandom, name = ''): unknown {
  if (schema.enum) return random.pick(schema.enum);
  switch (schema.type) {
    case 'object':
      return generateObject(schema, random);
    case 'array':
      return generateArray(schema, random, name);
    case 'integer':
    case 'number':
      return generateNumber(schema, random, name);
    case 'boolean':
      return random.chance(0.5);
    case 'string':
      return generateString(schema, random, name);
    default:
      return schema.default ?? {};
  }
}

function generateObject({ properties, required = [], additionalProperties }: ValueSchema, random: SeededRandom) {
  const fields = additionalProperties
    ? WORDS.slice(0, random.between(0, 2)).map((key) => [key, additionalProperties] as const)
    : Object.entries(properties ?? {}).filter(([name]) => required.includes(name) || random.chance(0.5));
  return Object.fromEntries(fields.map(([name, schema]) => [name, generateValue(schema, random, name)]));
}

/** The items differ if possible, because lists of names or ports rarely allow repetitions. */
function generateArray(
  { items = {}, minItems = 0, maxItems = Infinity }: ValueSchema,
  random: SeededRandom,
  name: string,
) {
  const length = Math.min(maxItems, minItems + random.between(0, 2));
  const values = Array.from({ length }, () => generateValue(items, random, name.replace(/s$/, '')));
  const distinct = [...new Map(values.map((value) => [JSON.stringify(value), value])).values()];
  return distinct.length >= minItems ? distinct : values;
}

function generateNumber(schema: ValueSchema, random: SeededRandom, name: string): number {
  const { type, minimum = -Infinity, maximum = Infinity } = schema;
  const usual = NUMBERS.find(([hint]) => hint.test(name))?.[1];
  const preferred = usual !== undefined && typeof schema.default === 'number' ? schema.default : usual;
  // A count starts at its minimum, because zero is often mishandled.
  const lowest = preferred ?? (minimum === -Infinity ? 1 : minimum);
  const [min, max] = type === 'integer' ? [Math.ceil(minimum), Math.floor(maximum)] : [minimum, maximum];
  return Math.min(max, Math.max(min, Math.ceil(lowest)) + random.between(0, 2));
}

function generateString(schema: ValueSchema, random: SeededRandom, name: string): string {
  const { format, pattern, minLength = 0, maxLength = Infinity } = schema;
  const textsFor = (hint = '') => TEXTS.find(([hints]) => hints.test(hint.toLowerCase()))?.[1];
  const preferred = textsFor(format) ?? textsFor(name);
  const fit = (texts: readonly string[]) =>
    texts.map((text) => text.padEnd(minLength, 'x').slice(0, maxLength)).filter((text) => matches(text, pattern));
  const fallbacks = [...TEXTS.flatMap(([, texts]) => texts), '1', '2', 'RED', 'Red'];
  const defaults = typeof schema.default === 'string' ? [schema.default] : [];
  const choices = [fit(preferred ?? []), defaults, fit(WORDS), fit(fallbacks)].find(({ length }) => length > 0);
  return choices ? random.pick(choices) : (fit(generateMatches(pattern, random))[0] ?? random.pick(WORDS));
}

function generateMatches(pattern: string | undefined, random: SeededRandom): string[] {
  try {
    return Array.from({ length: MATCH_ATTEMPTS }, () => generateMatch(pattern ?? '', random));
  } catch {
    return [];
  }
}

function matches(text: string, pattern = ''): boolean {
  try {
    return new RegExp(pattern).test(text);
  } catch {
    return true; // RE2 syntax that JavaScript lacks.
  }
}
