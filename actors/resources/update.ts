/**
 * Computes the result of an update or patch: carried-over metadata, defaults, validation and generation. Returns the
 * previous object itself if nothing changes.
 */
import { type ErrorSubject, BadRequestError, type FieldError, InvalidError } from '../../schemas/errors.js';
import { applyScaleOfKind, scaleOfKind, INVALID_REPLICAS } from '../../schemas/kinds/custom-scale.js';
import type { CustomStructure, KindDefinition, RuleContext } from '../../schemas/kinds/kind.js';
import { dropStoredErrors } from '../../schemas/kinds/ratcheting.js';
import { droppedFieldWarnings } from '../../schemas/kinds/pod/pod-unsupported-fields.js';
import { scaleSchema } from '../../schemas/kinds/scale.js';
import type { Patch, Replace, WriteTarget } from '../../schemas/messages/resource.js';
import { invalid } from '../../schemas/meta/field-errors.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { validateObjectMetaUpdate, GROUPS_WITH_ANY_FINALIZER } from '../../schemas/meta/metadata-validation.js';
import type { KubeObject, ObjectMeta } from '../../schemas/meta/object.js';
import { type NormalizedObject, normalizeObject } from '../../schemas/openapi/structural.js';
import { applyPatch, touchesManagedFields, type PatchType } from '../../schemas/patch/apply-patch.js';
import { checkObjectSize } from './object-size.js';
import { checkPreconditions } from './preconditions.js';
import { checkOwnMetadata } from '../../schemas/own-metadata.js';
import { isAllocated } from './allocation.js';
import { defaultedCopy, shareParts } from './own-copy.js';
import { prepareUpdate } from './prepared-update.js';
import { withZeroValues, inFormOf } from '../../schemas/openapi/zero-values.js';

export interface Change {
  readonly object: KubeObject;
  readonly warnings: readonly string[];
  /** The writer owns the fields in which `requested` differs from `base`. Both default to `object`. */
  readonly requested?: KubeObject;
  readonly base?: KubeObject;
  /** `metadata.managedFields` as the client sent it. */
  readonly sentManagers?: unknown;
  /** The resulting managedFields list, if it is already known, as after an apply (schemas/apply/managers.ts). */
  readonly managers?: string;
  /** Not validated yet, because the originator must allocate something first. */
  readonly isUnallocated?: true;
}

export function applyReplace(
  message: Replace,
  previous: KubeObject,
  definition: KindDefinition,
  rules: RuleContext,
): Change {
  const change = message.isJudged
    ? { object: deepEqual(message.object, previous) ? previous : message.object, base: previous, warnings: [] }
    : validatedObject(message, previous, definition, rules);
  if (message.managers !== undefined) return { ...change, managers: message.managers };
  // managedFields in a subresource's body are ignored.
  const sentManagers = message.target === '' ? message.object.metadata['managedFields'] : undefined;
  return sentManagers === undefined ? change : { ...change, sentManagers };
}

function validatedObject(
  message: Replace,
  previous: KubeObject,
  definition: KindDefinition,
  rules: RuleContext,
): Change {
  const { object, target, isStatusAlone } = message;
  const whole = isStatusAlone ? { ...previous, status: object['status'] } : object;
  const next = target === 'scale' ? applyScaleOfKind(previous, object, definition) : whole;
  return finished(next, previous, message, definition, rules);
}

/**
 * `managers` is the current managedFields list, which a patch may also change. Throws BadRequestError, InvalidError, or
 * ConflictError if the patch contains a stale resourceVersion.
 */
export function patchedObject(
  message: Patch & { patchType: PatchType },
  previous: KubeObject,
  managers: string,
  definition: KindDefinition,
  about: ErrorSubject,
  rules: RuleContext,
): Change {
  const isScale = message.target === 'scale';
  const schema = isScale ? scaleSchema : definition.schema;
  const isAboutManagers = message.target === '' && touchesManagedFields(message);
  const base = isScale
    ? scaleOfKind(previous, definition, INVALID_REPLICAS)
    : isAboutManagers
      ? withManagers(previous, managers)
      : previous;
  // Only a JSON patch depends on which parents exist.
  const shown = message.patchType === 'json' ? withZeroValues(base, schema) : base;
  const merged = applyPatch({ schema }, message.patchType, shown, message.patch);
  // A patch that changes nothing still stores the defaults that the object lacks.
  if (merged === shown) return finished(previous, previous, message, definition, rules);
  const change = changeTo(merged, base, message, previous, definition, about, rules);
  return isAboutManagers ? { ...change, sentManagers: merged.metadata?.['managedFields'] } : change;
}

