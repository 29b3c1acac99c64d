import { trimSpace } from '../../go/strings.js';
import { Failure } from '../values/failure.js';
import { ItemList, type ListValue } from '../values/list-value.js';
import type { Meter } from '../values/meter.js';
import { shortText } from '../values/short-text.js';
import { affixCost, containsCost, PER_CHARACTER, stringCost, listScanCost, sameSizeCost } from './costs.js';
import { format } from './format-text.js';
import type { Cost, Definition } from './overload.js';
import { joinedSize, replacedSize } from './text-sizes.js';

const SURROGATE = /[\ud800-\udfff]/;

/** Makes a string indexable by code point. Returns the string itself in the common case that it has no surrogates. */
function pointsOf(text: string): string | string[] {
  return SURROGATE.test(text) ? Array.from(text) : text;
}

const joinPoints = (points: string | string[]) => (typeof points === 'string' ? points : points.join(''));

function outOfRange(index: bigint): never {
  throw new Failure(`index out of range: ${index}`);
}

function charAt(text: string, index: bigint, meter: Meter): string {
  meter.chargeText(text.length);
  const points = pointsOf(text);
  if (index < 0n || index > points.length) outOfRange(index);
  return points[Number(index)] ?? '';
}

function substring(text: string, start: bigint, end?: bigint): string {
  const points = pointsOf(text);
  const to = end ?? BigInt(points.length);
  if (end !== undefined && start > end) {
    throw new Failure(`invalid substring range. start: ${start}, end: ${end}`);
  }
  if (start < 0n || start > points.length) outOfRange(start);
  if (to < 0n || to > points.length) outOfRange(to);
  return joinPoints(points.slice(Number(start), Number(to)));
}

/** The code point index of `part`, or -1. */
function indexOf(text: string, part: string, from: bigint): bigint {
  if (from < 0n) outOfRange(from);
  const points = pointsOf(text);
  if (part === '') return from > points.length ? BigInt(points.length) : from;
  if (from >= points.length) return -1n;
  const offset = typeof points === 'string' ? Number(from) : joinPoints(points.slice(0, Number(from))).length;
  return inPoints(text, points, text.indexOf(part, offset));
}

function lastIndexOf(text: string, part: string, from?: bigint): bigint {
  const points = pointsOf(text);
  if (from === undefined) return inPoints(text, points, text.lastIndexOf(part));
  if (from < 0n) outOfRange(from);
  if (part === '') return from > points.length ? BigInt(points.length) : from;
  if (from >= points.length) return -1n;
  const offset = typeof points === 'string' ? Number(from) : joinPoints(points.slice(0, Number(from))).length;
  return inPoints(text, points, text.lastIndexOf(part, offset));
}

function inPoints(text: string, points: string | string[], offset: number): bigint {
  return BigInt(offset < 0 || typeof points === 'string' ? offset : Array.from(text.slice(0, offset)).length);
}

/** Like Go's strings.SplitN: the last part holds the unsplit remainder. */
function split(text: string, separator: string, limit = -1n): ListValue {
  if (limit === 0n) return new ItemList([]);
  const parts = separator === '' ? Array.from(text) : text.split(separator);
  if (limit < 0n || parts.length <= limit) return new ItemList(parts);
  const count = Number(limit) - 1;
  return new ItemList([...parts.slice(0, count), parts.slice(count).join(separator)]);
}

function replace(args: readonly [string, string, string, bigint?], meter: Meter): string {
  const [text, old, by, limit = -1n] = args;
  if (limit === 0n || old === by) return text;
  const parts = old === '' ? ['', ...Array.from(text), ''] : text.split(old);
  const count = limit < 0n ? parts.length - 1 : Math.min(Number(limit), parts.length - 1);
  meter.chargeText(text.length + count * by.length); // The result can be far longer than the input.
  const head = parts.slice(0, count + 1).join(by);
  return count + 1 === parts.length ? head : head + old + parts.slice(count + 1).join(old);
}

