/** A Job with a TTL or a Helm hook is deleted once it has finished, so the sites that missed it get copies that outlive it. */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { StatusError } from '../../../../schemas/errors.js';
import { type Job, keyOf, type KubeObject } from '../../../../schemas/meta/object.js';
import { inBatches } from '../../../../actors/controllers/in-batches.js';
import { finishOf } from '../../../../actors/controllers/workloads/job/job-finish.js';
import { releaseHooksOf } from '../helm-hooks.js';
import type { Member } from '../members.js';
import type { Source } from '../objects/sources.js';
import { type CopyState, namesInSite } from './copy-plan.js';
import { DEFERRED_ANNOTATION, DEFERRED_LABEL, type Deferral } from './copy-view.js';
import { deleteCopy, wantedCopyOf } from './copy-writer.js';

/** For each site and namespace. It bounds what a site that never returns accumulates. */
const DEFERRED_MAX = 100;

/** A failed `pre-` hook has aborted its release, so deleting it must cancel it everywhere. */
export function isDeferrable({ type, object }: Pick<Source, 'type' | 'object'>): boolean {
  if (type !== 'jobs.batch') return false;
  const isAborted = finishOf(object as Job)?.condition === 'Failed';
  return object.metadata.annotations?.['helm.sh/hook'] === undefined
    ? object['spec'].ttlSecondsAfterFinished !== undefined
    : releaseHooksOf(object).some((hook) => !isAborted || hook.startsWith('post-'));
}

/** Idempotent. It must succeed before `job`, the original with its next status, is written. */
export async function deferJob(state: CopyState, job: Job, client: ResourceClient, nowMs: number): Promise<void> {
  const [{ source, scope, copies }, { uid, creationTimestamp }, finish] = [state, job.metadata, finishOf(job)];
  if (!finish || !isDeferrable({ type: source.type, object: job })) return;
  const hasSucceeded = finish.condition !== 'Failed';
  const behind = [...scope.members.values()].filter(({ name }) => {
    const copy = copies.get(name);
    if (!copy?.deferral) return !copy?.isAtRest || (copy.originalUid ?? uid) !== uid;
    return copy.originalUid !== uid && hasSucceeded;
  });
  if (behind.length === 0) return;
  // Copies that have run may be missing because the original has just been deleted.
  const stored = (await client.read(source.type, source.key))?.object.metadata;
  if (stored?.uid !== uid || stored.deletionTimestamp) return;
  const isBlocking = hasSucceeded && releaseHooksOf(job).some((hook) => hook.startsWith('pre-'));
  const deferral: Deferral = { uid, creationTimestamp, atMs: nowMs, isBlocking };
  await inBatches(behind, (member) => deferIn(state, member, deferral, client));
}

async function deferIn(state: CopyState, member: Member, deferral: Deferral, client: ResourceClient): Promise<unknown> {
  const [{ source, renderer, copies, views }, site] = [state, member.name];
  const deferred = ({ metadata, ...rest }: KubeObject): KubeObject => ({
    ...rest,
    metadata: {
      ...metadata,
      labels: { ...metadata.labels, [DEFERRED_LABEL]: 'true' },
      annotations: { ...metadata.annotations, [DEFERRED_ANNOTATION]: JSON.stringify(deferral) },
      ownerReferences: [],
    },
  });
  const [copy, rendered] = [copies.get(site), renderer.render(member.labels)];
  if (copy && !copy.isTerminating) return client.update(source.type, copy.key, copy.uid, deferred);
  const failure = (cause: string) => new StatusError(422, 'Invalid', `failed to defer the Job for ${site}: ${cause}`);
  if ('error' in rendered) throw failure(rendered.error);
  if (!copy && views.deferredIn(keyOf(source.namespace, site)).length >= DEFERRED_MAX)
    throw failure(`it has ${DEFERRED_MAX} deferred Jobs; delete some, or deselect the site`);
  const wanted = wantedCopyOf(source, { site, rendered, nameInSite: namesInSite(state, member, rendered) }, rendered);
  if (copy) await deleteCopy(client, source.type, copy);
  // While it is suspended, its deadline does not run.
  return client.create(source.type, deferred({ ...wanted, spec: { ...wanted['spec'], suspend: true } }));
}
