/** Describes what a change of the backup settings endangers, before `troupe backup enable` makes it. */
import { existsSync, statSync } from 'node:fs';
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { retainClaim, selectExpiring } from '../../controller/retention.js';
import type { BackupPolicy, Retention, Snapshot } from '../../../../schemas/backups/backup-policy.js';
import { formatKeep, isShorter, SHORTENING_DAYS } from '../../../../schemas/backups/held-retention.js';
import type { VolumeBackup } from '../../../../schemas/backups/volume-backup.js';
import { nearestReal } from '../../../../server/process/machine-directories.js';
import { confirm, isInteractive } from '../../../../server/process/prompt.js';
import { stderr } from '../../../../server/process/terminal.js';
import { listItems } from './list-items.js';
import { backupPath } from './read-backups.js';

/** Returns the snapshots of the cluster and of the claims that the retention does not keep. Pure. */
function selectLost(policy: BackupPolicy, records: readonly VolumeBackup[], keep: Retention): Snapshot[] {
  const all = policy.status?.snapshots ?? [];
  const lost = selectExpiring(all, keep);
  const remaining = all.filter((one) => !lost.includes(one));
  const ofClaims = records.flatMap(({ status = {} }) => {
    const { snapshots } = retainClaim(status, keep, remaining);
    return status.snapshots?.filter((one) => !snapshots.includes(one)) ?? [];
  });
  return [...lost, ...ofClaims];
}

/** Pure. */
export function describeShortening(policy: BackupPolicy, records: readonly VolumeBackup[], keep: Retention): string {
  const times = selectLost(policy, records, keep)
    .map(({ time }) => time)
    .sort();
  const effect =
    times.length === 0
      ? 'Older snapshots will be deleted sooner, although it keeps all that exist now'
      : `That deletes up to ${times.length} existing snapshots, made between ${times[0]} and ${times.at(-1)}`;
  const old = formatKeep(policy.spec.keep);
  return `The retention gets shorter: ${formatKeep(keep)} instead of ${old}. ${effect}. It takes effect after ${SHORTENING_DAYS} days, and until then --keep ${old} undoes it.`;
}

export async function planRetention(
  client: ClusterClient,
  before: BackupPolicy | undefined,
  keep: Retention,
): Promise<string[]> {
  if (!before || !isShorter(keep, before.spec.keep)) return [];
  return [describeShortening(before, await listItems(client, backupPath('volumebackups')), keep)];
}

export interface TargetChange {
  readonly target: string;
  /** Undefined if it has no backups yet. */
  readonly targetId: string | undefined;
  readonly recoveryFile: string;
  readonly dataDirectory: string;
}

export function planTarget(before: BackupPolicy | undefined, change: TargetChange): string[] {
  const { target, targetId, recoveryFile, dataDirectory } = change;
  if (before?.spec.target === target && before.spec.targetId === targetId) return [];
  const risks = before ? [describeDeparture(before, change)] : [];
  if (before && before.spec.target !== target)
    risks.push(`Your copies of ${recoveryFile} name the old target: replace them with the updated file.`);
  if (target.startsWith('/') && statSync(nearestReal(target)).dev === statSync(dataDirectory).dev)
    risks.push(
      `${target} ${existsSync(target) ? 'is' : 'does not exist, and would be created'} on the same disk as the cluster's data, so a failure of that disk destroys the backups too. If it should be a share, check the path and the mount.`,
    );
  return risks;
}

export function planCredentials(credentials: Readonly<Record<string, string>>): string[] {
  if (!credentials['AWS_SESSION_TOKEN']) return [];
  return [
    'Warning: AWS_SESSION_TOKEN expires, usually within hours. Backups then fail, and the recovery file no longer opens the target. Use a permanent access key.',
  ];
}

function describeDeparture({ spec, status }: BackupPolicy, { target, targetId }: TargetChange): string {
  if (spec.targetId === targetId) return `The target changes from ${spec.target} to its copy ${target}.`;
  if (spec.target === target)
    return 'Warning: the earlier backups are not in this target. If its disk is not mounted, mount it and repeat this command.';
  const count = status?.snapshots?.length ?? 0;
  return `The target changes from ${spec.target} to ${target}. The earlier backups (${count} of the cluster, and those of its volumes) stay in the old one, where nothing expires any more. They can be restored only with --target, or after you change back.`;
}

/** Asks only on a terminal, so that scripts keep running. Returns false for a dry run. Throws if the user declines. */
export async function acceptPlan(
  risks: readonly string[],
  { yes, dryRun }: { readonly yes?: boolean | undefined; readonly dryRun?: boolean | undefined },
  question = 'Continue?',
): Promise<boolean> {
  stderr.lines(risks);
  if (dryRun) stderr.line('No changes were made (--dry-run).');
  else if (risks.length > 0 && !yes && isInteractive() && !(await confirm(question, false)))
    throw new Error('cancelled: nothing was changed');
  return !dryRun;
}