const withManagers = (object: KubeObject, managers: string): KubeObject => {
  const managedFields: unknown = managers === '' ? undefined : JSON.parse(managers);
  return { ...object, metadata: { ...object.metadata, managedFields } };
};

/** Turns `merged`, the result of patching `base`, into a change of the stored object. Throws like `patchedObject`. */
export function changeTo(
  merged: KubeObject,
  base: KubeObject,
  message: Patch,
  previous: KubeObject,
  definition: KindDefinition,
  about: ErrorSubject,
  rules: RuleContext,
): Change {
  const isScale = message.target === 'scale';
  const schema = isScale ? scaleSchema : definition.schema;
  const { object: patched, warnings } = pruneUnknownFields(
    merged,
    schema,
    isScale ? undefined : definition.custom,
    message,
  );
  const { uid, resourceVersion } = patched.metadata ?? {};
  // Only the replicas of a Scale are validated and stored, so another UID would go unnoticed.
  if (isScale && uid && uid !== previous.metadata.uid) throw checkPreconditions({ uid }, previous.metadata, about);
  if (resourceVersion && resourceVersion !== previous.metadata.resourceVersion) {
    throw checkPreconditions({ resourceVersion }, { ...previous.metadata, uid: '' }, about);
  }
  checkIdentity(patched.metadata, previous.metadata);
  const { kind, apiVersion } = base;
  checkType(patched, base, message);
  const next = isScale ? applyScaleOfKind(previous, patched, definition) : { ...patched, kind, apiVersion };
  return finished(next, previous, message, definition, rules, [...warnings, ...droppedFieldWarnings(patched)]);
}

/**
 * Rejects a patch that changes the kind or apiVersion, with InvalidError. A strategic patch is exempt because it is
 * merged into the type of its URL, whereas the results of other patches are decoded again.
 */
function checkType(patched: KubeObject, base: KubeObject, { patchType }: Patch): void {
  if (patchType === 'strategic' || (patched.kind === base.kind && patched.apiVersion === base.apiVersion)) return;
  const reason =
    !patched.kind || !patched.apiVersion
      ? `Object '${patched.kind ? 'apiVersion' : 'Kind'}' is missing in '${JSON.stringify(patched)}'`
      : `converting (${typeText(patched)}) to (${typeText(base)}): unknown conversion`;
  throw new InvalidError({ group: '', kind: '', name: '' }, [invalid('patch', JSON.stringify(patched), reason)]);
}

const typeText = ({ apiVersion, kind }: KubeObject): string => `${apiVersion.split('/').at(-1)}.${kind}`;

/** Rejects a patch that changes the name or namespace given in its URL, with BadRequestError. */
function checkIdentity({ name, namespace }: Partial<ObjectMeta> = {}, previous: ObjectMeta): void {
  if (name !== previous.name)
    throw new BadRequestError(
      `the name of the object (${name ?? ''}) does not match the name on the URL (${previous.name})`,
    );
  if ((namespace ?? '') !== (previous.namespace ?? ''))
    throw new BadRequestError(
      `the namespace of the object (${namespace ?? ''}) does not match the namespace on the request (${previous.namespace ?? ''})`,
    );
}

/** Whether the update completes a deletion: the last finalizer is gone and no grace period remains. */
export function completesDeletion(object: KubeObject, definition: KindDefinition): boolean {
  const { metadata } = object;
  if (!metadata.deletionTimestamp || metadata.finalizers?.length) return false;
  if (definition.type === 'namespaces' && object['spec']?.finalizers?.length) return false;
  return (metadata.deletionGracePeriodSeconds ?? 0) === 0;
}

/**
 * Drops unknown fields. Throws InvalidError on the field `patch`, as Kubernetes does for any patch whose result cannot
 * be decoded.
 */
