/** Server-side apply: merges an applied configuration into an object and updates its managed fields. */
import type { KubeObject } from '../meta/object.js';
import type { ValueSchema } from '../meta/value-schema.js';
import { updateOwnership, UNOWNED, type Writer } from './update-ownership.js';
import { isBundledEntry } from './bundled-definitions.js';
import { type Changes, changesBetween } from './changes.js';
import { ApplyConflictError, type Conflict, conflictsExcept, conflictsInScale } from './conflicts.js';
import { difference, recursiveDifference, EMPTY, type FieldSet, intersection, isEmpty, union } from './field-set.js';
import { fieldsOfLastApplied, withLastApplied } from './last-applied.js';
import { idOf, type ManagedEntry } from './managed-fields.js';
import { merged } from './merge.js';
import { withParentFields } from './object-fields.js';
import { ownFieldsOf } from './own-fields.js';
import { withoutFields } from './remove-fields.js';

export interface ApplyRequest {
  readonly applied: KubeObject;
  readonly writer: Writer;
  /** Take over conflicting fields from other managers. */
  readonly force: boolean;
  readonly time: string;
  /** The fields that this write cannot change (`resetFieldsOf`). */
  readonly reset: FieldSet | undefined;
}

export interface ApplyResult {
  /** `live` itself if nothing changed. */
  readonly object: KubeObject;
  readonly entries: readonly ManagedEntry[];
}

/** Applies by this manager also update the last-applied annotation, so that users can return to client-side apply. */
const KUBECTL = 'kubectl';

/** Pure. `live` has no managedFields, and is `{}` for a new object. Throws ApplyConflictError. */
export function applyObject(
  live: KubeObject,
  managed: readonly ManagedEntry[],
  application: ApplyRequest,
  schema: ValueSchema,
): ApplyResult {
  const { applied, writer } = application;
  const entries = managed.length > 0 ? managed : beforeFirstApply(live, application, schema);
  const isKubectl = writer.manager === KUBECTL;
  const result = applyTo(live, entries, application, schema, (all) => {
    const conflicts = all.filter((conflict) => !isBundledEntry(live, conflict.with));
    const allowed = isKubectl ? fieldsOfLastApplied(live, applied.apiVersion, schema) : undefined;
    return allowed ? conflictsExcept(conflicts, allowed) : conflicts;
  });
  return isKubectl ? { ...result, object: withLastApplied(result.object, applied) } : result;
}

/** Assigns all fields of an object without managedFields to the manager `before-first-apply`. */
function beforeFirstApply(live: KubeObject, { writer, time, reset }: ApplyRequest, schema: ValueSchema) {
  const changes = withoutReset(changesBetween({}, live, schema), reset);
  return updateOwnership([], changes, { ...writer, manager: 'before-first-apply' }, time);
}

function applyTo(
  live: KubeObject,
  entries: readonly ManagedEntry[],
  { applied, writer, force, time, reset }: ApplyRequest,
  schema: ValueSchema,
  filterConflicts: (conflicts: readonly Conflict[]) => readonly Conflict[],
): ApplyResult {
  const { manager, apiVersion, subresource } = writer;
  const mentioned = ownFieldsOf(applied, schema);
  const fields = reset ? recursiveDifference(mentioned, reset) : mentioned;
  const entry: ManagedEntry = { manager, operation: 'Apply', apiVersion, time, subresource, fields };
  const id = idOf(entry);
  const last = entries.find((other) => idOf(other) === id);
  const others = entries.filter((other) => other !== last);
  const object = pruneAbandoned(merged(live, applied, schema), last, [...others, entry], schema);
  const changes = withoutReset(changesBetween(live, object, schema), reset);
  const conflicts = force ? [] : conflictsWith(others, changes);
  const left = conflicts.length > 0 ? filterConflicts(conflicts) : conflicts;
  if (left.length > 0) throw new ApplyConflictError(subresource === 'scale' ? conflictsInScale(left) : left);
  const own = { ...entry, time: object === live ? last?.time : time, fields: difference(fields, UNOWNED) };
  return { object, entries: [...releaseChanged(others, changes), own].filter((each) => !isEmpty(each.fields)) };
}

export function withoutReset(changes: Changes, reset: FieldSet | undefined): Changes {
  if (!reset) return changes;
  const { changed, removed } = changes;
  return { changed: recursiveDifference(changed, reset), removed: recursiveDifference(removed, reset) };
}

/** Removes the fields that the manager applied last time, omits now, and no other manager owns. */
function pruneAbandoned(
  object: KubeObject,
  last: ManagedEntry | undefined,
  owners: readonly ManagedEntry[],
  schema: ValueSchema,
): KubeObject {
  if (!last) return object;
  const owned = owners.reduce((all, { fields }) => union(all, fields), EMPTY);
  if (isEmpty(difference(last.fields, owned))) return object;
  return withoutFields(
    object,
    difference(withParentFields(last.fields, schema), withParentFields(owned, schema)),
    schema,
  );
}

function conflictsWith(others: readonly ManagedEntry[], { changed }: Changes): readonly Conflict[] {
  return others
    .map((other) => ({ with: other, fields: intersection(other.fields, changed) }))
    .filter(({ fields }) => !isEmpty(fields));
}

function releaseChanged(entries: readonly ManagedEntry[], { changed, removed }: Changes): readonly ManagedEntry[] {
  return entries.map((entry) => {
    const fields = difference(difference(entry.fields, changed), removed);
    return fields === entry.fields ? entry : { ...entry, fields };
  });
}
