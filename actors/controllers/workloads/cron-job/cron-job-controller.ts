/** Creates the Jobs of CronJobs when they are due. The decisions are made in cron-decision.ts. */
import { FirstStart } from '../../../../migrations/readers/actors/controllers/workloads/cron-job/first-start.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../../runtime/shards/ranking.js';
import type { View } from '../../../../runtime/views/view.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import {
  controllerOf,
  type CronJob,
  type Job,
  keyOf,
  keyOfObject,
  type ObjectKey,
} from '../../../../schemas/meta/object.js';
import { SITE_LABEL } from '../../../../schemas/sites/site.js';
import { isSiteOnline, siteNodesView } from '../../site-nodes-view.js';
import { isAlreadyExists, isNamespaceTerminating, messageOf, unlessGone } from '../../write-errors.js';
import { jobsView } from '../job/job-workload.js';
import type { EventText } from '../pod-event-messages.js';
import { decideCronJob } from './cron-decision.js';
import type { CronEvent, CronPlan } from './cron-plan.js';
import { cronJobsView } from './scheduled-job.js';

/** The key of the periodic clock check. No object has an empty key. */
const CLOCK = '';
const CLOCK_CHECK_MS = 60_000;
const CLOCK_JUMP_MS = 1_000;

export class CronJobController implements Controller {
  readonly name = 'cronjob-controller';
  /** Runs with the Job controller, to share its view of Jobs. */
  readonly home = podsHome;
  readonly concurrency = 16;
  /** The events of each CronJob's previous reconcile, which are not recorded again. */
  readonly #recorded = new Map<ObjectKey, ReadonlySet<string>>();
  readonly #firstStart = new FirstStart(this.name);
  #context!: ControllerContext;
  #cronJobs!: View<CronJob>;
  #jobs!: View<Job>;
  /** The offset between the wall clock and the monotonic clock. */
  #aheadMs = 0;

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    const { views, clock } = context;
    [this.#cronJobs, this.#jobs] = await Promise.all([views.of(cronJobsView), views.of(jobsView)]);
    this.#aheadMs = clock.now() - clock.monotonic();
    context.watch(this.#cronJobs, (_, key) => [key]);
    context.watch(this.#jobs, (job) => {
      const owner = controllerOf(job);
      return owner?.kind === 'CronJob' ? [keyOf(job.metadata.namespace, owner.name)] : [];
    });
    context.enqueue(CLOCK);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const firstStartMs = await this.#firstStart.atMs(client, this.#context, this.#cronJobs);
    if (key === CLOCK) return this.#checkClock();
    const cronJob = this.#cronJobs.get(key);
    if (!cronJob) {
      this.#recorded.delete(key);
      return done;
    }
    const jobs = [...this.#jobs.by('owner', cronJob.metadata.uid)];
    const missing = await this.#missingOf(cronJob, client);
    const offlineSite = await this.#findOfflineSite(cronJob);
    const { clock } = this.#context;
    const plan = decideCronJob({ cronJob, jobs, missing, firstStartMs, offlineSite, nowMs: clock.now() });
    await this.#applyPlan(cronJob, plan, client);
    return plan.requeueAtMs === undefined ? done : again(Math.max(1, plan.requeueAtMs - clock.now()));
  }

  async #findOfflineSite({ spec }: CronJob): Promise<string | undefined> {
    const site = spec.jobTemplate.spec?.template.spec?.nodeSelector?.[SITE_LABEL];
    if (site === undefined) return undefined;
    const nodes = await this.#context.views.of(siteNodesView);
    // A site without nodes may be a typo, which the Job's unschedulable pod reveals.
    const hasNodes = !nodes.by('site', site).next().done;
    return hasNodes && !isSiteOnline(nodes, site) ? site : undefined;
  }

  /** Enqueues all CronJobs after a clock jump. Timers notice neither a clock change nor a suspended machine. */
  #checkClock(): Outcome {
    const { clock, enqueue } = this.#context;
    const aheadMs = clock.now() - clock.monotonic();
    if (Math.abs(aheadMs - this.#aheadMs) > CLOCK_JUMP_MS) for (const [key] of this.#cronJobs.all()) enqueue(key);
    this.#aheadMs = aheadMs;
    return again(CLOCK_CHECK_MS);
  }

  /**
   * Returns the UIDs of active Jobs that no longer exist. Absence is confirmed in the store, as a view can be stale.
   */
  async #missingOf({ status, metadata }: CronJob, client: ResourceClient): Promise<ReadonlySet<string>> {
    const missing = new Set<string>();
    for (const { name = '', uid = '' } of status?.active ?? []) {
      const key = keyOf(metadata.namespace, name);
      if (this.#jobs.get(key)?.metadata.uid === uid) continue;
      if ((await client.read(jobsView.type, key))?.object.metadata.uid !== uid) missing.add(uid);
    }
    return missing;
  }

  /** Writes the status even if the new Job cannot be created. */
  async #applyPlan(cronJob: CronJob, plan: CronPlan, client: ResourceClient): Promise<void> {
    this.#recordOnce(cronJob, plan.events);
    for (const job of plan.remove) await this.#remove(cronJob, job, client);
    const error = plan.create && (await this.#create(cronJob, plan.create, client));
    if (!deepEqual(cronJob.status ?? {}, plan.status))
      await client.replace(cronJobsView.type, { ...cronJob, status: plan.status }, { target: 'status' });
    if (error !== undefined) throw error;
  }

  #recordOnce(cronJob: CronJob, events: readonly CronEvent[]): void {
    const key = keyOfObject(cronJob);
    const before = this.#recorded.get(key);
    const idOf = ({ reason, subject }: CronEvent) => `${reason} ${subject}`;
    for (const event of events) if (!before?.has(idOf(event))) this.#record(cronJob, event);
    if (events.length > 0) this.#recorded.set(key, new Set(events.map(idOf)));
    else this.#recorded.delete(key);
  }

  #record(cronJob: CronJob, { type, reason, message }: EventText): void {
    this.#context.events.record(cronJob, type, reason, message);
  }

  /** Deletes the Job with its pods. Without a propagation policy, the API would orphan them. */
  async #remove(cronJob: CronJob, job: Job, client: ResourceClient): Promise<void> {
    const { uid, name } = job.metadata;
    const message = { preconditions: { uid }, propagationPolicy: 'Background' } as const;
    try {
      if (await unlessGone(client.delete(jobsView.type, keyOfObject(job), message)))
        this.#record(cronJob, { type: 'Normal', reason: 'SuccessfulDelete', message: `Deleted job ${name}` });
    } catch (error) {
      this.#record(cronJob, { type: 'Warning', reason: 'FailedDelete', message: `Deleted job: ${messageOf(error)}` });
      throw error;
    }
  }

  /** Returns the error if the creation failed and should be retried. */
  async #create(cronJob: CronJob, draft: NonNullable<CronPlan['create']>, client: ResourceClient): Promise<unknown> {
    try {
      await client.create(jobsView.type, draft);
      const message = `Created job ${draft.metadata.name}`;
      this.#record(cronJob, { type: 'Normal', reason: 'SuccessfulCreate', message });
      return undefined;
    } catch (error) {
      if (isNamespaceTerminating(error)) return undefined;
      // If another Job has the name, do not retry: the next run has a different name.
      const event = { type: 'Warning', reason: 'FailedCreate', message: `Error creating job: ${messageOf(error)}` };
      this.#record(cronJob, event as EventText);
      return isAlreadyExists(error) ? undefined : error;
    }
  }
}
