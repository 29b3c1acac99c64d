/**
 * Keeps repeated impersonation headers as separate values. Node joins them with commas, which a group name may contain.
 */
import type { RequestHeaders } from '../api-request.js';

const PREFIX = 'impersonate-';
const USER = 'impersonate-user';
const FIRST_LETTER = PREFIX.charCodeAt(0);
/** The ASCII bit that distinguishes lower case from upper case. */
const SMALL = 0x20;

/**
 * `raw` alternates names and values; scanning it costs a tenth of scanning `headers`. Returns `headers` unchanged if
 * there is no impersonation header. Otherwise the result always has `impersonate-user`, possibly empty, so that callers
 * need to check only that header.
 */
export function withOwnLines<H extends RequestHeaders>(headers: H, raw: readonly string[]): H {
  for (let i = 0; i < raw.length; i += 2) if (isOfImpersonation(raw[i]!)) return separateHeaders(headers, raw);
  return headers;
}

/** Raw names are lower case in HTTP/2, but keep the client's case in HTTP/1.1. */
const isOfImpersonation = (name: string): boolean =>
  name.length > PREFIX.length && (name.charCodeAt(0) | SMALL) === FIRST_LETTER && name.toLowerCase().startsWith(PREFIX);

function separateHeaders<H extends RequestHeaders>(headers: H, raw: readonly string[]): H {
  const names = Object.keys(headers).filter((name) => name.startsWith(PREFIX));
  const lines = names.map((name) => [name, raw.filter((_, i) => i % 2 === 1 && raw[i - 1]!.toLowerCase() === name)]);
  return { ...headers, [USER]: '', ...Object.fromEntries(lines) };
}
