/** What may stand before a node: `&anchor`, by which aliases name it, and `!tag`, which says what it is. */
import type { Cursor } from './cursor.js';

export interface Properties {
  /** Where the first of them is. */
  readonly line: number;
  readonly anchor?: string;
  /** `tag:yaml.org,2002:int` for `!!int`. */
  readonly tag?: string;
}

const NAME = /[&*]([\w-]+)(?=[ \t\n\u2028\u2029?:,\]}%@`]|$)/y;
const TAG = /!(?:<([^>\s]+)>|(!?(?:[\w;/?:@&=+$,.!~*'()[\]-]|%[\da-fA-F]{2})*))(?=[ \t\n\u2028\u2029]|$)/y;

/** Undefined if there are none. Goes on to the next token, but reads no properties of another line: outside of brackets they are a key's. */
export function readProperties(cursor: Cursor): Properties | undefined {
  const { line } = cursor;
  let properties: Properties | undefined;
  while ((cursor.char === '&' || cursor.char === '!') && (cursor.line === line || cursor.brackets > 0)) {
    const next = cursor.char === '&' ? { anchor: readName(cursor) } : { tag: readTag(cursor) };
    properties = joined(cursor, properties, { line: cursor.line, ...next });
    cursor.mayBeKey = false;
    cursor.toToken();
  }
  return properties;
}

/** Those of a node that began in another line. A node has one anchor and one tag. */
export function joined(
  cursor: Cursor,
  first: Properties | undefined,
  second: Properties | undefined,
): Properties | undefined {
  if (!first || !second) return first ?? second;
  if ((first.anchor && second.anchor) || (first.tag && second.tag)) cursor.fail('did not find expected node content');
  return { ...second, ...first };
}

/** The name behind `&` or `*`. */
export function readName(cursor: Cursor): string {
  return cursor.match(NAME)?.[1] ?? cursor.fail('did not find expected alphabetic or numeric character');
}

function readTag(cursor: Cursor): string {
  const found = cursor.match(TAG);
  if (!found) cursor.fail('did not find expected tag URI');
  const [, whole, short = ''] = found;
  return whole ?? (short.startsWith('!') ? `tag:yaml.org,2002:${short.slice(1)}` : `!${short}`);
}
