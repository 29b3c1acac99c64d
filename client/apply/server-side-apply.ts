/** Server-side apply of one object, which may have been created by client-side apply. */
import { EMPTY, union } from '../../schemas/apply/field-set.js';
import { valuesOf } from '../../schemas/apply/kind-fields.js';
import { type ManagedEntry, serializeManagedFields } from '../../schemas/apply/managed-fields.js';
import { merged } from '../../schemas/apply/merge.js';
import { withoutFields } from '../../schemas/apply/remove-fields.js';
import { UNKNOWN_VALUE } from '../../schemas/custom/ownership.js';
import { kindByGvk } from '../../schemas/kind-registry.js';
import { ask } from '../../schemas/limits.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { ServerError } from '../cluster-client.js';
import { fieldsToPrune } from './pruned-fields.js';
import type { ManifestTarget } from './manifest-target.js';
import type { ApiObject, Session } from '../session.js';
import { transferOwnership } from './transfer-ownership.js';

export type Outcome = 'created' | 'configured' | 'unchanged';

/** The server updates the last-applied-configuration annotation only for this field manager. */
const MANAGER = 'kubectl';

/** Throws ServerError if the server rejects the object. */
export async function serverSideApply(
  session: Session,
  target: ManifestTarget,
  next: ApiObject,
  isDryRun: boolean,
): Promise<Outcome> {
  const query = { fieldManager: MANAGER, fieldValidation: 'Strict', ...(isDryRun ? { dryRun: 'All' } : {}) };
  const { live, wanted } = await prepare(session, target, next, isDryRun);
  const after = wanted
    ? await session.client.json<ApiObject>('PUT', target.where, { query, body: wanted })
    : await session.client.json<ApiObject>('PATCH', target.where, {
        query: { ...query, force: 'true' },
        body: next,
        contentType: 'application/apply-patch+yaml',
      });
  if (!live) return 'created';
  return deepEqual(contentOf(after), contentOf(live)) ? 'unchanged' : 'configured';
}

/** Returns the object without its status and bookkeeping metadata, for detecting changes. */
function contentOf(object: ApiObject): object {
  const { metadata: all, status: _, ...content } = object;
  const { managedFields: _managers, resourceVersion: _version, generation: _generation, ...metadata } = all;
  return { ...content, metadata };
}

interface Prepared {
  readonly live: ApiObject | undefined;
  /** Set only in a dry run, which cannot transfer field ownership: the object as it would be after the apply. */
  readonly wanted?: ApiObject;
}

/** Transfers ownership of the fields to prune, so that the apply removes them. Retries on conflicts. */
async function prepare(
  session: Session,
  target: ManifestTarget,
  next: ApiObject,
  isDryRun: boolean,
  tries: number = ask.conflictTriesMax,
): Promise<Prepared> {
  const live = await find(session, target.where);
  if (!live) return { live };
  const { group, version, kind } = target.type;
  const definition = kindByGvk(group, version, kind);
  const pruned = fieldsToPrune(live, next, definition);
  const managers = transferOwnership(live, pruned, { ...APPLIER, apiVersion: next.apiVersion });
  if (!managers) return { live };
  if (isDryRun) {
    const values = definition ? valuesOf(definition) : UNKNOWN_VALUE;
    const left = withoutFields(live, union(pruned.dropped, pruned.excluded), values);
    return { live, wanted: merged(left, next, values) };
  }
  try {
    return { live: await withManagers(session, target, live, managers) };
  } catch (error) {
    if (!(error instanceof ServerError) || error.status.code !== 409 || tries === 1) throw error;
    return prepare(session, target, next, isDryRun, tries - 1);
  }
}

const APPLIER = { manager: MANAGER, operation: 'Apply', time: undefined, subresource: '', fields: EMPTY } as const;

/** Replaces the object's `managedFields`. Throws ServerError (409) if the object has changed since it was read. */
function withManagers(
  { client }: Session,
  { where }: ManifestTarget,
  { metadata }: ApiObject,
  managers: readonly ManagedEntry[],
): Promise<ApiObject> {
  const body = [
    { op: 'add', path: '/metadata/managedFields', value: JSON.parse(serializeManagedFields(managers)) as unknown },
    { op: 'replace', path: '/metadata/resourceVersion', value: metadata.resourceVersion },
  ];
  const query = { fieldManager: MANAGER };
  return client.json<ApiObject>('PATCH', where, { query, body, contentType: 'application/json-patch+json' });
}

async function find(session: Session, where: string): Promise<ApiObject | undefined> {
  try {
    return await session.client.get<ApiObject>(where);
  } catch (error) {
    if (error instanceof ServerError && error.status.code === 404) return undefined;
    throw error;
  }
}
