/** Assesses the backups of a cluster or of one claim. Backups serve if their last complete one is recent enough. Pure. */
import type { BackupPolicy } from '../schemas/backups/backup-policy.js';
import type { VolumeBackup } from '../schemas/backups/volume-backup.js';
import { parseSchedule } from '../schemas/kinds/batch/cron-schedule.js';
import { parseTime } from '../schemas/meta/time.js';
import { type Assessment, unknownBecause } from './assessment.js';

export type BackupReason =
  | 'BackedUp'
  | 'Failed'
  /** The claim's own last backup succeeded, but a later one of the cluster failed without reaching it. */
  | 'Missed'
  | 'Overdue'
  | 'NoBackup'
  /** The user has chosen to skip the claim, or its volume is not one that backups read. */
  | 'NotIncluded'
  /** The user may not read the schedule. */
  | 'ScheduleUnknown';

export interface BackupDeadline {
  readonly dueMs: number;
  /** How long the backup may take. */
  readonly graceMs: number;
}

/** A backup may take its schedule's interval, within these bounds. */
const GRACE_MS_MIN = 60 * 60_000;
const GRACE_MS_MAX = 360 * 60_000;

/** Uses only the schedule, so that a dead controller cannot hide an overdue backup. Throws if that is invalid. */
export function nextBackupAfter({ spec }: BackupPolicy, lastMs: number): BackupDeadline {
  const schedule = parseSchedule(spec.schedule);
  if (typeof schedule === 'string') throw new Error(`invalid schedule: ${schedule}`);
  const after = (ms: number): number => schedule.next(ms, spec.timeZone ?? 'UTC') ?? ms;
  const dueMs = after(lastMs);
  return { dueMs, graceMs: Math.min(Math.max(after(dueMs) - dueMs, GRACE_MS_MIN), GRACE_MS_MAX) };
}

export function assessClaimBackups(
  { metadata, status = {} }: VolumeBackup,
  policy: BackupPolicy | undefined,
  nowMs: number,
): Assessment<BackupReason> {
  const { result, message, snapshots = [], time = metadata.creationTimestamp } = status;
  const facts = { evidence: 'current', since: time } as const;
  if (result === undefined) return unknownBecause('missing', 'NoBackup');
  if (result === 'Failed') return { ...facts, serving: 'none', rollout: 'failed', reason: 'Failed', message };
  if (result !== 'BackedUp') return { ...facts, serving: 'off', rollout: 'done', reason: 'NotIncluded', message };
  if (!policy) return unknownBecause('missing', 'ScheduleUnknown');
  const { dueMs, graceMs } = nextBackupAfter(policy, parseTime(time));
  if (nowMs >= dueMs + graceMs) return { ...facts, serving: 'none', rollout: 'failed', reason: 'Overdue' };
  if (wasMissed(policy, parseTime(time))) return { ...facts, serving: 'some', rollout: 'failed', reason: 'Missed' };
  if (snapshots.length > 0 && !snapshots.some(({ targetId }) => targetId === policy.spec.targetId))
    return { ...facts, serving: 'none', rollout: 'progressing', reason: 'NoBackup' };
  return { ...facts, serving: 'all', rollout: 'done', reason: 'BackedUp' };
}

/** A run that fails because of another claim has still backed up this one, after the time for which it was scheduled. */
function wasMissed({ status: { failure, lastScheduleTime } = {} }: BackupPolicy, backedUpMs: number): boolean {
  if (!failure || !lastScheduleTime) return false;
  const scheduledMs = parseTime(lastScheduleTime);
  return backedUpMs < scheduledMs && scheduledMs <= parseTime(failure.time);
}
