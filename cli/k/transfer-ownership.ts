/**
 * Server-side apply takes a field away only if nobody else owns it. Objects that were made by client-side apply belong to that, and defaults belong to nobody. So the
 * fields that must leave are given to the applier first, as kubectl does when it changes from one to the other.
 */
import { difference, EMPTY, type FieldSet, fieldSet, isEmpty, union } from '../../schemas/apply/field-set.js';
import { idOf, type ManagedEntry, managedOfSent } from '../../schemas/apply/managed-fields.js';
import type { PrunedFields } from './pruned-fields.js';
import type { ApiObject } from './session.js';

/** The managers of an object after that; undefined if they are right already. `applier` is a manager without fields. */
export function transferOwnership(
  { metadata }: ApiObject,
  { dropped, excluded }: PrunedFields,
  applier: ManagedEntry,
): readonly ManagedEntry[] | undefined {
  const entries = managedOfSent(metadata.managedFields ?? []);
  if (!entries) return undefined;
  const own = entries.find((entry) => idOf(entry) === idOf(applier)) ?? applier;
  const before = entries.filter((entry) => entry !== own);
  // Whoever applies too, or sets the scale, still wants what it owns.
  const taken = before.map(({ operation, subresource, fields }) =>
    operation === 'Apply' || subresource !== '' ? EMPTY : intersect(fields, union(dropped, excluded)),
  );
  const fields = taken.reduce(union, union(own.fields, excluded));
  if (fields === own.fields && taken.every(isEmpty)) return undefined;
  const others = before.map((entry, i) => ({ ...entry, fields: difference(entry.fields, taken[i]!) }));
  return [...others.filter((entry) => !isEmpty(entry.fields)), { ...own, fields }];
}

/** What of some fields is among others. One without parts there stands for all that is inside it. */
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