function pruneUnknownFields(
  merged: KubeObject,
  schema: string,
  custom: CustomStructure | undefined,
  { fieldValidation, patchType, patch }: Patch,
): { object: KubeObject; warnings: string[] } {
  const mode = fieldValidation ?? 'Strict';
  const normalized: Omit<NormalizedObject, 'quoted'> = custom?.prune(merged) ?? normalizeObject(merged, schema, mode);
  const { object, unknown, dropped = [], error } = normalized;
  const patched = object as KubeObject;
  const messages = mode === 'Ignore' ? [] : unknown.map((path) => `unknown field "${path}"`);
  const reason =
    error ?? (mode === 'Strict' && messages.length > 0 ? `strict decoding error: ${messages.join(', ')}` : undefined);
  if (reason === undefined) return { object: patched, warnings: [...messages, ...dropped] };
  const shown = JSON.stringify(patchType === 'strategic' ? patch : patched);
  throw new InvalidError({ group: '', kind: '', name: '' }, [invalid('patch', shown, reason)]);
}

/** Prepares and validates `draft`, which may share parts with `previous` or be `previous` itself. */
export function finished(
  draft: KubeObject,
  previous: KubeObject,
  message: Replace | Patch,
  definition: KindDefinition,
  context: RuleContext,
  decodeWarnings: readonly string[] = [],
): Change {
  const { target, settled } = message;
  const { next, requested } = prepareUpdate(draft, previous, message, definition, context);
  if (target !== 'status') checkObjectSize(next, previous, definition);
  // Both sides have their defaults, so neither an omitted default nor one that the stored object lacks is a change.
  const base = specChanged(next, previous, definition)
    ? shareParts(defaultedCopy(previous, definition), previous)
    : previous;
  if (!context.isDraft && !isAllocated(next, base, settled, definition))
    return { object: next, warnings: [], isUnallocated: true };
  if (definition.hasGeneration && target !== 'status' && specChanged(next, base, definition)) {
    next.metadata.generation = (previous.metadata.generation ?? 0) + 1;
  }
  if (context.isDraft) return { object: next, base, requested, warnings: decodeWarnings };
  const own = checkOwnMetadata(next, base);
  const errors = [...violations(next, base, target, definition, context), ...own.errors];
  if (errors.length > 0)
    throw new InvalidError({ group: definition.group, kind: definition.kind, name: previous.metadata.name }, errors);
  const warnings = [...decodeWarnings, ...warningsOf(next, base, target, definition), ...own.warnings];
  // A kind's preparation may have added zero values again.
  const isSame = deepEqual(target === '' ? inFormOf(next, previous, definition.schema) : next, previous);
  return { object: isSame ? previous : next, base, requested, warnings };
}

function warningsOf(
  next: KubeObject,
  previous: KubeObject,
  target: WriteTarget,
  definition: KindDefinition,
): readonly string[] {
  if (target === 'status') return definition.statusWarningsOf?.(next) ?? [];
  return target === '' || target === 'ephemeralcontainers' ? (definition.warningsOf?.(next, previous) ?? []) : [];
}

/** A value that an earlier version accepted may stay, even if today's rules refuse it in new objects. */
function violations(
  next: KubeObject,
  previous: KubeObject,
  target: WriteTarget,
  definition: KindDefinition,
  context: RuleContext,
): FieldError[] {
  const errors = allViolations(next, previous, target, definition, context);
  return dropStoredErrors(errors, () => allViolations(previous, previous, target, definition, context));
}

function allViolations(
  next: KubeObject,
  previous: KubeObject,
  target: WriteTarget,
  definition: KindDefinition,
  context: RuleContext,
): FieldError[] {
  const errors = validateObjectMetaUpdate(next.metadata, previous.metadata, {
    anyFinalizer: definition.custom !== undefined || GROUPS_WITH_ANY_FINALIZER.includes(definition.group),
  });
  const rules = definition.targetRules?.[target];
  if (target === 'status') return errors.concat(definition.validateStatusUpdate?.(next, previous, context) ?? []);
  if (rules) return errors.concat(rules.validate(next, previous));
  return errors.concat(definition.validateUpdate?.(next, previous) ?? [], definition.validate(next));
}

/**
 * Everything except metadata and status counts as spec. For custom types the status counts too, if it can be changed
 * through the main resource.
 */
function specChanged(next: KubeObject, previous: KubeObject, { custom }: KindDefinition): boolean {
  const { metadata: _m, status, ...after } = next;
  const { metadata: _pm, status: before, ...earlier } = previous;
  return !deepEqual(after, earlier) || (custom !== undefined && !deepEqual(status, before));
}
