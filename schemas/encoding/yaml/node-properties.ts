/** Parses node properties: the `&anchor` that aliases refer to, and the `!tag` that specifies the type. */
import type { Cursor } from './cursor.js';

export interface Properties {
  /** The line of the first property. */
  readonly line: number;
  readonly anchor?: string;
  /** `tag:yaml.org,2002:int` for `!!int`. */
  readonly tag?: string;
}

const NAME = /[&*]([\w-]+)(?=[ \t\n\u2028\u2029?:,\]}%@`]|$)/y;
/** Printable ASCII, except for `,:[]{}`. */
const COMPOSE_NAME = /[&*]([!-+\--9;-Z\\^-z|~]+)(?=[ \t\n\u2028\u2029:,\]}]|$)/y;
const TAG = /!(?:<([^>\s]+)>|(!?(?:[\w;/?:@&=+$,.!~*'()[\]-]|%[\da-fA-F]{2})*))(?=[ \t\n\u2028\u2029]|$)/y;

/**
 * Returns undefined if there are none. Advances to the next token, but in block context does not read properties on a
 * later line, because those belong to a key.
 */
export function readProperties(cursor: Cursor): Properties | undefined {
  const { line } = cursor;
  let properties: Properties | undefined;
  while ((cursor.char === '&' || cursor.char === '!') && (cursor.line === line || cursor.brackets > 0)) {
    const next = cursor.char === '&' ? { anchor: readName(cursor) } : { tag: readTag(cursor) };
    properties = mergeProperties(cursor, properties, { line: cursor.line, ...next });
    cursor.mayBeKey = false;
    cursor.skipToToken();
  }
  return properties;
}

/** Merges two sets of properties. A node can have only one anchor and one tag. */
export function mergeProperties(
  cursor: Cursor,
  first: Properties | undefined,
  second: Properties | undefined,
): Properties | undefined {
  if (!first || !second) return first ?? second;
  if ((first.anchor && second.anchor) || (first.tag && second.tag)) cursor.fail('did not find expected node content');
  return { ...second, ...first };
}

/** Reads the name after `&` or `*`. */
export function readName(cursor: Cursor): string {
  const name = cursor.match(cursor.dialect === 'compose' ? COMPOSE_NAME : NAME);
  return name?.[1] ?? cursor.fail('did not find expected alphabetic or numeric character');
}

function readTag(cursor: Cursor): string {
  const found = cursor.match(TAG);
  if (!found) cursor.fail('did not find expected tag URI');
  const [, whole, short = ''] = found;
  return whole ?? (short.startsWith('!') ? `tag:yaml.org,2002:${short.slice(1)}` : `!${short}`);
}
