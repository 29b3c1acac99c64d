/** Computes an object's `metadata.managedFields` after a write, as the JSON in its canonical bytes ('' for none). */
import { withoutGeneratedFields } from '../../migrations/readers/schemas/apply/generated-fields.js';
import { inGroupOf, updateOwnership, type Writer } from './update-ownership.js';
import { type Changes, changesBetween, withoutReset } from './changes.js';
import { EMPTY, intersection, isEmpty } from './field-set.js';
import { NO_FIELDS, setOfText } from './field-set-text.js';
import { createdFieldsText } from './created-fields.js';
import { resetFieldsOf, valuesOf } from './kind-fields.js';
import {
  type ManagedEntry,
  readClientManagedFields,
  parseManagedFields,
  serializeManagedFields,
  serializeSingleManager,
} from './managed-fields.js';
import type { KindDefinition } from '../kinds/kind.js';
import type { Create, WriteTarget } from '../messages/resource.js';
import { apiVersionOf } from '../meta/group-version.js';
import type { KubeObject } from '../meta/object.js';
import { toWriterReplicasPath, fromWriterReplicasPath } from './moved-replicas.js';

/** The manager of clients that don't send a name. */
const UNKNOWN = 'unknown';

export function writerOf(definition: KindDefinition, manager: string | undefined, target: WriteTarget = ''): Writer {
  return { manager: manager || UNKNOWN, apiVersion: apiVersionOf(definition), subresource: target };
}

function listOfNew(
  object: KubeObject,
  { fieldManager, ownFields, isApplied }: Create,
  sent: unknown,
  definition: KindDefinition,
  time: string,
): string {
  const writer = writerOf(definition, fieldManager);
  const fields = ownFields ?? createdFieldsText(object, definition);
  if (isApplied)
    return fields === NO_FIELDS ? '' : serializeSingleManager({ ...writer, operation: 'Apply', time }, fields);
  const before = Array.isArray(sent) && !isReset(sent) ? readClientManagedFields(sent) : undefined;
  if (!before?.length)
    return fields === NO_FIELDS ? '' : serializeSingleManager({ ...writer, operation: 'Update', time }, fields);
  return serializeManagedFields(updateOwnership(before, { changed: setOfText(fields), removed: EMPTY }, writer, time));
}

function listAfter(
  previous: KubeObject,
  next: KubeObject,
  before: string,
  sent: unknown,
  definition: KindDefinition,
  writer: Writer,
  time: string,
  elsewhere?: ReadonlyMap<string, Changes>,
): string {
  if (Array.isArray(sent) && isReset(sent)) return '';
  const sentEntries =
    Array.isArray(sent) && JSON.stringify(sent) !== before ? readClientManagedFields(sent) : undefined;
  if (previous === next && !sentEntries?.length) return before;
  const listed = sentEntries?.length ? sentEntries : parseManagedFields(before);
  const isScale = writer.subresource === 'scale';
  const entries = isScale ? toWriterReplicasPath(listed, definition) : listed;
  if (entries.length === 0) return '';
  const changes = changesBetween(previous, next, valuesOf(definition));
  // Kubernetes shows a Scale only the managers of the replicas, and tracks no update of an object without managers.
  if (isScale && entries.every(({ fields }) => isEmpty(intersection(fields, changes.changed)))) return before;
  const after = updateOwnership(
    inGroupOf(writer, entries),
    withoutReset(changes, resetFieldsOf(definition, writer.subresource)),
    writer,
    time,
    elsewhere,
  );
  if (after === entries && !sentEntries?.length) return before;
  if (isScale) return serializeManagedFields(fromWriterReplicasPath(withoutTimeOf(after, writer), definition));
  return serializeManagedFields(withoutGeneratedFields(after, previous, definition.type));
}

/** Kubernetes records no time for managers that wrote through `scale`. */
function withoutTimeOf(entries: readonly ManagedEntry[], { manager }: Writer): readonly ManagedEntry[] {
  return entries.map((entry) =>
    entry.subresource === 'scale' && entry.manager === manager ? { ...entry, time: undefined } : entry,
  );
}

/** `[]` and `[{}]` clear the list. */
const isReset = (list: readonly unknown[]): boolean =>
  list.length === 0 || (list.length === 1 && Object.keys((list[0] as object | null) ?? {}).length === 0);

const times = /"time":"[^"]*",/g;

/** Whether two lists are equal apart from their timestamps. A new timestamp alone does not justify a write. */
export const areSameManagers = (a: string, b: string): boolean =>
  a === b || a.replace(times, '') === b.replace(times, '');

/** An object nested too deeply to compare gets no managedFields. This cannot happen with built-in types. */
const unlessTooDeep =
  <T extends readonly unknown[]>(list: (...about: T) => string) =>
  (...about: T): string => {
    try {
      return list(...about);
    } catch (error) {
      if (error instanceof RangeError) return '';
      throw error;
    }
  };

/** Computes managedFields for a create. `sent` is the list in the request's object. */
export const managedFieldsForCreate = unlessTooDeep(listOfNew);

/**
 * Computes managedFields for an update or patch. `before` is the stored list. `sent`, the list in the request's object,
 * replaces it unless it is empty or malformed, so that clients can edit ownership. An object whose list was cleared has
 * none until the next apply.
 */
export const managedFieldsForUpdate = unlessTooDeep(listAfter);
