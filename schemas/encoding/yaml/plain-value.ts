/**
 * Resolves the type of a plain scalar like Kubernetes' YAML library: YAML 1.1, except that `22:30` and dates stay
 * strings.
 */
import { type ExactNumber, wholeNumber } from '../../json/exact-number.js';

export type PlainValue =
  | { readonly type: 'null'; readonly value: null }
  | { readonly type: 'bool'; readonly value: boolean }
  /** `uint` is for values beyond int64. */
  | { readonly type: 'int' | 'uint' | 'float'; readonly value: number | ExactNumber }
  | { readonly type: 'str'; readonly value: string };

const WORDS: ReadonlyMap<string, PlainValue> = new Map([
  ...words(['', '~', 'null', 'Null', 'NULL'], { type: 'null', value: null }),
  ...words(['y', 'Y', 'yes', 'Yes', 'YES', 'on', 'On', 'ON'], { type: 'bool', value: true }),
  ...words(['true', 'True', 'TRUE'], { type: 'bool', value: true }),
  ...words(['n', 'N', 'no', 'No', 'NO', 'off', 'Off', 'OFF'], { type: 'bool', value: false }),
  ...words(['false', 'False', 'FALSE'], { type: 'bool', value: false }),
  ...words(['.nan', '.NaN', '.NAN'], { type: 'float', value: Number.NaN }),
  ...words(['.inf', '.Inf', '.INF', '+.inf', '+.Inf', '+.INF'], { type: 'float', value: Number.POSITIVE_INFINITY }),
  ...words(['-.inf', '-.Inf', '-.INF'], { type: 'float', value: Number.NEGATIVE_INFINITY }),
]);
const WORD_LENGTH_MAX = 5;

function words(texts: readonly string[], value: PlainValue): [string, PlainValue][] {
  return texts.map((text) => [text, value]);
}

const MAYBE_NUMBER = /^[-+.\d]/;
const SHORT = /^(?:0|-?[1-9]\d{0,14})$/;
/** A leading zero means octal, as `0o` does. */
const WHOLE = /^([-+]?)(?:0([xX][\da-fA-F]+|[bB][01]+|[oO]?[0-7]+)|(0|[1-9]\d*))$/;
const FLOAT = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?$/;

const ODD_UNDERSCORE = /(?<!\d)_|_(?!\d)/;

export function plainValue(text: string): PlainValue {
  const word = text.length <= WORD_LENGTH_MAX ? WORDS.get(text) : undefined;
  return word ?? (MAYBE_NUMBER.test(text) ? numberOf(text) : undefined) ?? { type: 'str', value: text };
}

function numberOf(text: string): PlainValue | undefined {
  if (SHORT.test(text)) return { type: 'int', value: Number(text) };
  // If the number starts with a dot, underscores must be between digits.
  if (text.startsWith('.') && ODD_UNDERSCORE.test(text)) return undefined;
  const digits = text.replaceAll('_', '');
  const whole = parseWhole(digits);
  if (whole) return whole;
  const value = FLOAT.test(digits) ? Number(digits) : Number.NaN;
  return Number.isFinite(value) ? { type: 'float', value } : undefined;
}

/** Enough for 64 binary digits with leading zeros. Converting longer text to a bigint would be slow. */
const WHOLE_LENGTH_MAX = 100;
const INT64_MIN = -(2n ** 63n);
const INT64_MAX = 2n ** 63n - 1n;
const UINT64_MAX = 2n ** 64n - 1n;

/**
 * Also returns undefined on 64-bit overflow. Such a number is then a float if it is decimal, and a string otherwise.
 */
function parseWhole(digits: string): PlainValue | undefined {
  const found = digits.length <= WHOLE_LENGTH_MAX ? WHOLE.exec(digits) : null;
  if (!found) return undefined;
  const [, sign = '', based, decimal] = found;
  const size = BigInt(decimal ?? `0${/^\d/.test(based!) ? 'o' : ''}${based}`);
  const value = sign === '-' ? -size : size;
  if (value < INT64_MIN || value > (sign === '' ? UINT64_MAX : INT64_MAX)) return undefined;
  return { type: value > INT64_MAX ? 'uint' : 'int', value: wholeNumber(String(value)) };
}
