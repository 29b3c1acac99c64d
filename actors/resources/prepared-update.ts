/** Applies a kind's defaults and preparation to an update. Modifies none of its arguments. */
import type { KindDefinition, RuleContext } from '../../schemas/kinds/kind.js';
import type { Patch, Replace, WriteTarget } from '../../schemas/messages/resource.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { KubeObject, ObjectMeta } from '../../schemas/meta/object.js';
import { inFormOf } from '../../schemas/openapi/zero-values.js';
import { defaultedCopy, shallowCopy, shareParts } from './own-copy.js';

export interface PreparedUpdate {
  /** The object to store. Its top level and metadata may be modified. */
  readonly next: KubeObject;
  /** The object with its defaults, but without what the server generates or restores. The writer owns its changes. */
  readonly requested: KubeObject;
}

export function prepareUpdate(
  sent: KubeObject,
  previous: KubeObject,
  message: Replace | Patch,
  definition: KindDefinition,
  context: RuleContext,
): PreparedUpdate {
  const { target, isTakeover } = message;
  const object = inStoredForm(sent, previous, message, definition);
  const draft: KubeObject = { ...object, metadata: carriedOver(sent.metadata, previous.metadata) };
  if (target === 'status' && !isTakeover) return prepareStatusUpdate(draft, previous, definition, context);
  const keepsSpec = target === '' && draft['spec'] === previous['spec'];
  const own = keepsSpec ? withStatusDefaults(draft, definition) : defaultedCopy(draft, definition);
  // A preparation that changes nested values does so within atomic lists, which leaves their ownership as it is.
  const prepared = shallowCopy(own);
  prepare(prepared, previous, target, definition, context);
  // Defaulting fills an empty list with the new storage version.
  if (isTakeover) prepared['status'] = { ...prepared['status'], storedVersions: [] };
  const isAsRequested = deepEqual(prepared, own);
  const requested = shareParts(own, previous);
  const next = isAsRequested ? shallowCopy(requested) : shareParts(defaultedCopy(prepared, definition), previous);
  // The other subresources discard most of the request, and their writers must not own that.
  return { next, requested: target === '' ? requested : next };
}

/** Keeps zero values, which clients read and send back, from counting as changes. */
function inStoredForm(sent: KubeObject, previous: KubeObject, message: Replace | Patch, { schema }: KindDefinition) {
  if (message.target !== 'status') return inFormOf(sent, previous, schema);
  if ('isStatusAlone' in message && message.isStatusAlone) return sent;
  // A status that does change is stored as sent, because its controller may compare it with what it wrote.
  const isSame = deepEqual(inFormOf(sent, previous, schema)['status'], previous['status']);
  return isSame ? { ...sent, status: previous['status'] } : sent;
}

/** The most frequent update. Its preparation replaces only top-level fields, so one copy is enough. */
function prepareStatusUpdate(
  draft: KubeObject,
  previous: KubeObject,
  definition: KindDefinition,
  context: RuleContext,
): PreparedUpdate {
  const status: unknown = draft['status'];
  definition.prepareForStatusUpdate?.(draft, previous, context);
  const complete = (object: KubeObject): KubeObject => shareParts(withStatusDefaults(object, definition), previous);
  const next = complete(draft);
  return { next, requested: deepEqual(draft['status'], status) ? next : complete({ ...draft, status }) };
}

function withStatusDefaults(object: KubeObject, definition: KindDefinition): KubeObject {
  if (!definition.applyStatusDefaults) return defaultedCopy(object, definition);
  const copy = shallowCopy(object);
  definition.applyStatusDefaults(copy);
  return copy;
}

function prepare(
  next: KubeObject,
  previous: KubeObject,
  target: WriteTarget,
  definition: KindDefinition,
  context: RuleContext,
): void {
  const rules = definition.targetRules?.[target];
  if (target === 'status') definition.prepareForStatusUpdate?.(next, previous, context);
  else if (target === 'finalize') Object.assign(next, { status: previous['status'] });
  else if (rules) rules.prepare(next, previous, context);
  else definition.prepareForUpdate?.(next, previous, context);
}

const CLIENT_FIELDS = ['generateName', 'labels', 'annotations', 'ownerReferences', 'finalizers'] as const;

/** Takes server-set fields from the stored object, and the others from the caller. */
function carriedOver(draft: ObjectMeta, previous: ObjectMeta): ObjectMeta {
  const metadata: ObjectMeta = { ...previous };
  for (const field of CLIENT_FIELDS) {
    const value = draft[field];
    // Fast path for nearly all status writes: deleting an absent property costs as much as the rest of this function.
    if (value === undefined && metadata[field] === undefined) continue;
    if (!value || (Array.isArray(value) && value.length === 0)) delete metadata[field];
    else Object.assign(metadata, { [field]: value });
  }
  if (draft.name && draft.name !== previous.name) metadata.name = draft.name;
  if (draft.namespace && draft.namespace !== previous.namespace) metadata.namespace = draft.namespace;
  if (draft.uid && draft.uid !== previous.uid) metadata.uid = draft.uid;
  return metadata;
}
