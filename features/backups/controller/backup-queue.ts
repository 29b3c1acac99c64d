/** Creates the scheduled BackupRuns, runs all of them one at a time, and deletes old ones. */
import { isDeepStrictEqual } from 'node:util';
import { unlessGone } from '../../../actors/controllers/write-errors.js';
import { again, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import {
  BACKUP_API_VERSION,
  BACKUP_NAMESPACE,
  type BackupPolicy,
  POLICY_NAME,
} from '../../../schemas/backups/backup-policy.js';
import {
  BACKUP_TYPE,
  type Backup,
  type BackupSpec,
  type BackupStatus,
  hasEnded,
} from '../../../schemas/backups/backup.js';
import { holdRetention } from '../../../schemas/backups/held-retention.js';
import { parseSchedule } from '../../../schemas/kinds/batch/cron-schedule.js';
import { keyOfObject } from '../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import { BackupRunner } from './backup-runner.js';
import { type BackupViews, type BackupWork, itemsOf } from './backup-views.js';
import { updatePolicy } from './catalogs.js';

/** For each namespace. The first keeps one user from occupying the queue. */
const WAITING_MAX = 3;
const ENDED_KEPT = 10;
const RETRY_MS = 3_600_000;
/** Notices jumps of the clock. */
const RECHECK_MS = 60_000;

const oldestFirst = ({ runs }: BackupViews): Backup[] =>
  itemsOf(runs).sort((a, b) => parseTime(a.metadata.creationTimestamp) - parseTime(b.metadata.creationTimestamp));

export async function reconcileRuns(work: BackupWork): Promise<Outcome> {
  const waiting = oldestFirst(work.views).filter((run) => !hasEnded(run));
  const next =
    waiting.find(({ status }) => status?.phase === 'Running') ??
    waiting.find(({ spec }) => spec.allNamespaces) ??
    waiting[0];
  if (next) await new BackupRunner(work, next).run();
  return done;
}

export async function reconcileSchedule(work: BackupWork): Promise<Outcome> {
  const { views, client, clock } = work;
  await views.policies.fresh(); // It has the result of each run that has ended.
  const runs = oldestFirst(views);
  const policy = views.policies.get(POLICY_NAME);
  await tidyRuns(work, runs);
  if (policy) await trackRetention(work, policy);
  if (!policy || policy.spec.suspend || policy.status?.takenOver) return done;
  if (runs.some((run) => run.spec.allNamespaces && !hasEnded(run))) return done;
  const { dueMs, spec } = planNextRun(policy, clock.now());
  if (dueMs > clock.now()) return again(Math.min(dueMs - clock.now(), RECHECK_MS));
  const metadata = { namespace: BACKUP_NAMESPACE, generateName: spec.missingSince ? 'retry-' : 'scheduled-' };
  const lastScheduleTime = formatTime(clock.now());
  await client.create(BACKUP_TYPE, { apiVersion: BACKUP_API_VERSION, kind: 'BackupRun', metadata, spec });
  if (!spec.missingSince) await updatePolicy(work, () => ({ lastScheduleTime }));
  return done;
}

async function trackRetention(work: BackupWork, policy: BackupPolicy): Promise<void> {
  const retention = holdRetention(policy, work.clock.now());
  if (isDeepStrictEqual(retention, policy.status?.retention)) return;
  await updatePolicy(work, (_, stored) => ({ retention: holdRetention(stored, work.clock.now()) }));
}

/** However many scheduled times have passed, one run makes up for them. */
export function planNextRun({ spec, status = {} }: BackupPolicy, nowMs: number): { dueMs: number; spec: BackupSpec } {
  const { lastScheduleTime, failure } = status;
  const schedule = parseSchedule(spec.schedule);
  if (typeof schedule === 'string') throw new Error(`invalid schedule: ${schedule}`);
  // A time in the future comes from a clock that was wrong.
  if (!lastScheduleTime || parseTime(lastScheduleTime) > nowMs + RECHECK_MS)
    return { dueMs: nowMs, spec: { allNamespaces: true } };
  const dueMs = schedule.next(parseTime(lastScheduleTime), spec.timeZone ?? 'UTC') ?? Infinity;
  const retryMs = failure ? parseTime(failure.time) + RETRY_MS : Infinity;
  return dueMs <= Math.max(retryMs, nowMs)
    ? { dueMs, spec: { allNamespaces: true } }
    : { dueMs: retryMs, spec: { allNamespaces: true, missingSince: lastScheduleTime } };
}

async function tidyRuns({ client, clock }: BackupWork, runs: readonly Backup[]): Promise<void> {
  // Those of the cluster count apart: a refused retry would be created again at once.
  for (const own of Map.groupBy(runs, ({ metadata, spec }) => spec.allNamespaces || metadata.namespace).values()) {
    for (const run of own.filter(hasEnded).slice(0, -ENDED_KEPT))
      await unlessGone(client.delete(BACKUP_TYPE, keyOfObject(run), { preconditions: { uid: run.metadata.uid } }));
    let waiting = own.filter(({ status }) => status?.phase === 'Pending').length;
    for (const run of own.filter(({ status }) => !status?.phase)) {
      const next: BackupStatus =
        waiting++ < WAITING_MAX
          ? { phase: 'Pending', message: 'Waiting for earlier backups' }
          : {
              phase: 'Failed',
              message: `${WAITING_MAX} backups of this namespace are waiting already`,
              completionTime: formatTime(clock.now()),
            };
      const change = ({ status }: Backup) => (status?.phase ? undefined : next);
      await unlessGone(client.updateStatus(BACKUP_TYPE, keyOfObject(run), run.metadata.uid, change));
    }
  }
}
