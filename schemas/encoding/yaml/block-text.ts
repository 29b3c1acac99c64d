/** Parses block scalars: `|` keeps line breaks, and `>` folds them into spaces. */
import type { Cursor } from './cursor.js';

/** The chomping and indentation indicators, optionally followed by a comment. */
const HEADER = /(?:([-+])([0-9])?|([0-9])([-+])?)?[ \t]*(?:#[^\n\u2028\u2029]*)?/y;

export function blockText(cursor: Cursor): string {
  const isFolded = cursor.char === '>';
  cursor.at++;
  const [, before, digitAfter, digitBefore, after] = cursor.match(HEADER)!;
  const digit = digitAfter ?? digitBefore;
  if (digit === '0') cursor.fail('found an indentation indicator equal to 0');
  if (cursor.char !== undefined && !cursor.isAtLineEnd) cursor.fail('did not find expected comment or line break');
  cursor.nextLine();
  cursor.mayBeKey = true;
  const indent = digit === undefined ? undefined : Math.max(cursor.indent, 0) + Number(digit);
  return readLines(cursor, isFolded, before ?? after, indent);
}

function readLines(cursor: Cursor, isFolded: boolean, chomping: string | undefined, given: number | undefined): string {
  const first = emptyLines(cursor, given);
  const { indent } = first;
  let { ends } = first;
  let text = '';
  let lineEnd = '';
  let wasIndented = false;
  while (cursor.column === indent && cursor.char !== undefined) {
    const isIndented = cursor.isAtBlank;
    // More-indented lines keep their line breaks.
    const isJoined = isFolded && lineEnd === '\n' && !wasIndented && !isIndented;
    text += `${isJoined ? (ends === '' ? ' ' : '') : lineEnd}${ends}${cursor.restOfLine()}`;
    wasIndented = isIndented;
    lineEnd = cursor.nextLine();
    ({ ends } = emptyLines(cursor, indent));
  }
  if (chomping === '-') return text;
  return chomping === '+' ? text + lineEnd + ends : text + lineEnd;
}

/**
 * Skips empty lines and the indentation of the next non-empty one. Without a `given` indentation, that line determines
 * it.
 */
function emptyLines(cursor: Cursor, given: number | undefined): { indent: number; ends: string } {
  let ends = '';
  let widest = 0;
  for (;;) {
    while (cursor.char === ' ' && (given === undefined || cursor.column < given)) cursor.at++;
    widest = Math.max(widest, cursor.column);
    if (cursor.char === '\t' && (given === undefined || cursor.column < given))
      cursor.fail('found a tab character where an indentation space is expected');
    if (!cursor.isAtLineEnd) break;
    ends += cursor.nextLine();
  }
  return { indent: given ?? Math.max(widest, cursor.indent + 1, 1), ends };
}
