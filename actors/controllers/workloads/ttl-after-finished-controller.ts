/**
 * Deletes finished Jobs once their `ttlSecondsAfterFinished` has elapsed:
 * https://kubernetes.io/docs/concepts/workloads/controllers/ttlafterfinished/.
 */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import type { View } from '../../../runtime/views/view.js';
import { controllerOf, type CronJob, type Job, keyOf, type ObjectKey } from '../../../schemas/meta/object.js';
import { unlessGone } from '../write-errors.js';
import { cronJobsView, isUnrecorded } from './cron-job/scheduled-job.js';
import { finishOf } from './job/job-finish.js';
import { jobsView } from './job/job-workload.js';

const NOTE_MS = 1_000;

/** Returns when the TTL expires, or undefined if the Job has no TTL, is unfinished or is terminating. */
function expiryMs(job: Job): number | undefined {
  const { ttlSecondsAfterFinished: seconds } = job.spec;
  if (seconds === undefined || job.metadata.deletionTimestamp !== undefined) return undefined;
  const { atMs = Number.NaN } = finishOf(job) ?? {};
  return Number.isNaN(atMs) ? undefined : atMs + seconds * 1_000;
}

export class TtlAfterFinishedController implements Controller {
  readonly name = 'ttl-after-finished-controller';
  /** Runs with the Job controller, to share its view of Jobs. */
  readonly home = podsHome;
  readonly concurrency = 16;
  #context!: ControllerContext;
  #jobs!: View<Job>;
  #cronJobs!: View<CronJob>;

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    [this.#jobs, this.#cronJobs] = await Promise.all([context.views.of(jobsView), context.views.of(cronJobsView)]);
    context.watch(this.#jobs, (job, key) => (expiryMs(job) === undefined ? [] : [key]));
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const job = this.#jobs.get(key);
    const leftMs = job && this.#remainingMs(job);
    if (!job || leftMs === undefined) return done;
    if (leftMs > 0) return again(leftMs);
    if (this.#isAwaited(job)) return again(NOTE_MS);
    // Read the Job again, because its TTL may have just been extended.
    const read = await client.read(jobsView.type, key);
    const stored = read && jobsView.project(read.object, key);
    if (!stored || (this.#remainingMs(stored) ?? 1) > 0) return done;
    const { uid, resourceVersion } = stored.metadata;
    const message = { preconditions: { uid, resourceVersion }, propagationPolicy: 'Foreground' } as const;
    return (await unlessGone(client.delete(jobsView.type, key, message))) ? done : again(0);
  }

  /** Whether the Job's CronJob has yet to record this run in its status. */
  #isAwaited(job: Job): boolean {
    const owner = controllerOf(job);
    const cronJob = owner && this.#cronJobs.get(keyOf(job.metadata.namespace, owner.name));
    return cronJob?.metadata.uid === owner?.uid && cronJob !== undefined && isUnrecorded(job, cronJob);
  }

  #remainingMs(job: Job): number | undefined {
    const atMs = expiryMs(job);
    return atMs === undefined ? undefined : atMs - this.#context.clock.now();
  }
}
