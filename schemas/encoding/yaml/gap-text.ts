/** Blanks and line ends inside a text. */
import type { Cursor } from './cursor.js';

/** What they are worth: one line end is a space, whatever blanks are around it, and each further one stays. `indent` is for lines after the first. */
export function gapText(cursor: Cursor, indent: number): string {
  const start = cursor.at;
  while (cursor.isAtBlank) cursor.at++;
  if (!cursor.isAtLineEnd) return cursor.text.slice(start, cursor.at);
  const first = cursor.nextLine();
  const more = lineEnds(cursor, indent);
  return first === '\n' ? more || ' ' : first + more;
}

/** Goes over all of them, and answers the line ends. */
export function lineEnds(cursor: Cursor, indent: number): string {
  let ends = '';
  for (;;) {
    if (cursor.isAtLineEnd) ends += cursor.nextLine();
    else if (!cursor.isAtBlank) return ends;
    else if (cursor.char === '\t' && cursor.column < indent)
      cursor.fail('found a tab character that violates indentation');
    else cursor.at++;
  }
}
