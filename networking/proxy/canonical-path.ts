/** Normalizes paths for route matching. HAProxy applies the same normalization to each request, in `paths.lua`. */
import type { PathMatch } from './routing-table.js';

/** Bytes that stay percent-encoded: all except the characters that RFC 3986 allows in a path. */
const ENCODED = /[^\w!$&'()*+,./:;=@~-]/g;

const percentEncode = (byte: string): string => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
/** One character per byte. It avoids Buffer, because the dashboard traces URLs in the browser. */
const utf8Bytes = (text: string): string =>
  text.replaceAll(/[^ -~]/gu, (character) => String.fromCharCode(...new TextEncoder().encode(character)));

/**
 * Decodes all escapes, merges slashes, resolves dot segments, and encodes characters not allowed in a path. Idempotent.
 */
export function canonicalPath(path: string): string {
  const decoded = utf8Bytes(path).replaceAll(/%[\da-f]{2}/gi, (hex) =>
    String.fromCharCode(Number.parseInt(hex.slice(1), 16)),
  );
  const segments: string[] = [];
  for (const segment of decoded.split('/')) {
    if (segment === '..') segments.pop();
    else if (segment !== '' && segment !== '.') segments.push(segment);
  }
  if (/\/\.{0,2}$/.test(decoded)) segments.push('');
  return `/${segments.join('/')}`.replaceAll(ENCODED, percentEncode);
}

/** Converts a rule's path so that it matches canonical paths. In a regular expression, `\x20` becomes `%20`. */
export function canonicalPathMatch(path: PathMatch): PathMatch {
  if (path.kind !== 'regex') return { ...path, value: canonicalPath(path.value) };
  const value = path.value.replaceAll(/\\x(20|[89a-f][\da-f])/gi, (_, hex: string) => `%${hex.toUpperCase()}`);
  return { ...path, value };
}

/** Percent-encodes spaces and non-ASCII characters only, so that regular expressions and URLs keep their syntax. */
export const encodeNonAscii = (text: string): string => utf8Bytes(text).replaceAll(/[ \x80-\xff]/g, percentEncode);

export const escapeRegex = (text: string): string => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&');
