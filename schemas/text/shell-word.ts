import { printableLine, printableText } from './printable.js';

/** Quotes `text` as a single word of a command that users paste into a shell. */
export function shellWord(text: string): string {
  if (/^[\w@%+=:,./-]+$/.test(text)) return text;
  // A terminal acts on pasted control characters even within quotes.
  if (printableText(text) !== text)
    return `$'${printableLine(text.replaceAll('\\', '\\x5c').replaceAll("'", '\\x27'))}'`;
  // In fish, a backslash within quotes would escape the closing quote.
  return `'${text.replace(/['\\]/g, "'\\$&'")}'`;
}
