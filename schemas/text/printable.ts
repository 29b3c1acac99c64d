/** Makes untrusted text safe to print in a terminal. Pure. */

/** Control characters except the tab and the line feed, and the characters that reorder or break a line. */
// oxlint-disable-next-line no-control-regex
const UNSAFE = /[\0-\x08\x0b-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069]/g;

function escaped(character: string): string {
  const digits = character.charCodeAt(0).toString(16);
  return character < ' ' ? `\\x${digits.padStart(2, '0')}` : `\\u${digits.padStart(4, '0')}`;
}

/**
 * Shows those characters as escapes, such as `\x1b`. Idempotent. JSON keeps its meaning, because the characters that
 * JSON.stringify leaves get JSON's escapes.
 */
export const printableText = (text: string): string => text.replace(UNSAFE, escaped);

/** Also escapes line feeds, so that the text cannot imitate other lines. */
export const printableLine = (text: string): string => printableText(text).replaceAll('\n', escaped);
