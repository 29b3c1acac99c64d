/**
 * Path elements as `managedFields` spells them: `f:name` for a field or map key, `k:{"name":"web"}` for a list item
 * identified by its keys, and `v:"a"` for a value in a set. Equal elements are equal strings.
 */
import { sharedTextCache, type TextCache } from '../meta/text-cache.js';
import type { ValueSchema } from '../meta/value-schema.js';
import { parseExactly } from '../json/slow-json.js';
import { isJsonObject } from '../patch/json-value.js';
import { goJson } from './go-json.js';

type Key = NonNullable<ValueSchema['keys']>[number];

const fieldElements = new Map<string, string>();
/** Map keys come from clients, so the cache is bounded. */
const CACHED_FIELDS_MAX = 4_096;
/** The maximum number of cached elements per key name. */
const CACHED_KEYS_MAX = 1_024;

/** Interns the element, because it is used as a key in many sets. */
export function fieldElement(name: string): string {
  let element = fieldElements.get(name);
  if (element === undefined) {
    element = `f:${name}`;
    if (fieldElements.size < CACHED_FIELDS_MAX) fieldElements.set(name, element);
  }
  return element;
}

const isScalar = (item: unknown): boolean => typeof item !== 'object' || item instanceof Number;

/** Returns undefined if the value is not a valid item for this list. */
export function itemElement(item: unknown, list: ValueSchema): string | undefined {
  if (list.ownership === 'set') return isScalar(item) ? `v:${goJson(item)}` : undefined;
  if (!isJsonObject(item)) return undefined;
  const keys = sortedKeys(list);
  if (keys.length === 1) return keyElement(item, keys[0]!);
  let text = '';
  for (const { name, default: byDefault } of keys) {
    const value = Object.hasOwn(item, name) ? item[name] : undefined;
    const key = value === undefined ? byDefault : value;
    if (key !== undefined) text += `${text === '' ? '' : ','}${goJson(name)}:${goJson(key)}`;
  }
  return text === '' ? undefined : `k:{${text}}`;
}

/** Caches elements by key name and value. Conditions and containers use only a few distinct names. */
const keyElements = new Map<string, TextCache<string>>();

function keyElement(item: Readonly<Record<string, unknown>>, { name, default: byDefault }: Key): string | undefined {
  const own = Object.hasOwn(item, name) ? item[name] : undefined;
  const value = own === undefined ? byDefault : own;
  if (value === undefined) return undefined;
  if (typeof value !== 'string') return `k:{${goJson(name)}:${goJson(value)}}`;
  let known = keyElements.get(name);
  if (!known) keyElements.set(name, (known = sharedTextCache(CACHED_KEYS_MAX)));
  let element = known.get(value);
  if (element === undefined) {
    element = `k:{${goJson(name)}:${goJson(value)}}`;
    known.set(value, element);
  }
  return element;
}

const sortedKeysCache = new WeakMap<ValueSchema, readonly Key[]>();

function sortedKeys(list: ValueSchema): readonly Key[] {
  let keys = sortedKeysCache.get(list);
  if (!keys) {
    keys = [...(list.keys ?? [])].sort((a, b) => (a.name < b.name ? -1 : 1));
    sortedKeysCache.set(list, keys);
  }
  return keys;
}

/** Normalizes a path element. Returns undefined for an unknown prefix, and throws if the element is malformed. */
export function readElement(text: string): string | undefined {
  if (text[1] !== ':') throw new SyntaxError(`missing colon: ${text}`);
  switch (text[0]) {
    case 'f':
      return text;
    case 'i':
      return `i:${Number.parseInt(text.slice(2), 10)}`;
    case 'v':
      return `v:${goJson(parseExactly(text.slice(2)))}`;
    case 'k':
      return `k:{${keysOf(text)
        .map(([name, value]) => `${goJson(name)}:${goJson(value)}`)
        .join(',')}}`;
    default:
      return undefined;
  }
}

function keysOf(element: string): [name: string, value: unknown][] {
  const keys = parseExactly(element.slice(2));
  if (typeof keys !== 'object' || keys === null || Array.isArray(keys))
    throw new SyntaxError(`the keys of a list item must be a JSON object: ${element}`);
  return Object.entries(keys).sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Formats an element for messages: `.image`, `[name="web"]`, `[="a"]`. */
export function formatElement(element: string): string {
  const rest = element.slice(2);
  if (element.startsWith('f:')) return `.${rest}`;
  if (element.startsWith('v:')) return `[=${formatValue(parseExactly(rest))}]`;
  if (element.startsWith('i:')) return `[${rest}]`;
  const keys = keysOf(element).map(([name, value]) => `${name}=${formatValue(value)}`);
  return `[${keys.join(',')}]`;
}

const formatValue = (value: unknown): string => JSON.stringify(value);

const KINDS = 'fkvi';
const plainKeys = /^[kv]:[{"][\w":,{}./-]*$/;
const numberKey = /":[^"]/;

/** Whether plain string comparison sorts this element correctly. */
export const isOrderedAsText = (element: string): boolean =>
  element.startsWith('f') || (plainKeys.test(element) && !numberKey.test(element));

/** The order in which Kubernetes writes and reports elements. */
export function compareElements(a: string, b: string): number {
  if (a === b) return 0;
  if (a[0] !== b[0]) return KINDS.indexOf(a[0]!) - KINDS.indexOf(b[0]!);
  if (a[0] === 'f') return a < b ? -1 : 1;
  if (a[0] === 'k') return compareKeys(keysOf(a), keysOf(b));
  return compareValues(JSON.parse(a.slice(2)), JSON.parse(b.slice(2)));
}

function compareKeys(a: [string, unknown][], b: [string, unknown][]): number {
  for (const [i, [name, value]] of a.entries()) {
    const other = b[i];
    if (!other) return 1;
    if (name !== other[0]) return name < other[0] ? -1 : 1;
    const order = compareValues(value, other[1]);
    if (order !== 0) return order;
  }
  return a.length - b.length;
}

const TYPES = ['number', 'string', 'boolean'];

function compareValues(a: unknown, b: unknown): number {
  if (a === b) return 0;
  if (typeof a !== typeof b) return TYPES.indexOf(typeof a) - TYPES.indexOf(typeof b);
  return (a as string | number) < (b as string | number) ? -1 : 1;
}
