/** Creates the scheduled BackupRuns, and those that repeat a failed one. */
import { isDeepStrictEqual } from 'node:util';
import { again, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import {
  BACKUP_API_VERSION,
  BACKUP_NAMESPACE,
  type BackupPolicy,
  POLICY_NAME,
} from '../../../schemas/backups/backup-policy.js';
import { BACKUP_TYPE, type Backup, type BackupSpec, hasEnded } from '../../../schemas/backups/backup.js';
import { holdRetention } from '../../../schemas/backups/held-retention.js';
import { parseSchedule } from '../../../schemas/kinds/batch/cron-schedule.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import { hasLasted, isRunning, mayStartBeside, QUEUE_RECHECK_MS, runsIn } from './backup-queue.js';
import { type BackupWork, CLUSTER_QUEUE } from './backup-views.js';
import { updatePolicy } from './catalogs.js';
import { shouldRetryEarly } from './early-retry.js';

const RETRY_MS = 3_600_000;
/** Notices jumps of the clock. */
const RECHECK_MS = 60_000;

export async function reconcileSchedule(work: BackupWork): Promise<Outcome> {
  const { views, client, clock } = work;
  const unfinished = runsIn(views, CLUSTER_QUEUE).filter((run) => !hasEnded(run));
  await views.policies.fresh(); // It has the result of each run that has ended.
  const policy = views.policies.get(POLICY_NAME);
  if (policy) await trackRetention(work, policy);
  if (!policy || policy.spec.suspend || policy.status?.takenOver) return done;
  const { dueMs, spec } = planNextRun(policy, clock.now(), shouldRetryEarly(views, policy, clock.now()));
  if (dueMs > clock.now()) return again(Math.min(dueMs - clock.now(), RECHECK_MS));
  if (!wouldStart(spec, unfinished, clock.now())) return again(QUEUE_RECHECK_MS);
  const metadata = { namespace: BACKUP_NAMESPACE, generateName: spec.missingSince ? 'retry-' : 'scheduled-' };
  const lastScheduleTime = formatTime(clock.now());
  await client.create(BACKUP_TYPE, { apiVersion: BACKUP_API_VERSION, kind: 'BackupRun', metadata, spec });
  if (!spec.missingSince) await updatePolicy(work, () => ({ lastScheduleTime }));
  return done;
}

/** A failure stays in the policy while its retry runs, so the next retry also counts from the start of that one. */
function wouldStart({ missingSince }: BackupSpec, unfinished: readonly Backup[], nowMs: number): boolean {
  if (!unfinished.every(isRunning)) return false;
  if (missingSince) return unfinished.every((run) => hasLasted(run, RETRY_MS, nowMs));
  return mayStartBeside(unfinished, nowMs);
}

async function trackRetention(work: BackupWork, policy: BackupPolicy): Promise<void> {
  const retention = holdRetention(policy, work.clock.now());
  if (isDeepStrictEqual(retention, policy.status?.retention)) return;
  await updatePolicy(work, (_, stored) => ({ retention: holdRetention(stored, work.clock.now()) }));
}

/** However many scheduled times have passed, one run makes up for them. */
export function planNextRun(
  { spec, status = {} }: BackupPolicy,
  nowMs: number,
  retriesEarly = false,
): { dueMs: number; spec: BackupSpec } {
  const { lastScheduleTime, failure } = status;
  const schedule = parseSchedule(spec.schedule);
  if (typeof schedule === 'string') throw new Error(`invalid schedule: ${schedule}`);
  // A time in the future comes from a clock that was wrong.
  if (!lastScheduleTime || parseTime(lastScheduleTime) > nowMs + RECHECK_MS)
    return { dueMs: nowMs, spec: { allNamespaces: true } };
  const dueMs = schedule.next(parseTime(lastScheduleTime), spec.timeZone ?? 'UTC') ?? Infinity;
  const retryMs = failure ? parseTime(failure.time) + (retriesEarly ? 0 : RETRY_MS) : Infinity;
  return dueMs <= Math.max(retryMs, nowMs)
    ? { dueMs, spec: { allNamespaces: true } }
    : { dueMs: retryMs, spec: { allNamespaces: true, missingSince: lastScheduleTime } };
}
