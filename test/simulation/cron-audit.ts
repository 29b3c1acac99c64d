/**
 * Checks that each scheduled minute of a CronJob gets exactly one run, subject to its policy. It checks each commit
 * and, while there are no faults, that no run is missing.
 */
import { controllerOf, type CronJob, type Job, type KubeObject } from '../../schemas/meta/object.js';
import { isOver } from './job-audit.js';

type Broken = (invariant: string, detail: string) => void;

const SCHEDULED = 'batch.kubernetes.io/cronjob-scheduled-timestamp';
const MINUTE_MS = 60_000;
/**
 * How late a run may be, counted from its scheduled time or from recovery. Longer than a process start plus its first
 * backoffs.
 */
const LATE_MS = 20_000;

interface CronRun {
  readonly atMs: number;
  readonly job: Job;
  isGone: boolean;
}

class CronBooks {
  readonly runs = new Map<string, CronRun>();
  isGone = false;
  /** When the CronJob last became free to run. */
  freeSinceMs: number;

  constructor(
    public cronJob: CronJob,
    nowMs: number,
  ) {
    this.freeSinceMs = nowMs;
  }

  get newestMs(): number {
    return Math.max(0, ...[...this.runs.values()].map(({ atMs }) => atMs));
  }

  get unfinished(): readonly CronRun[] {
    return [...this.runs.values()].filter(({ job, isGone }) => !isGone && !isOver(job));
  }
}

export class CronAudit {
  readonly #books = new Map<string, CronBooks>();
  /** Terminating namespaces, in which nothing can be created. */
  readonly #goingNamespaces = new Set<string>();

  constructor(
    private readonly broken: Broken,
    /** Jobs that users have deleted. Until the CronJob has recorded a run, the Job is the only evidence of that run. */
    private readonly deleted: ReadonlySet<string>,
  ) {}

  /** If `isGone`, `object` is the last state before the deletion. */
  committed(type: string, object: KubeObject, isGone: boolean, nowMs: number): void {
    if (type === 'cronjobs.batch') this.#cronJob(object as CronJob, isGone, nowMs);
    if (type === 'jobs.batch') this.#job(object as Job, isGone, nowMs);
    if (type !== 'namespaces') return;
    const { name, deletionTimestamp } = object.metadata;
    if (deletionTimestamp === undefined) this.#goingNamespaces.delete(name);
    else this.#goingNamespaces.add(name);
  }

  #cronJob(cronJob: CronJob, isGone: boolean, nowMs: number): void {
    const { uid } = cronJob.metadata;
    let books = this.#books.get(uid);
    if (!books) this.#books.set(uid, (books = new CronBooks(cronJob, nowMs)));
    if (books.cronJob.spec.suspend && !cronJob.spec.suspend) books.freeSinceMs = nowMs;
    books.cronJob = cronJob;
    books.isGone = isGone || cronJob.metadata.deletionTimestamp !== undefined;
  }

  #job(job: Job, isGone: boolean, nowMs: number): void {
    const { uid, annotations } = job.metadata;
    const books = this.#books.get(controllerOf(job)?.uid ?? '');
    const atMs = Date.parse(annotations?.[SCHEDULED] ?? '');
    if (!books || Number.isNaN(atMs)) return;
    if (!books.runs.has(uid)) this.#judgeNew(books, job, atMs);
    const before = books.unfinished.length;
    books.runs.set(uid, { atMs, job, isGone });
    if (before > 0 && books.unfinished.length === 0) books.freeSinceMs = nowMs;
  }

  #judgeNew(books: CronBooks, { metadata }: Job, atMs: number): void {
    const { concurrencyPolicy } = books.cronJob.spec;
    const same = [...books.runs.values()].find((run) => run.atMs === atMs);
    if (same && !this.deleted.has(same.job.metadata.uid))
      this.broken('a run of a CronJob happens once', `${same.job.metadata.name}, then ${metadata.name}`);
    const [other] = books.unfinished.filter(({ job }) => job.metadata.deletionTimestamp === undefined);
    if (other && concurrencyPolicy !== 'Allow') {
      const where = `${metadata.name} beside ${other.job.metadata.name}`;
      this.broken('a CronJob follows its concurrency policy', `${concurrencyPolicy}: ${where}`);
    }
  }

  /**
   * The latest scheduled minute must have a run; earlier missed runs are not made up. `wellSinceMs` is when the last
   * fault cleared.
   */
  judgeMissing(nowMs: number, wellSinceMs: number): void {
    const dueMs = Math.floor(nowMs / MINUTE_MS) * MINUTE_MS;
    for (const { cronJob, isGone, freeSinceMs, newestMs, unfinished } of this.#books.values()) {
      const { metadata, spec } = cronJob;
      if (this.#goingNamespaces.has(metadata.namespace ?? '')) continue;
      if (isGone || spec.suspend || newestMs >= dueMs || Date.parse(metadata.creationTimestamp) >= dueMs) continue;
      const possibleMs = Math.max(dueMs, wellSinceMs, freeSinceMs);
      const deadlineMs = dueMs + (spec.startingDeadlineSeconds ?? Number.POSITIVE_INFINITY) * 1_000;
      const isBlocked = spec.concurrencyPolicy === 'Forbid' && unfinished.length > 0;
      if (isBlocked || nowMs - possibleMs < LATE_MS || deadlineMs < possibleMs + LATE_MS) continue;
      const where = `${metadata.namespace}/${metadata.name} at ${new Date(dueMs).toISOString()}`;
      this.broken('no run of a CronJob is lost', where);
    }
  }
}
