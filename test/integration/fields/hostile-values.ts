/** Long, deep and malformed values, by title. */
import { api } from '../../../schemas/limits.js';
import { isJsonObject } from '../../../schemas/patch/json-value.js';
import type { Schema } from './writable-fields.js';

type Values = Readonly<Record<string, unknown>>;

/** At this length, quadratic work takes seconds. */
const TEXT_LENGTH = 60_000;
/** Leaves room for the rest of the object. */
export const BODY_BYTES = api.requestBytesMax - 10_000;
/** Just within what the decoder allows. */
const DEPTH = api.anyDepthMax - 20;

export function hostileTexts(length = TEXT_LENGTH): Readonly<Record<string, string>> {
  const run = (unit: string, share = 1) => unit.repeat((length * share) / unit.length);
  return {
    'long digits': run('1'),
    'long runs that end badly': `${run('1', 0.5)}${run(' ', 0.5)}!`,
    'a long path': run('/a.b-c'),
    'a long enumeration': `${run('1,')}1`,
    'deep brackets': run('[', 0.5) + run(']', 0.5),
    'unclosed references': run('$('),
    'control characters': '\0\r\n\u001b[2J\ud800"\\%zz{{../',
    'an inherited property': 'constructor',
    'an explosive pattern': '((((){1000}){1000}){1000}){1000}',
  };
}

const nested = (open: string, close: string): unknown => JSON.parse(`${open.repeat(DEPTH)}{}${close.repeat(DEPTH)}`);

export const TEXTS = hostileTexts();
export const LONGEST_TEXT = 'a'.repeat(BODY_BYTES);
const ENCODED = Object.fromEntries(
  Object.entries(TEXTS).map(([title, text]) => [`${title} in base64`, Buffer.from(text).toString('base64')]),
);
const NUMBERS = { 'a negative number': -1, 'the largest int32': 2 ** 31 - 1, 'a large int64': 9e18 };
const TIMES = { 'the first year': '0000-01-01T00:00:00.000000Z', 'the last year': '9999-12-31T23:59:59.000000-23:59' };
const KEYS = {
  'a long key': { [TEXTS['long digits']!]: '1' },
  'inherited keys': JSON.parse('{"constructor":"1234","toString":"1234","toJSON":"1234"}'),
  'the key __proto__': JSON.parse('{"__proto__":"1234"}'),
};
const SHAPES = { null: null, 'a deep object': nested('{"f:a":', '}') };
const DEEP_LIST = nested('[', ']');

/** Returns the values that are cheap to send. */
export function hostileValues({ type, format, properties }: Schema): Values {
  if (type === 'array') return { 'a deep list': DEEP_LIST, 'an empty list': [] };
  if (type === 'object') return { ...SHAPES, ...(!properties && KEYS) };
  if (type === 'boolean') return { ...SHAPES, true: true };
  if (type === 'integer' || type === 'number') return { ...SHAPES, ...NUMBERS };
  const formatted = format === 'byte' ? ENCODED : format === 'date-time' ? TIMES : {};
  return { ...SHAPES, ...TEXTS, ...formatted, ...(!type && { ...NUMBERS, 'a large exponent': '9e999999999' }) };
}

/** Returns a variant of a valid item that does not collide with the other variants. */
export function variant(item: unknown, index: number, key = ''): unknown {
  if (index === 0) return item;
  if (isJsonObject(item)) {
    const copy = { ...item };
    for (const name in copy)
      if (typeof copy[name] !== 'object' || name === 'metadata') copy[name] = variant(copy[name], index, name);
    return copy;
  }
  if (typeof item === 'number') return /^$|port$/i.test(key) ? 1 + ((item + index) % 65_535) : item;
  if (typeof item !== 'string') return item;
  if (item === '192.0.2.1') return `2001:db8::${1 + (index >> 12)}:${(index & 0xfff).toString(16)}`;
  return /\b[xc]$/.test(item) ? item + index : item;
}

/** Fills a list or map with `count` items. */
export function filled(isList: boolean, count: number, itemAt: (index: number) => unknown, prefix = 'x'): unknown {
  const items = Array.from({ length: count }, (_, index) => itemAt(index));
  return isList ? items : Object.fromEntries(items.map((item, index) => [prefix + index, item]));
}
