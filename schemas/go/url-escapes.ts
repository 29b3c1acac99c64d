/** Percent-encoding as in Go's `net/url`, where an escape may stand for any byte, valid UTF-8 or not. */
import { quoted } from './quote.js';

/** The bytes that Go escapes in each part of a URL. */
const ESCAPED = {
  path: /[^\w\-.~$&+,/:;=@]/g,
  fragment: /[^\w\-.~$&+,/:;=?@!()*]/g,
  user: /[^\w\-.~$&+,;=]/g,
  host: /[^\w\-.~!$&'()*+,;=:[\]<>"]/g,
};

/** The bytes that the text stands for, one character each. */
function bytesOf(text: string): string {
  const bytes = Buffer.from(text).toString('latin1');
  return bytes.replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}

/** Invalid UTF-8 becomes U+FFFD. The text must have passed `escapeError`. */
export function unescapeText(text: string): string {
  if (!text.includes('%')) return text;
  try {
    return decodeURIComponent(text.toWellFormed()); // Much faster, but it refuses invalid UTF-8.
  } catch {
    return Buffer.from(bytesOf(text), 'latin1').toString();
  }
}

/** The text with exactly the escapes that Go would write in that part of a URL. */
export function normalizeEscapes(text: string, part: keyof typeof ESCAPED): string {
  const hex = (byte: string) => byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0');
  return bytesOf(text).replace(ESCAPED[part], (byte) => `%${hex(byte)}`);
}

const BAD_ESCAPE = /%(?![\da-f]{2})/i;
/** A host may escape only `%` and bytes outside ASCII. */
const BAD_IN_HOST = /%(?!25|[89a-f][\da-f])|[ #/?@\\^`{|}]/i;
/** An IPv6 zone may escape only `%`, a space, and characters that need no escape. */
const BAD_IN_ZONE = /%(?!2[0-24-9a-e]|3[\da-e]|4[1-9a-f]|5[\dabdf]|6[1-9a-f]|7[\dae])|[ #/?@\\^`{|}]/i;

/** Go's error for the first bad escape or character; undefined if there is none. */
export function escapeError(text: string, part?: 'host' | 'zone'): string | undefined {
  const invalid = (part === 'host' ? BAD_IN_HOST : part === 'zone' ? BAD_IN_ZONE : BAD_ESCAPE).exec(text);
  if (!invalid) return undefined;
  if (invalid[0] !== '%') return `invalid character ${quoted(invalid[0])} in host name`;
  return `invalid URL escape ${quoted(text.slice(invalid.index, invalid.index + 3))}`;
}

const QUERY_PAIRS_MAX = 10_000;

/** Go's `URL.Query`, which skips pairs that have a semicolon or a bad escape. */
export function parseQuery(query: string): Map<string, string[]> {
  const values = new Map<string, string[]>();
  const pairs = query.replaceAll('+', ' ').split('&', QUERY_PAIRS_MAX + 1);
  if (pairs.length > QUERY_PAIRS_MAX) return values;
  for (const pair of pairs) {
    if (pair === '' || pair.includes(';') || BAD_ESCAPE.test(pair)) continue;
    const equals = pair.includes('=') ? pair.indexOf('=') : pair.length;
    const key = unescapeText(pair.slice(0, equals));
    if (!values.has(key)) values.set(key, []);
    values.get(key)!.push(unescapeText(pair.slice(equals + 1)));
  }
  return values;
}
