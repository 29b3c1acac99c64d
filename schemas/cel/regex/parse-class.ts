import { perlClasses, posixClasses } from './ascii-classes.js';
import { foldCase } from './case-folding.js';
import { type CharacterSet, negated, rangeSet, union } from './character-set.js';
import type { Reader } from './reader.js';
import { PatternError } from './syntax.js';
import { unicodeClass } from './unicode-classes.js';

const LAST = 0x10ffff;
const simple: Readonly<Record<string, number>> = { a: 7, f: 12, t: 9, n: 10, r: 13, v: 11 };

/**
 * Parses an escaped character (`
 * `, `\x41`, `\.`, `\_`). Throws PatternError for an invalid escape.
 */
export function parseEscapedCharacter(reader: Reader): number {
  const { rest } = reader;
  const hex = /^\\x(?:\{([\da-f]+)\}|([\da-f]{2}))/i.exec(rest);
  const code = hex ? Number.parseInt(hex[1] ?? hex[2]!, 16) : LAST + 1;
  if (hex && code <= LAST) {
    reader.at += hex[0].length;
    return code;
  }
  const octal = reader.take(/\\(0[0-7]{0,2}|[1-7][0-7]{1,2})/y);
  if (octal) return Number.parseInt(octal[1]!, 8);
  const letter = reader.take(/\\([aftnrv]|(?![0-9A-Za-z])\p{ASCII})/uy);
  if (letter) return simple[letter[1]!] ?? letter[1]!.charCodeAt(0);
  if (rest === '\\') throw new PatternError('trailing backslash at end of expression', '');
  throw new PatternError('invalid escape sequence', invalidEscapeText(rest));
}

/** The part of an invalid escape that Go quotes in its error. */
function invalidEscapeText(rest: string): string {
  const digits = /^\\x\{([\da-f]*)/i.exec(rest)?.[1];
  if (digits === undefined) return /^\\(?:x.{0,2}|.)/su.exec(rest)![0];
  const significant = digits.replace(/^0+/, '');
  const isTooLarge = Number.parseInt(significant.slice(0, 6), 16) > LAST || significant.length > 6;
  if (!isTooLarge) return /^\\x\{[\da-f]*.?/isu.exec(rest)![0];
  const read = Number.parseInt(significant.slice(0, 6), 16) > LAST ? 6 : 7;
  return rest.slice(0, 3 + digits.length - significant.length + read);
}

const fold = (set: CharacterSet, ignoresCase: boolean) => (ignoresCase ? foldCase(set) : set);

/** Parses `\d`, `\W`, `\pL`, `\P{Greek}` or `\p{^Lu}`. Returns undefined if no such class starts here. */
export function parseNamedClass(reader: Reader, ignoresCase: boolean): CharacterSet | undefined {
  const perl = reader.take(/\\([dswDSW])/y)?.[1];
  if (perl) {
    const set = fold(rangeSet(perlClasses[perl.toLowerCase()]!), ignoresCase);
    return perl === perl.toLowerCase() ? set : negated(set);
  }
  const { rest } = reader;
  const sign = reader.take(/\\([pP])/y)?.[1];
  if (!sign) return undefined;
  const name = reader.takeBetween('{', '}') ?? reader.take(/[^{]/suy)?.[0];
  const seen = rest.slice(0, rest.length - reader.rest.length);
  const set = unicodeClass((name ?? '').replace(/^\^/, ''));
  if (!set) throw new PatternError('invalid character class range', name === undefined ? rest : seen);
  return (sign === 'P') === name!.startsWith('^') ? fold(set, ignoresCase) : negated(fold(set, ignoresCase));
}

/** Parses a class such as `[a-z[:digit:]\d]`, starting at its opening bracket. */
export function parseClass(reader: Reader, ignoresCase: boolean): CharacterSet {
  const whole = reader.rest;
  const isNegated = reader.take(/\[(\^?)/y)![1] === '^';
  const named: CharacterSet[] = [];
  const ranges: CharacterSet[] = [];
  // A leading `]` is a literal.
  for (let first = true; first || !reader.take(/\]/y); first = false) {
    const set = parsePosixClass(reader, ignoresCase) ?? parseNamedClass(reader, ignoresCase);
    if (set) named.push(set);
    else ranges.push(range(reader, whole));
  }
  const set = union([...named, fold(union(ranges), ignoresCase)]);
  return isNegated ? negated(set) : set;
}

function parsePosixClass(reader: Reader, ignoresCase: boolean): CharacterSet | undefined {
  const name = reader.takeBetween('[:', ':]');
  if (name === undefined) return undefined;
  const plain = name.replace(/^\^/, '');
  if (!Object.hasOwn(posixClasses, plain)) throw new PatternError('invalid character class range', `[:${name}:]`);
  const set = fold(rangeSet(posixClasses[plain]!), ignoresCase);
  return plain === name ? set : negated(set);
}

function range(reader: Reader, whole: string): CharacterSet {
  const from = reader.at;
  const first = classCharacter(reader, whole);
  const last = reader.take(/-(?=[^\]])/y) ? classCharacter(reader, whole) : first;
  if (last < first) throw new PatternError('invalid character class range', reader.text.slice(from, reader.at));
  return rangeSet([[first, last]]);
}

function classCharacter(reader: Reader, whole: string): number {
  if (reader.text[reader.at] === '\\') return parseEscapedCharacter(reader);
  const character = reader.take(/./suy);
  if (!character) throw new PatternError('missing closing ]', whole);
  return character[0].codePointAt(0)!;
}
