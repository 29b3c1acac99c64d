/** Extracts the reason from a server's error response. Pure. */
import { isJsonObject } from '../../schemas/patch/json-value.js';
import { printableLine } from '../../schemas/text/printable.js';

/** It is stored in a status. */
const EXPLANATION_CHARACTERS_MAX = 200;
/** A longer body is a page, not a message. */
const BODY_CHARACTERS_MAX = 8_192;
/** Shorter parts of a URL are words such as `api`. */
const SECRET_PART = /[\w%.~+-]{6,}/g;

/**
 * Returns the message of a JSON error, or a plain text of one line. Empty for any other body. Each of `secrets` is
 * removed, as are its longer parts, because servers quote a path or a token.
 */
export function explainRefusal(body: string, secrets: readonly string[]): string {
  if (body.length > BODY_CHARACTERS_MAX) return '';
  const parts = secrets.flatMap((secret) => [secret, ...(secret.match(SECRET_PART) ?? [])]);
  const spellings = parts.flatMap((part) => [part, tryDecode(part), encodeURIComponent(part)]).filter(Boolean);
  const redacted = spellings
    .toSorted((a, b) => b.length - a.length)
    .reduce((text, secret) => text.replaceAll(secret, '***'), messageOf(body.trim()));
  return printableLine(redacted).slice(0, EXPLANATION_CHARACTERS_MAX).toWellFormed();
}

function messageOf(body: string): string {
  let json: unknown;
  try {
    json = JSON.parse(body);
  } catch {
    return /^[<{[]|\n/.test(body) ? '' : body;
  }
  const { message, error } = isJsonObject(json) ? json : { message: json, error: undefined };
  return [message, isJsonObject(error) ? error['message'] : error].find((text) => typeof text === 'string') ?? '';
}

function tryDecode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
