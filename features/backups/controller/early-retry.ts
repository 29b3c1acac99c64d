/** Decides whether a failed backup of the cluster is repeated at once, so that its problem ends when its cause does. */
import type { BackupPolicy } from '../../../schemas/backups/backup-policy.js';
import { keyOfObject } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { runsIn } from './backup-queue.js';
import { type BackupViews, CLUSTER_QUEUE, isInUse, itemsOf } from './backup-views.js';

/** Any namespace's users can cause an early retry, so there are only a few in an hour. */
const RECENT_RETRIES_MAX = 3;
const RECENT_MS = 3_600_000;

/** True if a namespace's own backup has succeeded since the cluster's last attempt, and no claim is still failing. */
export function shouldRetryEarly(views: BackupViews, { status }: BackupPolicy, nowMs: number): boolean {
  if (!status?.failure) return false;
  const runs = runsIn(views, CLUSTER_QUEUE);
  const recentRetries = runs.filter(
    ({ spec, metadata }) => spec.missingSince && nowMs - parseTime(metadata.creationTimestamp) < RECENT_MS,
  );
  if (recentRetries.length >= RECENT_RETRIES_MAX) return false;
  const attempts = [status.failure.time, ...runs.flatMap((run) => run.status?.completionTime ?? [])];
  const lastAttemptMs = Math.max(...attempts.map((time) => parseTime(time)));
  return hasSuccessAfter(views, lastAttemptMs) && !hasFailingData(views);
}

const hasSuccessAfter = ({ records }: BackupViews, afterMs: number): boolean =>
  itemsOf(records).some(({ status }) => status?.result === 'BackedUp' && parseTime(status.time ?? '') > afterMs);

const hasFailingData = (views: BackupViews): boolean =>
  itemsOf(views.records).some((record) => record.status?.result === 'Failed' && isInUse(views, keyOfObject(record)));
