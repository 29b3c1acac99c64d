/** Parses the escape sequence after a backslash in a double-quoted scalar. */
import type { Cursor } from './cursor.js';
import { lineEnds } from './gap-text.js';

const ESCAPES: Readonly<Record<string, string>> = {
  '0': '\0',
  a: '\x07',
  b: '\b',
  t: '\t',
  '\t': '\t',
  n: '\n',
  v: '\v',
  f: '\f',
  r: '\r',
  e: '\x1b',
  ' ': ' ',
  '"': '"',
  "'": "'",
  '/': '/',
  '\\': '\\',
  N: '\u0085',
  _: '\u00a0',
  L: '\u2028',
  P: '\u2029',
};
const CODE_LENGTHS: Readonly<Record<string, number>> = { x: 2, u: 4, U: 8 };
const CODE_POINT_MAX = 0x10ffff;

export function escapedText(cursor: Cursor): string {
  if (cursor.isAtLineEnd) {
    cursor.nextLine();
    return lineEnds(cursor, 0);
  }
  const { char = '' } = cursor;
  cursor.at++;
  if (Object.hasOwn(ESCAPES, char)) return ESCAPES[char]!;
  if (!Object.hasOwn(CODE_LENGTHS, char)) cursor.fail('found unknown escape character');
  const digits = cursor.text.slice(cursor.at, cursor.at + CODE_LENGTHS[char]!);
  if (!/^[\da-f]+$/i.test(digits) || digits.length < CODE_LENGTHS[char]!)
    cursor.fail('did not find expected hexadecimal number');
  cursor.at += digits.length;
  const code = Number.parseInt(digits, 16);
  return code <= CODE_POINT_MAX
    ? String.fromCodePoint(code)
    : cursor.fail('found invalid Unicode character escape code');
}
