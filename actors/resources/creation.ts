/**
 * Prepares a new object for storage: server-set fields, defaults and validation. Pure, except that it modifies the
 * draft in place, so the caller must not use the draft afterwards.
 */
import { InvalidError } from '../../schemas/errors.js';
import type { KindDefinition, RuleContext } from '../../schemas/kinds/kind.js';
import type { Create } from '../../schemas/messages/resource.js';
import type { KubeObject, ObjectMeta } from '../../schemas/meta/object.js';
import { formatTime } from '../../schemas/meta/time.js';
import { checkOwnMetadata } from '../../schemas/own-metadata.js';
import { isAllocated } from './allocation.js';
import { checkObjectSize } from './object-size.js';
import { defaultedCopy } from './own-copy.js';
import type { Change } from './update.js';

/** Throws InvalidError or RequestEntityTooLargeError. */
export function newObject(
  draft: KubeObject,
  definition: KindDefinition,
  rules: RuleContext,
  { settled, ownFields, managers }: Omit<Create, 'object'> = {},
): Change {
  const object = draft;
  object.metadata = newMetadata(draft.metadata, definition, rules);
  const warnings = definition.draftWarningsOf?.(object) ?? [];
  const needsRequested = definition.prepareForCreate !== undefined && (managers ?? ownFields) === undefined;
  const requested = needsRequested ? defaultedCopy(object, definition) : object;
  definition.prepareForCreate?.(object, rules);
  definition.applyDefaults(object);
  checkObjectSize(object, undefined, definition);
  if (!isAllocated(object, undefined, settled, definition)) return { object, warnings: [], isUnallocated: true };
  const errors = definition.validate(object);
  if (definition.validateCreate) errors.push(...definition.validateCreate(object));
  const own = checkOwnMetadata(object);
  errors.push(...own.errors);
  if (errors.length > 0)
    throw new InvalidError({ group: definition.group, kind: definition.kind, name: object.metadata.name }, errors);
  return { object, requested, warnings: [...warnings, ...(definition.warningsOf?.(object) ?? []), ...own.warnings] };
}

/**
 * Builds the metadata in the field order that clients see. Server-set fields are not taken from the draft, except for a
 * preassigned UID.
 */
function newMetadata(draft: ObjectMeta, definition: KindDefinition, rules: RuleContext): ObjectMeta {
  const metadata: ObjectMeta = { name: draft.name } as ObjectMeta;
  if (draft.generateName) metadata.generateName = draft.generateName;
  if (draft.namespace) metadata.namespace = draft.namespace;
  metadata.uid = draft.uid || rules.uuid();
  if (definition.hasGeneration) metadata.generation = 1;
  metadata.creationTimestamp = formatTime(rules.nowMs);
  if (draft.labels) metadata.labels = draft.labels;
  if (draft.annotations) metadata.annotations = draft.annotations;
  if (draft.ownerReferences?.length) metadata.ownerReferences = draft.ownerReferences;
  if (draft.finalizers?.length) metadata.finalizers = draft.finalizers;
  return metadata;
}
