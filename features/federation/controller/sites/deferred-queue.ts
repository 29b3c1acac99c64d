/** Runs the Jobs that a site has missed one after the other, and holds back the versions that depend on them. */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { type Job, keyOf, splitKey } from '../../../../schemas/meta/object.js';
import { inBatches } from '../../../../actors/controllers/in-batches.js';
import { finishOf } from '../../../../actors/controllers/workloads/job/job-finish.js';
import { unlessGone } from '../../../../actors/controllers/write-errors.js';
import { isFinishedDeleteHook, releaseHooksOf } from '../helm-hooks.js';
import type { ObjectAddress } from '../objects/object-id.js';
import { problemWithCause } from '../problems.js';
import { conditionIn } from '../status/member-progress.js';
import type { CopyState } from './copy-plan.js';
import type { Copy } from './copy-view.js';
import { type CopyTarget, deleteCopy } from './copy-writer.js';
import { isDeferrable } from './defer-job.js';
import type { SiteViews } from './site-views.js';

/** The type in the ID of a queue, whose key is `namespace/site`. */
export const QUEUE_TYPE = 'deferred jobs';
const JOBS = 'jobs.batch';

const hasFailed = ({ object }: Copy): boolean => conditionIn(object.status, 'Failed')?.status === 'True';

/** In the order of their originals. As in Helm, nothing follows a hook that fails before a release. */
const queueOf = (deferred: readonly Copy[]): Copy[] =>
  deferred
    .filter((copy) => !copy.isAtRest || (copy.deferral!.isBlocking && hasFailed(copy)))
    .sort(
      ({ deferral: a }, { deferral: b }) =>
        a!.creationTimestamp.localeCompare(b!.creationTimestamp) || a!.atMs - b!.atMs,
    );

/** A deselected site keeps its queue, because a corrected label brings its workloads back. */
export async function advanceQueue(
  { key, namespace, name: site }: ObjectAddress,
  views: SiteViews,
  client: ResourceClient,
): Promise<void> {
  const [deferred, member] = [views.deferredIn(key), views.member(site)];
  const isObsolete = async (copy: Copy): Promise<boolean> => {
    if (!copy.isAtRest) return !member && !views.hasNodes(site);
    const uid = (await client.read(JOBS, copy.originalKey))?.object.metadata.uid;
    // Its own original would run it again. A failure stays visible until another Job takes the name.
    return uid !== copy.originalUid && (uid !== undefined || !hasFailed(copy));
  };
  await inBatches(deferred, async (copy) => (await isObsolete(copy)) && deleteCopy(client, JOBS, copy));
  const [next] = queueOf(deferred);
  const isSelected = views.by('placements', 'namespace', namespace!).some((one) => views.selectedBy(one).has(site));
  if (!next || !member?.isActive || !isSelected) return;
  const resume = (job: Job) => (job.spec.suspend ? { ...job, spec: { ...job.spec, suspend: false } } : undefined);
  await unlessGone(client.update<Job>(JOBS, next.key, next.uid, resume), [404]);
}

/** A site gets the first version of a workload that is older than a hook at once, because the hook may need it. */
function findAwaited({ source, copies, views }: CopyState, { site, rendered }: CopyTarget): Copy | undefined {
  const [copy, { type, namespace, object }] = [copies.get(site), source];
  const queue = queueOf(views.deferredIn(keyOf(namespace, site)));
  if (type === JOBS) {
    const isNext = copy ? copy.deferral && copy.isTerminating : releaseHooksOf(object).length > 0;
    return isNext ? queue[0] : undefined;
  }
  if (!rendered || copy?.revision === rendered.revision) return undefined;
  const blocks = ({ deferral }: Copy) =>
    deferral!.isBlocking && (copy !== undefined || deferral!.creationTimestamp <= object.metadata.creationTimestamp);
  return queue.some(blocks) ? queue[0] : undefined;
}

/** Leaves out the targets that wait for their site's queue, and those that belong in it. */
export function outsideQueues(state: CopyState, all: readonly CopyTarget[]) {
  const { source, copies } = state;
  const isDeferred = isDeferrable(source) && finishOf(source.object as Job) !== undefined;
  const causes: [site: string, message: string][] = [];
  const targets = all.filter((target) => {
    const copy = copies.get(target.site);
    if (!copy && (isDeferred || isFinishedDeleteHook(source))) return false;
    const awaited = findAwaited(state, target);
    if (!awaited) return !copy?.deferral;
    const outcome = hasFailed(awaited) ? 'has failed; delete it to continue' : 'has not finished';
    causes.push([target.site, `${splitKey(awaited.key).name} ${outcome}`]);
    return false;
  });
  return { targets, waiting: problemWithCause('WaitingForJob', causes, 'waiting for a deferred Job in') };
}
