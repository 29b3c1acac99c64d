/** Makes untrusted text safe to print in a terminal. */

/** Control characters except the tab, and the characters that reorder or break a line. */
const UNSAFE = /(?!\t)[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu;

const escaped = (character: string) => character.charCodeAt(0).toString(16).padStart(4, '0');

/** Shows those characters as escapes, such as `\x1b`. The result is one line. */
export const printable = (text: string): string =>
  text.replace(UNSAFE, (character) =>
    character < '\u0100' ? `\\x${escaped(character).slice(2)}` : `\\u${escaped(character)}`,
  );

/** JSON on one line, in which those characters are escaped too. JSON.stringify leaves DEL and the C1 controls. */
export const printableJson = (value: unknown): string =>
  JSON.stringify(value).replace(UNSAFE, (character) => `\\u${escaped(character)}`);

/** Sequences that only set colors. They are dropped, because showing them would make colored logs unreadable. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the escape character is the subject
const COLORS = /\x1b\[[0-9;]{0,40}m/g; // oxlint-disable-line no-control-regex

/** Like `printable`, but drops colors and the carriage return that ends a terminal's lines. */
export const printableLogLine = (text: string): string => printable(text.replace(/\r$/, '').replace(COLORS, ''));
