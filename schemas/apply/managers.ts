/** The managers' list of an object after a write: `metadata.managedFields`, as the JSON that its canonical bytes hold ('' where there is none). */
import { afterUpdate, type Writer } from './after-update.js';
import { withoutReset } from './apply-object.js';
import { changesBetween } from './changes.js';
import { EMPTY } from './field-set.js';
import { NO_FIELDS, setOfText } from './field-set-text.js';
import { createdFieldsText } from './created-fields.js';
import { resetFieldsOf, valuesOf } from './kind-fields.js';
import { type ManagedEntry, managedOfSent, managedOfText, textOfManaged, textOfSole } from './managed-fields.js';
import type { KindDefinition } from '../kinds/kind.js';
import type { Create, WriteTarget } from '../messages/resource.js';
import { apiVersionOf } from '../meta/group-version.js';
import type { KubeObject } from '../meta/object.js';
import { withReplicasHere, withReplicasThere } from './moved-replicas.js';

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
  if (isApplied) return textOfSole({ ...writer, operation: 'Apply', time }, fields);
  const before = Array.isArray(sent) && !isReset(sent) ? managedOfSent(sent) : undefined;
  if (!before?.length) return fields === NO_FIELDS ? '' : textOfSole({ ...writer, operation: 'Update', time }, fields);
  return textOfManaged(afterUpdate(before, { changed: setOfText(fields), removed: EMPTY }, writer, time));
}

function listAfter(
  previous: KubeObject,
  next: KubeObject,
  before: string,
  sent: unknown,
  definition: KindDefinition,
  writer: Writer,
  time: string,
): string {
  if (Array.isArray(sent) && isReset(sent)) return '';
  const sentEntries = Array.isArray(sent) && JSON.stringify(sent) !== before ? managedOfSent(sent) : undefined;
  if (previous === next && !sentEntries?.length) return before;
  const listed = sentEntries?.length ? sentEntries : managedOfText(before);
  const isScale = writer.subresource === 'scale';
  const entries = isScale ? withReplicasHere(listed, definition) : listed;
  if (entries.length === 0) return '';
  const changes = changesBetween(previous, next, valuesOf(definition));
  const after = afterUpdate(
    entries,
    withoutReset(changes, resetFieldsOf(definition, writer.subresource)),
    writer,
    time,
  );
  if (after === entries && !sentEntries?.length) return before;
  return textOfManaged(isScale ? withReplicasThere(withoutTimeOf(after, writer), definition) : after);
}

/** Kubernetes keeps no time for managers that wrote through `scale`. */
function withoutTimeOf(entries: readonly ManagedEntry[], { manager }: Writer): readonly ManagedEntry[] {
  return entries.map((entry) =>
    entry.subresource === 'scale' && entry.manager === manager ? { ...entry, time: undefined } : entry,
  );
}

/** `[]` and `[{}]` take the list away. */
const isReset = (list: readonly unknown[]): boolean =>
  list.length === 0 || (list.length === 1 && Object.keys((list[0] as object | null) ?? {}).length === 0);

const times = /"time":"[^"]*",/g;

/** Do two lists differ in their times at most? That alone is no reason for a write. */
export const areSameManagers = (a: string, b: string): boolean =>
  a === b || a.replace(times, '') === b.replace(times, '');

/** An object that is nested too deep to compare has no owners of fields. Objects of built-in types never are. */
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

/** `sent`: the list in the object that was sent. */
export const managersOfNew = unlessTooDeep(listOfNew);

/**
 * After an update or a patch. `before` is the list as it was; `sent` the one in the object that was sent, which counts, so that clients can change it, unless it is empty
 * or can't be read. An object whose list was taken away has none until something is applied to it.
 */
export const managersAfter = unlessTooDeep(listAfter);
