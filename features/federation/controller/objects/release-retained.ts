/** Ends the retention of a deleted object, when nothing needs it any more or it has been created again. */
import { again, done, type Outcome } from '../../../../runtime/reconcile/controller.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import {
  asDeletedObject,
  RETAINED_TYPES,
  retainedFrom,
  retainedNameOf,
} from '../../../../schemas/federation/retained-objects.js';
import { COPY_OF_ANNOTATION } from '../../../../schemas/federation/site-copies.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import { keyOf, keyOfObject, type KubeObject } from '../../../../schemas/meta/object.js';
import { inBatches } from '../../../../actors/controllers/in-batches.js';
import { unlessGone } from '../../../../actors/controllers/write-errors.js';
import type { HubViews } from '../hub-views.js';
import { addressOf, idOf, type ObjectAddress } from './object-id.js';
import type { Source } from './sources.js';
import type { WorkItem } from './work-view.js';
import { patchWork } from './work-writes.js';
import { referencesIn } from './references.js';

/** Retained objects are few, and any workload may release one, so they are polled. */
export const RETENTION_CHECK_MS = 10_000;

export const isRetained = (type: string, object: KubeObject): boolean =>
  RETAINED_TYPES.includes(type) && retainedFrom(object) !== undefined;

/** The deleted object of this address, if it is retained. */
export async function readRetained(
  { type, namespace, name }: ObjectAddress,
  client: ResourceClient,
): Promise<KubeObject | undefined> {
  if (!RETAINED_TYPES.includes(type)) return undefined;
  return asDeletedObject((await client.read(type, keyOf(namespace, retainedNameOf(name))))?.object);
}

export async function releaseRetained(
  type: string,
  retained: KubeObject,
  views: HubViews,
  client: ResourceClient,
): Promise<Outcome> {
  const [{ namespace, uid }, deleted] = [retained.metadata, retainedFrom(retained)!];
  const key = keyOf(namespace, deleted.name);
  const originalId = idOf(type, keyOf(namespace, deleted.annotations?.[COPY_OF_ANNOTATION] ?? deleted.name));
  const isRecreated = ((await client.read(type, key))?.object.metadata.uid ?? deleted.uid) !== deleted.uid;
  const isNeeded = (): boolean =>
    isRecreated
      ? views.by('works', 'source', idOf(type, key)).some((work) => work.sourceUid === deleted.uid && !work.isTombstone)
      : views.has('allocations', 'references', originalId) || views.isReferenced(idOf(type, key));
  if (!isNeeded())
    await Promise.all([views.view('allocations'), ...views.referrers()].map(async (view) => view?.fresh()));
  if (isNeeded()) return again(RETENTION_CHECK_MS);
  const blocked = isRecreated ? [] : views.by('works', 'blockedJobs', namespace!).map(({ id }) => addressOf(id).key);
  for (const job of new Set(blocked))
    if (referencesIn(namespace, (await client.read('jobs.batch', job))?.object).includes(originalId))
      return again(RETENTION_CHECK_MS);
  await unlessGone(client.delete(type, keyOfObject(retained), { preconditions: { uid } }));
  return done;
}

/**
 * Gives the Works of a retained object to its successor, so that a rollback deletes nothing in the members. Returns
 * whether there were any.
 */
export async function takeOverRetained(
  source: Source,
  works: readonly WorkItem[],
  client: ResourceClient,
): Promise<boolean> {
  const { uid } = source.object.metadata;
  const earlier = works.filter(({ sourceUid, isTombstone }) => sourceUid !== uid && !isTombstone);
  const deleted = earlier.length > 0 ? await readRetained(source, client) : undefined;
  if (!deleted) return false;
  const fixedFields = deleted['immutable'] ? ['type', 'immutable', 'data', 'binaryData'] : ['type'];
  if (fixedFields.some((field) => !deepEqual(deleted[field], source.object[field]))) return false;
  const taken = earlier.filter(({ sourceUid }) => sourceUid === deleted.metadata.uid);
  await inBatches(taken, (work) => patchWork(work, { '/spec/source/uid': uid })(client));
  return taken.length > 0;
}