const ASCII = /^[\0-\x7f]*$/;

const lowerAscii = (text: string) =>
  ASCII.test(text) ? text.toLowerCase() : text.replace(/[A-Z]+/g, (part) => part.toLowerCase());
const upperAscii = (text: string) =>
  ASCII.test(text) ? text.toUpperCase() : text.replace(/[a-z]+/g, (part) => part.toUpperCase());

function join(list: ListValue, separator: string, meter: Meter): string {
  const texts: string[] = [];
  for (let i = 0; i < list.size; i++) {
    const text = list.at(i);
    if (typeof text !== 'string') throw new Failure(`join: invalid input: ${shortText(text)}`);
    meter.charge(Math.max((text.length + separator.length) * 2 * PER_CHARACTER, PER_CHARACTER));
    texts.push(text);
  }
  return texts.join(separator);
}

const escapes: Readonly<Record<string, string>> = {
  '\x07': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
  '\\': '\\\\',
  '"': '\\"',
};

/** Wraps the text in double quotes, with CEL's escapes. */
// oxlint-disable-next-line no-control-regex
const quote = (text: string) => `"${text.replace(/[\x07\b\f\n\r\t\v\\"]/g, (character) => escapes[character]!)}"`;

const twoPassCost: Cost = stringCost(0, 2);
const splitCost: Cost = {
  ...twoPassCost,
  resultSize: (call) => ({ min: 0, max: call.literal(2, call.size(0).max) }),
};
const replaceCost: Cost = { ...twoPassCost, resultSize: replacedSize };
/** At run time, `join` charges per item. */
const joinCost: Cost = { ...joinedSize, actual: () => 0 };
const quoteCost: Cost = {
  ...stringCost(0),
  resultSize: (call) => ({ min: call.size(0).min + 2, max: call.size(0).max * 2 + 2 }),
};

export const stringFunctions: readonly Definition[] = [
  ['string contains(string): bool', ([text, part]) => text.includes(part), containsCost],
  ['string startsWith(string): bool', ([text, part]) => text.startsWith(part), affixCost],
  ['string endsWith(string): bool', ([text, part]) => text.endsWith(part), affixCost],
  ['string charAt(int): string', ([text, index], meter) => charAt(text, index, meter)],
  ['string indexOf(string): int', ([text, part]) => indexOf(text, part, 0n), listScanCost],
  ['string indexOf(string, int): int', ([text, part, from]) => indexOf(text, part, from), listScanCost],
  ['string lastIndexOf(string): int', ([text, part]) => lastIndexOf(text, part), listScanCost],
  ['string lastIndexOf(string, int): int', ([text, part, from]) => lastIndexOf(text, part, from), listScanCost],
  ['string lowerAscii(): string', ([text]) => lowerAscii(text), sameSizeCost],
  ['string upperAscii(): string', ([text]) => upperAscii(text), sameSizeCost],
  [
    'string replace(string, string): string',
    (args, meter) => replace(args as [string, string, string], meter),
    replaceCost,
  ],
  [
    'string replace(string, string, int): string',
    (args, meter) => replace(args as [string, string, string, bigint], meter),
    replaceCost,
  ],
  ['string split(string): list(string)', ([text, separator]) => split(text, separator), splitCost],
  ['string split(string, int): list(string)', ([text, separator, limit]) => split(text, separator, limit), splitCost],
  ['string substring(int): string', ([text, start]) => substring(text, start), sameSizeCost],
  ['string substring(int, int): string', ([text, start, end]) => substring(text, start, end), sameSizeCost],
  ['string trim(): string', ([text]) => trimSpace(text), sameSizeCost],
  ['string format(list(dyn)): string', ([text, values], meter) => format(text, values, meter), stringCost(0)],
  ['strings.quote(string): string', ([text]) => quote(text), quoteCost],
  ['list(string) join(): string', ([list], meter) => join(list, '', meter), joinCost],
  ['list(string) join(string): string', ([list, separator], meter) => join(list, separator, meter), joinCost],
];
