/** Line folding: whitespace and line breaks inside a scalar. */
import type { Cursor } from './cursor.js';

/**
 * Consumes whitespace and returns its folded value: a single line break becomes a space, and further ones are kept.
 * `indent` is the minimum indentation of continuation lines.
 */
export function gapText(cursor: Cursor, indent: number): string {
  const start = cursor.at;
  while (cursor.isAtBlank) cursor.at++;
  if (!cursor.isAtLineEnd) return cursor.text.slice(start, cursor.at);
  const first = cursor.nextLine();
  const more = lineEnds(cursor, indent);
  return first === '\n' ? more || ' ' : first + more;
}

/** Consumes whitespace and line breaks, and returns the line breaks. */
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
