/** Runs a node's backup jobs, and keeps their states for the controller's polls. */
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import type { BackupJob, JobKind, JobResult, JobState } from '../../../schemas/messages/backup-jobs.js';
import { CLUSTER_REPOSITORY } from '../restic/repository-access.js';
import type { JobContext } from './job-context.js';

export type JobControl = Pick<JobContext, 'signal' | 'progress'>;
export type RunJob = (job: BackupJob, control: JobControl) => Promise<JobResult<JobKind>>;

interface Scope {
  /** The UID of the run or transfer. */
  readonly owner: string | undefined;
  /** Jobs that share one of these run one after another. */
  readonly locks: readonly string[];
}

interface ActiveJob extends Scope {
  readonly kind: JobKind;
  readonly cancellation: AbortController;
  readonly ended: PromiseWithResolvers<void>;
  readonly polls: Set<() => void>;
  message: string;
  expiry?: Timer;
}

const POLL_WAIT_MS = 2_000;
const UNPOLLED_MINUTES_MAX = 5;
/** Far more than the controllers start at once. */
const ACTIVE_MAX = 64;
/** A job that has been forgotten runs again, which is safe. */
const RESULTS_MAX = 256;
/** Runs and transfers ask these at the same time, so they must neither replace nor wait for each other. */
const UNLOCKED: readonly JobKind[] = ['identify', 'inspectTarget', 'inspectHostPaths', 'checkTarget'];

export class JobTable {
  readonly #active = new Map<string, ActiveJob>();
  readonly #results = new Map<string, JobState>();
  #isStopped = false;

  constructor(
    private readonly clock: Clock,
    private readonly run: RunJob,
  ) {}

  get activeCount(): number {
    return this.#active.size;
  }

  /** Starts the job unless its ID is known, and waits briefly for its end. */
  async poll(job: BackupJob): Promise<JobState> {
    const known = this.#results.get(job.id);
    if (known) return known;
    if (this.#isStopped) return { kind: 'running', message: 'the agent is restarting' };
    if (!this.#active.has(job.id) && this.#active.size >= ACTIVE_MAX)
      return { kind: 'failed', message: `the node already has ${ACTIVE_MAX} backup jobs: try again later` };
    const active = this.#active.get(job.id) ?? this.#start(job);
    active.expiry?.cancel();
    active.expiry = this.clock.after(UNPOLLED_MINUTES_MAX * 60_000, () =>
      abort(active, `the control plane was silent for ${UNPOLLED_MINUTES_MAX} minutes`),
    );
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = this.clock.after(POLL_WAIT_MS, resolve);
    active.polls.add(resolve);
    await promise;
    active.polls.delete(resolve);
    timer.cancel();
    return this.#results.get(job.id) ?? { kind: 'running', message: active.message };
  }

  /** The cancellation may overtake the job's first request. */
  cancel(id: string): void {
    const active = this.#active.get(id);
    if (active) abort(active, 'it is no longer needed');
    else if (!this.#results.has(id)) this.#record(id, { kind: 'failed', message: 'the job was cancelled' });
  }

  /** Cancels the jobs without failing them, so that the next agent repeats them. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const active of this.#active.values()) abort(active, 'the agent is stopping');
    await Promise.all([...this.#active.values()].map(({ ended }) => ended.promise));
  }

  #start(job: BackupJob): ActiveJob {
    const { kind } = job;
    const { owner, locks } = scopeOf(job);
    const earlier = [...this.#active.values()].filter((other) => other.locks.some((lock) => locks.includes(lock)));
    for (const other of this.#active.values()) {
      if (other.owner !== owner) continue;
      if (other.kind === kind && earlier.includes(other)) abort(other, 'a newer attempt replaced it');
      else if (kind === 'end' && other.kind !== 'end') abort(other, 'its transfer has ended');
    }
    const active: ActiveJob = {
      kind,
      owner,
      locks,
      cancellation: new AbortController(),
      ended: Promise.withResolvers(),
      polls: new Set(),
      message: 'waiting for another job',
    };
    this.#active.set(job.id, active);
    void this.#perform(job, active, earlier).then((state) => {
      this.#active.delete(job.id);
      if (!this.#isStopped) this.#record(job.id, state);
      active.expiry?.cancel();
      active.ended.resolve();
      for (const respond of active.polls) respond();
    });
    return active;
  }

  async #perform(job: BackupJob, active: ActiveJob, earlier: readonly ActiveJob[]): Promise<JobState> {
    const { signal } = active.cancellation;
    try {
      const cancelled = new Promise((resolve) => signal.addEventListener('abort', resolve));
      await Promise.race([Promise.all(earlier.map(({ ended }) => ended.promise)), cancelled]);
      signal.throwIfAborted();
      active.message = '';
      return {
        kind: 'done',
        result: await this.run(job, { signal, progress: (line) => void (active.message = line) }),
      };
    } catch (error) {
      return {
        kind: 'failed',
        message: (error instanceof Error ? error.message : String(error)).trim().replace(/\s+/g, ' '),
      };
    }
  }

  #record(id: string, state: JobState): void {
    this.#results.set(id, state);
    if (this.#results.size > RESULTS_MAX) this.#results.delete(this.#results.keys().next().value!);
  }
}

const abort = (job: ActiveJob, cause: string): void =>
  job.cancellation.abort(new Error(`the job was cancelled, because ${cause}`));

function scopeOf({ kind, request }: BackupJob): Scope {
  if ('transfer' in request) return { owner: request.transfer, locks: [request.volume] };
  if ('volumes' in request) return { owner: request.tag, locks: request.volumes.map(({ volume }) => volume) };
  // A slow removal in one claim's repository must not hold up the cluster's snapshots.
  if ('snapshots' in request)
    return { owner: undefined, locks: request.snapshots.map(({ repository }) => lockOf(repository)) };
  const locks = UNLOCKED.includes(kind) ? [] : [lockOf(CLUSTER_REPOSITORY)];
  return { owner: 'tag' in request ? request.tag : undefined, locks };
}

/** No volume has such a name. */
const lockOf = (repository: string): string => `/${repository}`;
