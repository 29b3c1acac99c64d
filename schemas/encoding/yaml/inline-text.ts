/** Parses plain and quoted scalars, which may continue over several lines. */
import type { Cursor } from './cursor.js';
import { escapedText } from './escaped-text.js';
import { gapText } from './gap-text.js';

const PLAIN_END = /[ \t\n\u2028\u2029]|:(?=[ \t\n\u2028\u2029]|$)/g;
const PLAIN_END_IN_BRACKETS = /[ \t\n\u2028\u2029,?[\]{}]|:(?=[ \t\n\u2028\u2029]|$)/g;
const COMPOSE_PLAIN_END_IN_BRACKETS = /[ \t\n\u2028\u2029,[\]{}]|:(?=[ \t\n\u2028\u2029]|$)/g;

/**
 * Parses a plain scalar. It ends before `: `, ` #` or a line with too little indentation, and in flow context also
 * before a flow indicator.
 */
export function plainText(cursor: Cursor): string {
  const isInBrackets = cursor.brackets > 0;
  const endInBrackets = cursor.dialect === 'compose' ? COMPOSE_PLAIN_END_IN_BRACKETS : PLAIN_END_IN_BRACKETS;
  let text = '';
  let between = '';
  cursor.mayBeKey = false;
  while (!cursor.isAtEnd && cursor.char !== '#') {
    const word = cursor.until(isInBrackets ? endInBrackets : PLAIN_END);
    if (word !== '') {
      text += between + word;
      cursor.mayBeKey = false;
    }
    if (!cursor.isAtGap()) break;
    const { line } = cursor;
    between = gapText(cursor, cursor.indent + 1);
    if (cursor.line > line) cursor.mayBeKey = true;
    if (!isInBrackets && cursor.column <= cursor.indent) break;
  }
  return text;
}

const SINGLE_QUOTED_END = /[ \t\n\u2028\u2029']/g;
const DOUBLE_QUOTED_END = /[ \t\n\u2028\u2029"\\]/g;

/** Parses a single-quoted or double-quoted scalar. */
export function quotedText(cursor: Cursor): string {
  const isSingle = cursor.take("'");
  if (!isSingle) cursor.take('"');
  let text = '';
  for (;;) {
    if (cursor.char === undefined) cursor.fail('found unexpected end of stream');
    if (cursor.isAtEnd) cursor.fail('found unexpected document indicator');
    text += cursor.until(isSingle ? SINGLE_QUOTED_END : DOUBLE_QUOTED_END);
    if (cursor.take('\\')) text += escapedText(cursor);
    else if (cursor.take('"')) break;
    else if (!cursor.take("'")) text += gapText(cursor, 0);
    else if (cursor.take("'")) text += "'";
    else break;
  }
  cursor.mayBeKey = false;
  // Characters beyond U+FFFF may be written as an escaped surrogate pair, as in JSON.
  return text.isWellFormed() ? text : cursor.fail('found invalid Unicode character escape code');
}
