/**
 * Parses and serializes `metadata.managedFields`. In stored and transmitted objects the list is one contiguous JSON
 * string (meta/canonical.ts), which is parsed only by code that changes it.
 */
import { sharedTextCache } from '../meta/text-cache.js';
import { type FieldSet, isEmpty } from './field-set.js';
import { setOfFields, setOfText, textOfSet } from './field-set-text.js';

export interface ManagedEntry {
  readonly manager: string;
  readonly operation: 'Apply' | 'Update';
  readonly apiVersion: string;
  readonly time: string | undefined;
  /** '' means the main resource. */
  readonly subresource: string;
  readonly fields: FieldSet;
}

/** Identifies an entry's manager. An applier has a single entry, whichever API version it applies. */
export function idOf({ manager, operation, apiVersion, subresource }: Omit<ManagedEntry, 'fields' | 'time'>): string {
  const version = operation === 'Apply' ? '' : apiVersion;
  const fields = { manager, operation, apiVersion: version || undefined, subresource: subresource || undefined };
  return JSON.stringify(fields);
}

/** Compares two entries as `idOf` would, without building strings. */
export const isSameManager = (a: ManagedEntry, b: ManagedEntry): boolean =>
  a.manager === b.manager &&
  a.operation === b.operation &&
  a.subresource === b.subresource &&
  (a.operation === 'Apply' || a.apiVersion === b.apiVersion);

/** Returns '' for an empty list, in which case the object has no managedFields. */
export function serializeManagedFields(entries: readonly ManagedEntry[]): string {
  if (entries.length === 0) return '';
  const sorted = entries.length > 1 ? [...entries].sort(inOrder) : entries;
  return `[${sorted.map((entry) => textOfEntry(entry, textOfSet(entry.fields))).join(',')}]`;
}

type Owner = Omit<ManagedEntry, 'fields'>;

/** The last result of `serializeSingleManager`. */
let known: { readonly owner: Owner; readonly fields: string; readonly text: string } | undefined;

/**
 * Serializes the list of an object with a single manager. `fields` is JSON from `textOfSet`. Objects created in a row
 * usually have the same list, so the last result is cached.
 */
export function serializeSingleManager(owner: Owner, fields: string): string {
  if (!known || known.fields !== fields || !isSameOwner(known.owner, owner))
    known = { owner, fields, text: `[${textOfEntry(owner, fields)}]` };
  return known.text;
}

const isSameOwner = (a: Owner, b: Owner): boolean =>
  a.time === b.time &&
  a.manager === b.manager &&
  a.apiVersion === b.apiVersion &&
  a.operation === b.operation &&
  a.subresource === b.subresource;

function textOfEntry({ manager, operation, apiVersion, time, subresource }: Owner, fields: string): string {
  const when = time === undefined ? '' : `"time":${JSON.stringify(time)},`;
  const where = subresource === '' ? '' : `,"subresource":${JSON.stringify(subresource)}`;
  const subjectText = `{"manager":${JSON.stringify(manager)},"operation":"${operation}","apiVersion":${JSON.stringify(apiVersion)},`;
  return `${subjectText}${when}"fieldsType":"FieldsV1","fieldsV1":${fields}${where}}`;
}

/** Kubernetes' order: appliers first, then oldest first. */
function inOrder(a: ManagedEntry, b: ManagedEntry): number {
  return (
    compare(a.operation, b.operation) ||
    compare(a.time ?? '', b.time ?? '') ||
    compare(a.manager, b.manager) ||
    compare(a.apiVersion, b.apiVersion) ||
    compare(a.subresource, b.subresource)
  );
}

const compare = (a: string, b: string): number => (a === b ? 0 : a < b ? -1 : 1);

type Head = Omit<ManagedEntry, 'fields' | 'subresource'> & { readonly subresource?: string };

const FIELDS = '"fieldsV1":';
const NEXT_ENTRY = ',{"manager":';
const SUBRESOURCE = ',"subresource":';

/**
 * Parses JSON produced by `serializeManagedFields`. The entry separator cannot occur inside an entry, where every key
 * starts with a path element prefix and quotes are escaped. Field sets can therefore be sliced out and looked up in a
 * cache without being parsed.
 */
export function parseManagedFields(text: string): readonly ManagedEntry[] {
  let entries = lists.get(text);
  if (entries) return entries;
  entries = read(text);
  lists.set(text, entries);
  return entries;
}

const LISTS_MAX = 64;
/** Caches parsed lists. Objects that were created together have the same list. */
const lists = sharedTextCache<readonly ManagedEntry[]>(LISTS_MAX);

function read(text: string): ManagedEntry[] {
  const entries: ManagedEntry[] = [];
  for (let at = 1; at < text.length;) {
    const fields = text.indexOf(FIELDS, at);
    const next = text.indexOf(NEXT_ENTRY, fields);
    const end = next < 0 ? text.length - 1 : next;
    const where = text.indexOf(SUBRESOURCE, fields);
    const setEnd = where >= 0 && where < end ? where : end - 1;
    const head = JSON.parse(`${text.slice(at, fields - 1)}${text.slice(setEnd, end)}`) as Head;
    const { manager, operation, apiVersion, time, subresource = '' } = head;
    const set = setOfText(text.slice(fields + FIELDS.length, setEnd));
    entries.push({ manager, operation, apiVersion, time, subresource, fields: set });
    at = end + 1;
  }
  return entries;
}

type Sent = Partial<Record<keyof ManagedEntry | 'fieldsType' | 'fieldsV1', unknown>>;

/** Converts a list sent by a client. Returns undefined if it is malformed. */
export function readClientManagedFields(list: readonly unknown[]): ManagedEntry[] | undefined {
  try {
    const entries = list.map((entry) => entryOfSent(entry as Sent));
    // If several entries have the same id, the last one wins.
    const byId = new Map(entries.map((entry) => [idOf(entry), entry]));
    return [...byId.values()].filter(({ fields }) => !isEmpty(fields));
  } catch {
    return undefined;
  }
}

/** Describes why a list is malformed. Returns undefined if it is valid. */
export function findManagedFieldsError(list: readonly Sent[]): string | undefined {
  try {
    for (const entry of list) entryOfSent(entry);
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

function entryOfSent({ manager = '', operation, apiVersion, time, subresource = '', ...sent }: Sent): ManagedEntry {
  if (operation !== 'Apply' && operation !== 'Update') throw new SyntaxError('operation must be `Apply` or `Update`');
  if (!apiVersion) throw new SyntaxError('apiVersion must not be empty');
  if (sent.fieldsType !== 'FieldsV1') throw new SyntaxError('fieldsType must be `FieldsV1`');
  return {
    manager: manager as string,
    operation,
    apiVersion: apiVersion as string,
    time: (time ?? undefined) as string | undefined,
    subresource: subresource as string,
    fields: setOfFields(sent.fieldsV1 ?? {}),
  };
}
