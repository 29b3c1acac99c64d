/** Finds failing and overdue backups, and the transfers that keep their pods from starting. Pure. */
import { BACKUP_TYPE, type Backup, hasEnded } from '../../../schemas/backups/backup.js';
import { assessClaimBackups, type BackupReason, nextBackupAfter } from '../../../health/backup-health.js';
import { hasExposedCredentials } from '../../../migrations/readers/schemas/backups/exposed-credentials.js';
import {
  BACKUP_NAMESPACE,
  BACKUP_POLICY_TYPE,
  BACKUP_SECRET,
  type BackupPolicy,
  POLICY_NAME,
} from '../../../schemas/backups/backup-policy.js';
import type { VolumeBackup } from '../../../schemas/backups/volume-backup.js';
import type { VolumeTransfer } from '../../../schemas/backups/volume-transfer.js';
import { CONTROL_PLANE_LABEL } from '../../../schemas/kinds/core/node-labels.js';
import { keyOf, keyOfObject, type KubeObject, type Secret } from '../../../schemas/meta/object.js';
import { type Finding, type ListLookup, type Lookup, MINUTE, sentence, timeOr } from './finding.js';

const takenOverFinding = (object: KubeObject, { time, message }: { time: string; message: string }): Finding => ({
  reason: 'BackupTargetTakenOver',
  sinceMs: timeOr(object, time),
  cause: `Backups have stopped, because ${sentence(message)} A second copy of your applications and their data may be running.`,
  advice:
    'Find out which copy has the current data, and shut the other one down. Only if it is this one, run `troupe backup resume --take-over`.',
  command: 'troupe backup list --all',
});

export const findInBackupPolicy = (object: KubeObject): Finding[] => [
  ...findInResults(object),
  ...findOutdatedRestic(object),
  ...findExposedCredentials(object),
];

function findExposedCredentials(object: KubeObject): Finding[] {
  const { target } = (object as BackupPolicy).spec;
  if (target.startsWith('/')) return [];
  const flag = target.startsWith('s3:') ? '--env-file' : '--ssh-key';
  return [
    {
      reason: 'BackupCredentialsExposed',
      sinceMs: timeOr(object),
      cause:
        "An earlier release gave the backup target's credentials to workers, which could delete all backups with them.",
      advice:
        'Upgrade all nodes, and create new credentials for the target. Pass them to this command, then revoke the old ones and copy the recovery file again.',
      command: `troupe backup enable --recovery-file FILE ${flag} FILE`,
      async unless(lookup, list) {
        const nodes = await list('nodes');
        if (nodes.every((node) => CONTROL_PLANE_LABEL in (node.object.metadata.labels ?? {}))) return true;
        const secret = await lookup('secrets', keyOf(BACKUP_NAMESPACE, BACKUP_SECRET));
        return !hasExposedCredentials(secret as Secret | undefined);
      },
    },
  ];
}

function findOutdatedRestic(object: KubeObject): Finding[] {
  const nodes = (object as BackupPolicy).status?.outdatedResticNodes ?? [];
  if (nodes.length === 0) return [];
  return [
    {
      reason: 'ResticOutdated',
      sinceMs: timeOr(object),
      cause: `Backups continue, but restores and moves need restic 0.20 or later, which ${nodes.join(', ')} lacked in the last backup.`,
      advice: 'Run `troupe backup fetch-restic` on each of these nodes, and then start a backup.',
      command: 'troupe backup now',
    },
  ];
}

function findInResults(object: KubeObject): Finding[] {
  const policy = object as BackupPolicy;
  const { lastSuccessTime, failure, takenOver } = policy.status ?? {};
  if (takenOver) return [takenOverFinding(object, takenOver)];
  const { dueMs, graceMs } = nextBackupAfter(policy, timeOr(object, lastSuccessTime));
  const fix = (advice: string) =>
    policy.spec.suspend
      ? {
          advice: 'Backups are suspended. Resume them, unless another cluster writes to the target.',
          command: 'troupe backup resume',
        }
      : { advice, command: 'troupe backup now' };
  const overdue: Finding = {
    reason: 'BackupOverdue',
    sinceMs: lastSuccessTime ? dueMs : timeOr(object),
    graceMs,
    cause: lastSuccessTime
      ? `The last complete backup is from ${lastSuccessTime}.`
      : 'No backup has been complete yet.',
    ...fix('Start a backup, which shows why it fails or waits.'),
  };
  if (!failure) return [overdue];
  const cause = `The last backup failed: ${sentence(failure.message)}`;
  const advice = fix('Fix the cause. The backup is retried every hour.');
  return [{ reason: 'BackupFailing', sinceMs: timeOr(object, failure.time), cause, ...advice }, overdue];
}

export function findInVolumeBackup(object: KubeObject): Finding[] {
  const { message, time, claimUid } = (object as VolumeBackup).status ?? {};
  const [key, sinceMs] = [keyOfObject(object), timeOr(object, time)];
  const common = { sinceMs, command: `troupe backup now -n ${object.metadata.namespace}` };
  /** Undefined if the record has outlived its claim or the policy. */
  const findPolicy = async (lookup: Lookup): Promise<BackupPolicy | undefined> =>
    (await lookup('persistentvolumeclaims', key))?.metadata.uid === claimUid
      ? ((await lookup(BACKUP_POLICY_TYPE, POLICY_NAME)) as BackupPolicy | undefined)
      : undefined;
  const unlessReasonIs =
    (reason: BackupReason): NonNullable<Finding['unless']> =>
    async (lookup, _list, nowMs) => {
      const policy = await findPolicy(lookup);
      return !policy || assessClaimBackups(object as VolumeBackup, policy, nowMs).reason !== reason;
    };
  const startOne = 'Start a backup, which shows why it fails or waits.';
  return [
    {
      ...common,
      reason: 'BackupFailing',
      cause: `The last backup of the claim failed: ${sentence(message)}`,
      advice: 'Fix the cause, and start a backup.',
      unless: unlessReasonIs('Failed'),
    },
    {
      ...common,
      reason: 'BackupFailing',
      cause: `The last scheduled backup failed before it reached the claim, whose last one is from ${time}.`,
      advice: startOne,
      standsInFor: BACKUP_POLICY_TYPE,
      unless: async (lookup, list, nowMs) => (await unlessReasonIs('Missed')(lookup, list, nowMs)) || isBackingUp(list),
    },
    {
      ...common,
      reason: 'BackupOverdue',
      cause: `The last backup of the claim is from ${time}.`,
      advice: startOne,
      standsInFor: BACKUP_POLICY_TYPE,
      unless: unlessReasonIs('Overdue'),
    },
  ];
}

/** A run reports its first failure at once, and goes on to the other claims. */
async function isBackingUp(list: ListLookup): Promise<boolean> {
  const runs = (await list(BACKUP_TYPE, BACKUP_NAMESPACE)).map(({ object }) => object as Backup);
  return runs.some((run) => run.spec.allNamespaces && !run.spec.missingSince && !hasEnded(run));
}

export function findInTransfer(object: KubeObject): Finding[] {
  const { spec, status } = object as VolumeTransfer;
  if (status?.phase !== 'Switching' && status?.phase !== 'Undoing') return [];
  return [
    {
      reason: 'VolumeTransferStuck',
      sinceMs: timeOr(object, status.phaseTime),
      graceMs: 2 * MINUTE,
      cause: `The ${spec.action.toLowerCase()} is still ${status.phase}, so pods may be unable to start: ${sentence(status.message)}`,
      advice: 'Bring its nodes back. If one is lost for good, remove it with `troupe machines remove`.',
    },
  ];
}
