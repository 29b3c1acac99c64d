/** Server-side apply of an object that does not exist yet, which creates it from the applied configuration. */
import { textOfSet } from '../../schemas/apply/field-set-text.js';
import { appliedFields } from '../../schemas/apply/kind-fields.js';
import { ConflictError, InvalidError, NotFoundError } from '../../schemas/errors.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { Create, Patch } from '../../schemas/messages/resource.js';
import { cloneJson } from '../../schemas/meta/clone.js';
import { invalid } from '../../schemas/meta/field-errors.js';
import { type KubeObject, keyOf, type ObjectKey, splitKey } from '../../schemas/meta/object.js';
import { type NormalizedObject, normalizeObject } from '../../schemas/openapi/structural.js';
import { aboutKey } from './write-pipeline.js';

/** Builds the Create message, with a copy of the object, and adds to `warnings`. Throws ConflictError or InvalidError. */
export function buildCreateFromApply(
  { patch, dryRun, fieldValidation, fieldManager }: Patch,
  definition: KindDefinition,
  warnings?: string[],
): Create {
  const applied = patch as KubeObject;
  assertNoUid(applied, definition);
  const ownFields = textOfSet(appliedFields(applied, definition));
  const normalized: Omit<NormalizedObject, 'quoted'> =
    definition.custom?.prune(applied) ?? normalizeObject(applied, definition.schema, 'Ignore');
  const { object, dropped = [], error } = normalized;
  warnings?.push(...dropped);
  // The same error as when applying to an existing object.
  if (error !== undefined)
    throw new InvalidError({ group: '', kind: '', name: '' }, [invalid('patch', JSON.stringify(applied), error)]);
  return {
    object: cloneJson(object) as KubeObject,
    dryRun,
    fieldValidation,
    fieldManager,
    ownFields,
    isApplied: true,
  };
}

/** A configuration with a UID refers to an existing object and cannot create one. Throws ConflictError. */
function assertNoUid({ metadata }: KubeObject, definition: KindDefinition): void {
  const { uid, name, namespace } = metadata;
  if (!uid) return;
  const reason = `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`;
  throw new ConflictError(aboutKey(definition, keyOf(namespace, name)), reason);
}

/** Whether the error is a NotFound for this object, and not for something else such as its namespace. */
export function isObjectNotFound(error: unknown, definition: KindDefinition, key: ObjectKey): boolean {
  if (!(error instanceof NotFoundError)) return false;
  return error.details?.kind === definition.plural && error.details.name === splitKey(key).name;
}
