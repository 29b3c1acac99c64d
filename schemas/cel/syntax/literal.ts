import { INT_MAX, INT_MIN } from '../values/numbers.js';
import { Uint, type Value } from '../values/value.js';
import { unquote, unquoteBytes } from './string-literal.js';
import type { TokenKind } from './tokens.js';

/** The error message for an invalid literal. */
export function badLiteral(kind: TokenKind): string {
  if (kind === 'string' || kind === 'bytes') return 'unable to unescape string';
  return `invalid ${kind === 'float' ? 'double' : kind} literal`;
}

/** Returns undefined for a number that overflows its type, and for a string with an invalid escape. */
export function literalValue(kind: TokenKind, text: string): Value | undefined {
  if (kind === 'string') return unquote(text);
  if (kind === 'bytes') return unquoteBytes(text.slice(1));
  if (kind === 'name') return text === 'null' ? null : text === 'true';
  if (kind === 'float') return Number.isFinite(Number(text)) ? Number(text) : undefined;
  const size = BigInt(text.replace(/^-|[uU]$/g, ''));
  const value = text.startsWith('-') ? -size : size;
  if (kind === 'int') return value >= INT_MIN && value <= INT_MAX ? value : undefined;
  return value < 2n ** 64n ? new Uint(value) : undefined;
}
