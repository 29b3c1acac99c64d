/**
 * Server-side apply removes a field only if the applier is its sole owner. But client-side apply has its own field
 * manager, and defaulted fields have none. So the fields to prune are first transferred to the applier, as kubectl does
 * when it migrates from client-side to server-side apply.
 */
import { difference, EMPTY, type FieldSet, fieldSet, isEmpty, union } from '../../schemas/apply/field-set.js';
import { idOf, type ManagedEntry, readClientManagedFields } from '../../schemas/apply/managed-fields.js';
import type { PrunedFields } from './pruned-fields.js';
import type { ApiObject } from '../session.js';

/**
 * Returns the object's `managedFields` after the transfer, or undefined if nothing needs to change. `applier` is the
 * entry to start from if the applier has none yet.
 */
export function transferOwnership(
  { metadata }: ApiObject,
  { dropped, excluded }: PrunedFields,
  applier: ManagedEntry,
): readonly ManagedEntry[] | undefined {
  const entries = readClientManagedFields(metadata.managedFields ?? []);
  if (!entries) return undefined;
  const own = entries.find((entry) => idOf(entry) === idOf(applier)) ?? applier;
  const before = entries.filter((entry) => entry !== own);
  // Other appliers, and managers of subresources such as scale, keep their fields.
  const taken = before.map(({ operation, subresource, fields }) =>
    operation === 'Apply' || subresource !== '' ? EMPTY : intersect(fields, union(dropped, excluded)),
  );
  const fields = taken.reduce(union, union(own.fields, excluded));
  if (fields === own.fields && taken.every(isEmpty)) return undefined;
  const others = before.map((entry, i) => ({ ...entry, fields: difference(entry.fields, taken[i]!) }));
  return [...others.filter((entry) => !isEmpty(entry.fields)), { ...own, fields }];
}

/** Returns the members of `fields` that are also in `wanted`. A leaf of `wanted` includes everything below it. */
function intersect(fields: FieldSet, wanted: FieldSet): FieldSet {
  if (wanted.fields.size === 0) return wanted.isOwn ? fields : EMPTY;
  const parts = new Map<string, FieldSet>();
  for (const [element, inner] of wanted.fields) {
    const found = fields.fields.get(element);
    const part = found && intersect(found, inner);
    if (part && !isEmpty(part)) parts.set(element, part);
  }
  return fieldSet(fields.isOwn && wanted.isOwn, parts) ?? EMPTY;
}
