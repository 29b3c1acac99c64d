/** Checks at each commit that a Job counts each terminated pod exactly once, and runs no more pods than desired. */
import { controllerOf, type Job, type KubeObject, type Pod } from '../../schemas/meta/object.js';
import { hasTerminated, indexesIn, type JobRun, Parallelism, runOf } from './job-runs.js';

type Outcome = 'succeeded' | 'failed';
type Broken = (invariant: string, detail: string) => void;

const OUTCOMES: readonly Outcome[] = ['succeeded', 'failed'];
const COUNTED_ONCE = 'a finished pod is counted exactly once';
/** Longer than the time from removing a pod's finalizer to deleting the pod, if no process crashes in between. */
const TOLD_MS = 3_000;

export const isOver = ({ status }: Job): boolean => hasSaid(status, 'Complete') || hasSaid(status, 'Failed');

const hasSaid = (status: Job['status'], type: string): boolean =>
  status?.conditions?.some((condition) => condition.type === type && condition.status === 'True') ?? false;

/** Tracks one Job: its last state, and what its status has reported about its pods. */
class JobBooks {
  readonly runs = new Map<string, JobRun>();
  readonly parallelism: Parallelism;
  /** Pods that the status has listed as uncounted, with their outcomes. */
  readonly #listed = new Map<string, Outcome>();
  /** Pods that are no longer listed, and so must be in the status counters. */
  readonly #counted = new Set<string>();
  #completed: ReadonlySet<number> = new Set();
  isGone = false;

  constructor(
    public job: Job,
    private readonly broken: Broken,
  ) {
    this.parallelism = new Parallelism(job.spec.suspend ? 0 : (job.spec.parallelism ?? 1));
  }

