/** Updates field ownership after a write that is not a server-side apply. */
import type { Changes } from './changes.js';
import { difference, type FieldSet, fieldSet, isEmpty, LEAF, union } from './field-set.js';
import { fieldElement } from './path-element.js';
import { isSameManager, idOf, type ManagedEntry } from './managed-fields.js';

/** The field manager of a write, with the API version and subresource that it used. */
export interface Writer {
  readonly manager: string;
  readonly apiVersion: string;
  /** '' means the main resource. */
  readonly subresource: string;
}

/** Fields that no manager owns: the object's identity and metadata that the server sets. */
export const UNOWNED: FieldSet = {
  isOwn: false,
  fields: new Map([
    ['f:apiVersion', LEAF],
    ['f:kind', LEAF],
    [
      'f:metadata',
      fieldSet(
        true,
        new Map(
          [
            'name',
            'namespace',
            'creationTimestamp',
            'selfLink',
            'uid',
            'clusterName',
            'generation',
            'managedFields',
            'resourceVersion',
          ].map((name) => [fieldElement(name), LEAF]),
        ),
      )!,
    ],
  ]),
};

const groupOf = (apiVersion: string): string => apiVersion.slice(0, apiVersion.indexOf('/') + 1);

/** As in Kubernetes, a write forgets the managers of another API group, as Events have. May return `entries` itself. */
export function inGroupOf({ apiVersion }: Writer, entries: readonly ManagedEntry[]): readonly ManagedEntry[] {
  const isInGroup = (entry: ManagedEntry): boolean =>
    entry.apiVersion === apiVersion || groupOf(entry.apiVersion) === groupOf(apiVersion);
  return entries.every(isInGroup) ? entries : entries.filter(isInGroup);
}

/**
 * Gives the changed fields to the writer and takes removed fields from all managers. Returns the same `entries` array
 * if ownership is unchanged. `elsewhere` has the changes in API versions whose fields differ from the writer's.
 */
export function updateOwnership(
  entries: readonly ManagedEntry[],
  changes: Changes,
  { manager, apiVersion, subresource }: Writer,
  time: string,
  elsewhere?: ReadonlyMap<string, Changes>,
): readonly ManagedEntry[] {
  const own = difference(changes.changed, UNOWNED);
  const entry: ManagedEntry = { manager, operation: 'Update', apiVersion, time, subresource, fields: own };
  const after: ManagedEntry[] = [];
  let isSame = isEmpty(own);
  let isNew = !isSame;
  for (const before of entries) {
    const { changed, removed } = elsewhere?.get(before.apiVersion) ?? changes;
    const isWriter = isNew && isSameManager(before, entry);
    const kept = difference(isWriter ? before.fields : difference(before.fields, changed), removed);
    if (isWriter) {
      after.push({ ...entry, fields: union(kept, own) });
      isNew = false;
    } else if (kept === before.fields) after.push(before);
    else {
      isSame = false;
      if (!isEmpty(kept)) after.push({ ...before, fields: kept });
    }
  }
  if (isNew) after.push(entry);
  return isSame ? entries : capUpdaters(after);
}

const UPDATERS_MAX = 10;
const ANCIENT = 'ancient-changes';

/** If there are too many Update entries, merges the oldest ones of each API version into one. */
function capUpdaters(entries: readonly ManagedEntry[]): readonly ManagedEntry[] {
  const updaters = entries.filter(({ operation }) => operation === 'Update');
  if (updaters.length <= UPDATERS_MAX) return entries;
  updaters.sort((a, b) => order(a.time ?? '', b.time ?? '') || order(idOf(a), idOf(b)));
  const left = new Set(entries);
  let count = updaters.length;
  /** By API version, the entry that holds everything merged so far. */
  const merged = new Map<string, ManagedEntry>();
  for (const updater of updaters) {
    if (count <= UPDATERS_MAX) break;
    const first = merged.get(updater.apiVersion);
    if (!first) {
      merged.set(updater.apiVersion, updater);
      continue;
    }
    const bucket = { ...updater, manager: ANCIENT, subresource: '', fields: union(first.fields, updater.fields) };
    left.delete(first);
    left.delete(updater);
    left.add(bucket);
    merged.set(updater.apiVersion, bucket);
    count--;
  }
  return [...left];
}

const order = (a: string, b: string): number => (a === b ? 0 : a < b ? -1 : 1);
