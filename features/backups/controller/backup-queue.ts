/** Starts BackupRuns, and deletes old ones. Each namespace has a queue of its own, and so has the whole cluster. */
import { unlessGone } from '../../../actors/controllers/write-errors.js';
import { again, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import { BACKUP_TYPE, type Backup, type BackupStatus, hasEnded } from '../../../schemas/backups/backup.js';
import { keyOfObject } from '../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import { type BackupViews, type BackupWork, CLUSTER_QUEUE } from './backup-views.js';

/** For each queue. */
const WAITING_MAX = 3;
const ENDED_KEPT = 10;
/** Each takes one of the controller's workers, which must remain free for the cluster's runs. */
const NAMESPACE_RUNS_MAX = 500;
/** How long a run of the whole cluster waits for an earlier one. */
const PATIENCE_MS = 60_000;
/** The same if several are running, in which case the newest of them has to give way. */
const LONG_PATIENCE_MS = 300_000;
export const QUEUE_RECHECK_MS = 10_000;

/** The oldest first. */
export const runsIn = ({ runs }: BackupViews, queue: string): Backup[] =>
  [...runs.by('queue', queue)].sort(
    (a, b) => parseTime(a.metadata.creationTimestamp) - parseTime(b.metadata.creationTimestamp),
  );

export const isRunning = ({ status }: Backup): boolean => status?.phase === 'Running';

/** A start in the future comes from a clock that was wrong, and must not hold up the next run. */
export const hasLasted = ({ status, metadata }: Backup, ms: number, nowMs: number): boolean =>
  Math.abs(nowMs - parseTime(status?.startTime ?? metadata.creationTimestamp)) >= ms;

/** One claim can make a run of the whole cluster last for hours, so the next one starts beside it. */
export function mayStartBeside(running: readonly Backup[], nowMs: number): boolean {
  const patienceMs = running.length > 1 ? LONG_PATIENCE_MS : PATIENCE_MS;
  return running.every((run) => hasLasted(run, patienceMs, nowMs));
}

export async function reconcileQueue(work: BackupWork, queue: string): Promise<Outcome> {
  const { views, clock } = work;
  const runs = runsIn(views, queue);
  await deleteOldRuns(work, runs);
  await admitNewRuns(work, runs);
  const next = runs.find(({ status }) => status?.phase === 'Pending');
  if (!next) return done;
  const running = runs.filter(isRunning);
  const mayStart =
    queue === CLUSTER_QUEUE
      ? mayStartBeside(running, clock.now())
      : running.length === 0 && [...views.runs.by('phase', 'Running')].length < NAMESPACE_RUNS_MAX;
  if (!mayStart) return again(QUEUE_RECHECK_MS);
  await advance(work, next, { phase: 'Running', startTime: formatTime(clock.now()), message: 'Checking the target' });
  return done;
}

async function deleteOldRuns({ client }: BackupWork, runs: readonly Backup[]): Promise<void> {
  for (const run of runs.filter(hasEnded).slice(0, -ENDED_KEPT))
    await unlessGone(client.delete(BACKUP_TYPE, keyOfObject(run), { preconditions: { uid: run.metadata.uid } }));
}

async function admitNewRuns(work: BackupWork, runs: readonly Backup[]): Promise<void> {
  let waiting = runs.filter(({ status }) => status?.phase === 'Pending').length;
  for (const run of runs.filter(({ status }) => !status?.phase)) {
    const next: BackupStatus =
      waiting++ < WAITING_MAX
        ? { phase: 'Pending', message: 'Waiting for earlier backups' }
        : {
            phase: 'Failed',
            message: `${WAITING_MAX} backups of this namespace are waiting already`,
            completionTime: formatTime(work.clock.now()),
          };
    await advance(work, run, next);
  }
}

/** Does nothing if the run's phase has changed meanwhile. */
async function advance({ client }: BackupWork, run: Backup, next: BackupStatus): Promise<void> {
  const change = ({ status }: Backup): BackupStatus | undefined =>
    status?.phase === run.status?.phase ? next : undefined;
  await unlessGone(client.updateStatus(BACKUP_TYPE, keyOfObject(run), run.metadata.uid, change));
}
