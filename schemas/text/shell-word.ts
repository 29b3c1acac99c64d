import { printableLine, printableText } from './printable.js';

/** A backtick would end the command in the text around it. Pages and terminals do not keep this white space. */
const FRAGILE = /[`\t\n]| {2}/;
/** Everything that printf, a shell's history expansion or the text around the command could act on. */
const PRINTF_ESCAPED = /^-|[`\t\n%\\'"!$()]|(?<= ) /g;

const toOctal = (character: string): string => `\\${character.charCodeAt(0).toString(8).padStart(3, '0')}`;
const toHexadecimal = (character: string): string => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;

/** Quotes `text` as a single word of a command that users paste into a shell. It has no backtick, and is one line. */
export function shellWord(text: string): string {
  if (/^[\w@%+=:,./-]+$/.test(text)) return text;
  // A terminal acts on pasted control characters even within quotes. A command substitution drops final line feeds.
  if (printableText(text) !== text || text.endsWith('\n'))
    return `$'${printableLine(text.replace(/[\\'`\t]|(?<= ) /g, toHexadecimal))}'`;
  // Unlike `$'…'`, this works in dash and fish too.
  if (FRAGILE.test(text)) return `"$(printf '${text.replace(PRINTF_ESCAPED, toOctal)}')"`;
  // In fish, a backslash within quotes would escape the closing quote.
  return `'${text.replace(/['\\]/g, "'\\$&'")}'`;
}
