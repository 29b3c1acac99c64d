/**
 * Converts field sets to and from `fieldsV1` JSON. Both directions are cached, since most objects of a type share a few
 * sets.
 */
import { sharedTextCache } from '../meta/text-cache.js';
import { api } from '../limits.js';
import { EMPTY, type FieldSet, fieldSet, LEAF, union } from './field-set.js';
import { compareElements, isOrderedAsText, readElement } from './path-element.js';

const ITSELF = '.';

const SETS_MAX = 512;
const sets = sharedTextCache<FieldSet>(SETS_MAX);
/** Longer JSON is not cached: it is rare and seldom repeats. */
const CACHED_LENGTH_MAX = 8_192;

/** The JSON of an empty set. */
export const NO_FIELDS = '{}';

export function textOfSet(set: FieldSet): string {
  return (set.text ??= textOf({ isOwn: false, fields: set.fields }));
}

/** Caches the set's JSON on the set, for use when it is nested in other sets. Returns the set. */
export function withOwnText(set: FieldSet): FieldSet {
  set.ownText = textOf(set);
  return set;
}

function textOf({ isOwn, fields, ownText }: FieldSet): string {
  if (ownText !== undefined) return ownText;
  if (fields.size === 0) return NO_FIELDS;
  let text = isOwn ? '{".":{}' : '{';
  let follows = isOwn;
  for (const element of inOrder(fields)) {
    if (follows) text += ',';
    text += quoted(element) + textOf(fields.get(element)!);
    follows = true;
  }
  return `${text}}`;
}

function inOrder(fields: FieldSet['fields']): readonly string[] {
  const elements = [...fields.keys()];
  if (elements.length === 1) return elements;
  return elements.every(isOrderedAsText) ? elements.sort(compareTexts) : elements.sort(compareElements);
}

const compareTexts = (a: string, b: string): number => (a < b ? -1 : 1);

const QUOTED_MAX = 4_096;
/** Caches each path element as a JSON key with its colon. Objects of a type mostly share a few elements. */
const quotedTexts = sharedTextCache<string>(QUOTED_MAX);

function quoted(element: string): string {
  let text = quotedTexts.get(element);
  if (text === undefined) {
    text = `${JSON.stringify(element)}:`;
    quotedTexts.set(element, text);
  }
  return text;
}

/** Parses JSON produced by `textOfSet`. */
export function setOfText(text: string): FieldSet {
  const known = sets.get(text);
  if (known) return known;
  const set = setOfFields(JSON.parse(text));
  if (set !== EMPTY) set.text = text;
  if (text.length > CACHED_LENGTH_MAX) return set;
  sets.set(text, set);
  return set;
}

/** Converts a parsed `fieldsV1` value. Throws SyntaxError if it is malformed. */
export function setOfFields(value: unknown): FieldSet {
  const { fields } = readSet(value, 0);
  return fields.size === 0 ? EMPTY : { isOwn: false, fields };
}

/** Greater than the maximum depth of an object. */
const DEPTH_MAX = 2 * api.anyDepthMax;

function readSet(value: unknown, depth: number): FieldSet {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new SyntaxError('fieldsV1 must contain only JSON objects');
  if (depth > DEPTH_MAX) throw new SyntaxError('fieldsV1 is nested too deeply');
  const fields = new Map<string, FieldSet>();
  let isOwn = false;
  for (const [key, inner] of Object.entries(value)) {
    const element = key === ITSELF ? undefined : readElement(key);
    if (key === ITSELF) isOwn = true;
    if (element === undefined) continue;
    const set = readSet(inner, depth + 1);
    const same = fields.get(element);
    fields.set(element, same ? union(same, set) : set);
  }
  return fields.size === 0 ? LEAF : fieldSet(isOwn, fields)!;
}
