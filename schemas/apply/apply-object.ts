/** Server-side apply: merges an applied configuration into an object and updates its managed fields. */
import type { KubeObject } from '../meta/object.js';
import type { ValueSchema } from '../meta/value-schema.js';
import { inGroupOf, updateOwnership, UNOWNED, type Writer } from './update-ownership.js';
import { isBundledEntry } from './bundled-definitions.js';
import { type Changes, changesBetween, withoutReset } from './changes.js';
import { ApplyConflictError, type Conflict, conflictsExcept, conflictsInScale } from './conflicts.js';
import { difference, recursiveDifference, EMPTY, type FieldSet, intersection, isEmpty, union } from './field-set.js';
import { fieldsOfLastApplied, withLastApplied } from './last-applied.js';
import { idOf, type ManagedEntry } from './managed-fields.js';
import { merged } from './merge.js';
import { withParentFields } from './object-fields.js';
import type { OtherVersions } from './other-versions.js';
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
  const entries = managed.length > 0 ? managed : beforeFirstApply(live, application, schema);
  const owners = ownersOf(entries, application, schema);
  const whole = merged(live, application.applied, schema);
  const object = pruneAbandoned(whole, owners.last, [...owners.others, owners.entry], schema);
  return transferOwnership(live, object, owners, application, schema);
}

/** Like `applyObject`, for an object that has managers in other API versions. */
export async function applyAcrossVersions(
  live: KubeObject,
  entries: readonly ManagedEntry[],
  application: ApplyRequest,
  schema: ValueSchema,
  versions: OtherVersions,
): Promise<ApplyResult> {
  const owners = ownersOf(entries, application, schema);
  const { last, others, entry } = owners;
  const whole = merged(live, application.applied, schema);
  const object = last ? await versions.pruneAbandoned(whole, last, [...others, entry]) : whole;
  return transferOwnership(live, object, owners, application, schema, await versions.changesBetween(live, object));
}

/** Assigns all fields of an object without managedFields to the manager `before-first-apply`. */
function beforeFirstApply(live: KubeObject, { writer, time, reset }: ApplyRequest, schema: ValueSchema) {
  const changes = withoutReset(changesBetween({}, live, schema), reset);
  return updateOwnership([], changes, { ...writer, manager: 'before-first-apply' }, time);
}

interface Owners {
  /** The applier's entry for this apply, and for its previous one. */
  readonly entry: ManagedEntry;
  readonly last: ManagedEntry | undefined;
  readonly others: readonly ManagedEntry[];
}

function ownersOf(
  entries: readonly ManagedEntry[],
  { applied, writer, time, reset }: ApplyRequest,
  schema: ValueSchema,
): Owners {
  const { manager, apiVersion, subresource } = writer;
  const mentioned = ownFieldsOf(applied, schema);
  const fields = reset ? recursiveDifference(mentioned, reset) : mentioned;
  const entry: ManagedEntry = { manager, operation: 'Apply', apiVersion, time, subresource, fields };
  const id = idOf(entry);
  const last = entries.find((other) => idOf(other) === id);
  return { entry, last, others: inGroupOf(writer, entries).filter((other) => other !== last) };
}

/** Gives the applier its fields. `elsewhere` has the changes in the other managers' API versions. */
function transferOwnership(
  live: KubeObject,
  object: KubeObject,
  { entry, last, others }: Owners,
  application: ApplyRequest,
  schema: ValueSchema,
  elsewhere?: ReadonlyMap<string, Changes>,
): ApplyResult {
  const { applied, writer, force, time, reset } = application;
  const changes = withoutReset(changesBetween(live, object, schema), reset);
  const changesFor = ({ apiVersion }: ManagedEntry): Changes => elsewhere?.get(apiVersion) ?? changes;
  if (!force) checkConflicts(conflictsWith(others, changesFor), live, application, schema);
  const own = { ...entry, time: object === live ? last?.time : time, fields: difference(entry.fields, UNOWNED) };
  return {
    object: writer.manager === KUBECTL ? withLastApplied(object, applied) : object,
    entries: [...releaseChanged(others, changesFor), own].filter((each) => !isEmpty(each.fields)),
  };
}

function checkConflicts(
  all: readonly Conflict[],
  live: KubeObject,
  { applied, writer }: ApplyRequest,
  schema: ValueSchema,
): void {
  const conflicts = all.filter((conflict) => !isBundledEntry(live, conflict.with));
  if (conflicts.length === 0) return;
  const allowed = writer.manager === KUBECTL ? fieldsOfLastApplied(live, applied.apiVersion, schema) : undefined;
  const left = allowed ? conflictsExcept(conflicts, allowed) : conflicts;
  if (left.length > 0) throw new ApplyConflictError(writer.subresource === 'scale' ? conflictsInScale(left) : left);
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

type ChangesFor = (entry: ManagedEntry) => Changes;

function conflictsWith(others: readonly ManagedEntry[], changesFor: ChangesFor): readonly Conflict[] {
  return others
    .map((other) => ({ with: other, fields: intersection(other.fields, changesFor(other).changed) }))
    .filter(({ fields }) => !isEmpty(fields));
}

function releaseChanged(entries: readonly ManagedEntry[], changesFor: ChangesFor): readonly ManagedEntry[] {
  return entries.map((entry) => {
    const { changed, removed } = changesFor(entry);
    const fields = difference(difference(entry.fields, changed), removed);
    return fields === entry.fields ? entry : { ...entry, fields };
  });
}