  get #isIndexed(): boolean {
    return this.job.spec.completionMode === 'Indexed';
  }

  /** Whether the Job exists and is not being deleted. */
  get isWanted(): boolean {
    return !this.isGone && this.job.metadata.deletionTimestamp === undefined;
  }

  change(job: Job): void {
    this.job = job;
    const { uncountedTerminatedPods: listed = {}, completedIndexes } = job.status ?? {};
    for (const outcome of OUTCOMES) for (const uid of listed[outcome] ?? []) this.#list(uid, outcome);
    const now = new Set([...(listed.succeeded ?? []), ...(listed.failed ?? [])]);
    for (const uid of this.#listed.keys()) if (!now.has(uid)) this.#counted.add(uid);
    const completed = new Set(indexesIn(completedIndexes));
    for (const index of completed) this.#complete(index);
    for (const index of this.#completed)
      if (!completed.has(index)) this.broken(COUNTED_ONCE, `${job.metadata.name} has forgotten index ${index}`);
    this.#completed = completed;
    this.#judgeCounters();
    if (isOver(job)) this.#judgeEnd();
  }

  #list(uid: string, outcome: Outcome): void {
    const where = `${this.job.metadata.name}: ${uid} as ${outcome}`;
    const before = this.#listed.get(uid);
    if (this.#counted.has(uid) || (before !== undefined && before !== outcome))
      return this.broken(COUNTED_ONCE, `${where}, once more`);
    this.#listed.set(uid, outcome);
    const run = this.runs.get(uid);
    const isCorrect =
      outcome === 'succeeded'
        ? run?.phase === 'Succeeded'
        : run?.phase === 'Failed' || run?.isDeleted || hasSaid(this.job.status, 'FailureTarget');
    if (before === undefined && !isCorrect) this.broken(COUNTED_ONCE, `${where}, but it is ${run?.phase}`);
  }

  #complete(index: number): void {
    if (this.#completed.has(index)) return;
    const isTrue = [...this.runs.values()].some((run) => run.index === index && run.end === 'Succeeded');
    if (!isTrue) this.broken(COUNTED_ONCE, `${this.job.metadata.name}: no pod has completed index ${index}`);
  }

  #judgeCounters(): void {
    const { status = {}, metadata } = this.job;
    const counted = (outcome: Outcome) => [...this.#counted].filter((uid) => this.#listed.get(uid) === outcome).length;
    const succeeded = this.#isIndexed ? this.#completed.size : counted('succeeded');
    const [said, truth] = [
      [status.succeeded ?? 0, status.failed ?? 0],
      [succeeded, counted('failed')],
    ];
    if (said.join() !== truth.join())
      this.broken(COUNTED_ONCE, `${metadata.name} says ${said.join(', ')} for ${truth.join(', ')}`);
  }

  /** The final counts must match the pods' stored history. Deleted pods may count as succeeded or failed. */
  #judgeEnd(): void {
    const { status = {}, metadata } = this.job;
    const runs = [...this.runs.values()].filter(({ uid }) => this.#listed.get(uid) !== 'failed');
    const well = runs.filter(({ end }) => end === 'Succeeded');
    const sizeOf = (some: readonly JobRun[]) =>
      this.#isIndexed ? new Set(some.map(({ index }) => index)).size : some.length;
    const [least, most] = [sizeOf(well.filter(({ isDeleted }) => !isDeleted)), sizeOf(well)];
    const { succeeded = 0 } = status;
    if (succeeded < least || succeeded > most)
      this.broken(COUNTED_ONCE, `${metadata.name} ends with ${succeeded} successes of ${least} to ${most}`);
    const held = [...this.runs.values()].find(({ isTracked }) => isTracked);
    if (held) this.broken(COUNTED_ONCE, `${metadata.name} has finished, but ${held.name} still has its finalizer`);
  }

  /** A pod's outcome must be recorded before its finalizer is removed, or it will never be counted. */
  letGo({ uid, name, index, end, isDeleted }: JobRun): void {
    if (!this.isWanted || isOver(this.job) || end === undefined || this.#listed.has(uid)) return;
    // The pod was deleted, and terminated while a Job that had met its success criteria was being completed.
    if (isDeleted && hasSaid(this.job.status, 'SuccessCriteriaMet')) return;
    if (end === 'Succeeded' && this.#completed.has(index)) return;
    this.broken(COUNTED_ONCE, `${name} is released as ${end} before it is recorded`);
  }

  /**
   * A pod whose finalizer is removed before it terminates must be deleted at once. Otherwise its result is lost and its
   * work is repeated.
   */
  ended({ name, phase, isDeleted, freeSinceMs = Number.POSITIVE_INFINITY }: JobRun, atMs: number): void {
    if (this.isWanted && !isOver(this.job) && !isDeleted && atMs - freeSinceMs > TOLD_MS)
      this.broken(COUNTED_ONCE, `${name} has ${phase}, but had no finalizer`);
  }

  /** Checks a new pod before it runs. */
  judgeNew(run: JobRun, atMs: number): void {
    const where = `${this.job.metadata.name} gets ${run.name}`;
    if (isOver(this.job)) return this.broken('a finished Job starts no pod', where);
    const others = [...this.runs.values()];
    const isWaitedFor = this.job.spec.podReplacementPolicy === 'Failed';
    const busy = others.filter((one) => !hasTerminated(one) && (isWaitedFor || !one.isDeleted));
    const most = this.parallelism.most(atMs);
    if (busy.length >= most)
      return this.broken('a Job runs no more pods than wanted', `${where} beside ${busy.length} of ${most}`);
    if (run.index < 0) return;
    const same = others.filter(({ index }) => index === run.index);
    if (same.some((one) => busy.includes(one))) this.broken('an index runs once at a time', where);
    const isDone = same.some(({ end, isDeleted }) => end === 'Succeeded' && !isDeleted);
    if (isDone) this.broken('an index that has succeeded is not run again', where);
  }
}

export class JobAudit {
  readonly #books = new Map<string, JobBooks>();
  /** The UIDs of the Jobs that run as copies in sites. Their counts are sums, and each copy is checked. */
  readonly #originals = new Set<string>();

  constructor(private readonly broken: Broken) {}

  /** If `isGone`, `object` is the last state before the deletion. */
  committed(type: string, object: KubeObject, isGone: boolean, atMs: number): void {
    if (type === 'jobs.batch') this.#job(object as Job, isGone, atMs);
    if (type === 'pods') this.#pod(object as Pod, isGone, atMs);
  }

  #job(job: Job, isGone: boolean, atMs: number): void {
    const owner = controllerOf(job);
    if (owner?.kind === 'Job') this.#originals.add(owner.uid);
    if (this.#originals.has(job.metadata.uid)) return;
    let books = this.#books.get(job.metadata.uid);
    if (!books) this.#books.set(job.metadata.uid, (books = new JobBooks(job, this.broken)));
    if (isGone) books.isGone = true;
    else books.change(job);
    books.parallelism.change(job, atMs);
  }

  #pod(pod: Pod, isGone: boolean, atMs: number): void {
    const owner = controllerOf(pod);
    const books = owner?.kind === 'Job' ? this.#books.get(owner.uid) : undefined;
    if (!books) return;
    const before = books.runs.get(pod.metadata.uid);
    const run = runOf(pod, isGone, before, atMs);
    if (!before && books.isWanted) books.judgeNew(run, atMs);
    books.runs.set(run.uid, run);
    if (before?.isTracked && !run.isTracked) books.letGo(run);
    if (before && !hasTerminated(before) && hasTerminated(run)) books.ended(run, atMs);
  }
}
