/** Texts of several lines after `|`, which keeps their line ends, or `>`, which makes spaces of them. */
import type { Cursor } from './cursor.js';

/** What stays of the line ends at the end of the text, and how far it is indented; then maybe a comment. */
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
    // Lines that are indented further keep their line ends.
    const isJoined = isFolded && lineEnd === '\n' && !wasIndented && !isIndented;
    text += `${isJoined ? (ends === '' ? ' ' : '') : lineEnd}${ends}${cursor.restOfLine()}`;
    wasIndented = isIndented;
    lineEnd = cursor.nextLine();
    ({ ends } = emptyLines(cursor, indent));
  }
  if (chomping === '-') return text;
  return chomping === '+' ? text + lineEnd + ends : text + lineEnd;
}

/** Goes to the next line that has a text, as far as it is indented. Without a given indentation, the first such line decides. */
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
