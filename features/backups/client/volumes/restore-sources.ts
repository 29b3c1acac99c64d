/** Chooses the snapshots for `troupe volume restore`. An administrator can also use those that only the target knows. */
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { readPolicy } from '../../cluster/stored-policy.js';
import { requireRestic } from '../../restic/find-restic.js';
import { BACKUP_API_VERSION } from '../../../../schemas/backups/backup-policy.js';
import { summarizeBackup } from '../../../../schemas/backups/claim-backup.js';
import { findById, inOrder, shortId } from '../../../../schemas/backups/snapshot-order.js';
import { type ClaimDetails, findSnapshot, type VolumeSnapshot } from '../../../../schemas/backups/volume-backup.js';
import { keyOf } from '../../../../schemas/meta/object.js';
import { parseTime } from '../../../../schemas/meta/time.js';
import { followUpLine } from '../../../../server/process/command-line.js';
import { Progress } from '../../../../server/process/progress.js';
import { ignoreCodes } from '../cluster/list-items.js';
import { earlierSnapshotsOf } from '../target/list-snapshots.js';
import { openTargetWith } from '../target/open-target.js';
import { type Backups, backupPath, type ListedClaim } from '../cluster/read-backups.js';
import { findUnlistedSnapshots, readClaimSnapshots } from '../target/target-claims.js';
import { changeRecord } from '../target/unlist-snapshots.js';

export interface SourceChoice {
  readonly at?: string;
  /** The start of a snapshot's ID. */
  readonly from?: string;
  readonly empty?: boolean;
  readonly yes?: boolean;
}

export interface RestoreSource {
  readonly claim: ListedClaim;
  readonly exists: boolean;
  /** Undefined for an empty volume. */
  readonly snapshot: VolumeSnapshot | undefined;
  /** The snapshots of earlier claims with the same name, the oldest first. */
  readonly earlier: readonly VolumeSnapshot[];
}

const GIB = 2 ** 30;

/** Returns one source for each name. Throws one line if a claim has no such snapshot. */
export async function chooseSources(
  client: ClusterClient,
  { policy, claims: known }: Backups,
  namespace: string,
  names: readonly string[],
  choice: SourceChoice,
): Promise<RestoreSource[]> {
  if (policy === null && !choice.empty) throw new Error('backups are not enabled: run `troupe backup enable`');
  const claims = names.map(
    (name) => known.find(({ claim }) => claim === name) ?? { namespace, claim: name, ...summarizeBackup(undefined) },
  );
  const byId = choice.from === undefined ? undefined : await chooseById(client, claims, choice.from, choice.yes);
  const sources: RestoreSource[] = [];
  for (const [i, claim] of claims.entries()) {
    const mayHaveOthers = policy && !byId && !choice.empty;
    const named = { namespace, name: claim.claim };
    const found = mayHaveOthers ? await findUnlistedSnapshots(client, named, claim.snapshots) : byId?.slice(i, i + 1);
    const unlisted = found?.filter(({ repository }) => !claim.snapshots.some((one) => one.repository === repository));
    const earlier = [...(unlisted ?? []), ...earlierSnapshotsOf(claim)];
    const snapshot = choice.empty ? undefined : (byId?.[i] ?? chooseByTime(claim, earlier, choice.at));
    sources.push({ claim, exists: claim.state !== 'Deleted', snapshot, earlier });
  }
  return sources;
}

function chooseByTime(claim: ListedClaim, earlier: readonly VolumeSnapshot[], at: string | undefined): VolumeSnapshot {
  const atMs = at === undefined ? undefined : parseTime(at);
  const found = findSnapshot(claim.snapshots, atMs);
  if (found) return found;
  const key = keyOf(claim.namespace, claim.claim);
  const problem = `claim ${key} has no backup${at ? ` from ${at} or earlier` : ''}`;
  const other = findSnapshot(earlier, atMs);
  if (other)
    throw new Error(
      `${problem}, but an earlier claim with this name has one from ${other.time}: restore it with \`${followUpLine('volume', ['restore', key, '--from', shortId(other)])}\``,
    );
  if (claim.snapshots[0]) throw new Error(`${problem}: the oldest is from ${claim.snapshots[0].time}`);
  throw new Error(
    `${problem}${claim.state === 'Deleted' ? ', and does not exist' : ` (${claim.message})`}. If its namespace was deleted, an administrator finds earlier snapshots with \`${followUpLine('backup', ['list', '--all'])}\``,
  );
}

/** Returns each claim's snapshot of the backup that made the snapshot `id`. Reads the target only if it must. */
async function chooseById(
  client: ClusterClient,
  claims: readonly ListedClaim[],
  id: string,
  yes: boolean | undefined,
): Promise<VolumeSnapshot[]> {
  const listed = claims.map(({ snapshots }) => snapshots);
  const found = selectBackup(listed, id) ?? selectBackup(await readFromTarget(client, claims, yes), id);
  if (found) return found;
  const keys = claims.map(({ namespace, claim }) => keyOf(namespace, claim));
  const problem =
    keys.length === 1
      ? `claim ${keys[0]} has no snapshot ${id}`
      : `no backup has the snapshot ${id} and all of ${keys.join(', ')}`;
  throw new Error(
    `${problem}: see \`${followUpLine('backup', ['list', keys[0]!])}\`. Only an administrator can restore what a deleted namespace had`,
  );
}

function selectBackup(lists: readonly (readonly VolumeSnapshot[])[], id: string): VolumeSnapshot[] | undefined {
  const named = findById(lists.flat(), id);
  if (!named) return undefined;
  const chosen = lists.flatMap((list) =>
    list.includes(named) ? named : (list.findLast(({ tag }) => tag === named.tag) ?? []),
  );
  return chosen.length === lists.length ? chosen : undefined;
}

async function readFromTarget(
  client: ClusterClient,
  claims: readonly ListedClaim[],
  yes: boolean | undefined,
): Promise<(readonly VolumeSnapshot[])[]> {
  const access = (await readPolicy(client).catch(ignoreCodes(403)))?.access;
  if (!access) return [];
  const target = await openTargetWith(access, await requireRestic(new Progress(), yes));
  const lists: (readonly VolumeSnapshot[])[] = [];
  for (const { namespace, claim } of claims) lists.push(await readClaimSnapshots(target, { namespace, name: claim }));
  return lists;
}

/** Adds a snapshot that only the target knew to the claim's VolumeBackup, because a transfer restores no other. */
export async function listSource(
  client: ClusterClient,
  namespace: string,
  { claim, snapshot }: RestoreSource,
): Promise<void> {
  if (!snapshot || claim.snapshots.some(({ id }) => id === snapshot.id)) return;
  const body = { apiVersion: BACKUP_API_VERSION, kind: 'VolumeBackup', metadata: { name: claim.claim } };
  await client
    .json('POST', backupPath('volumebackups', namespace), { body })
    .catch(ignoreCodes(409))
    .catch((error: Error) => {
      if (!error.message.includes(`namespaces "${namespace}" not found`)) throw error;
      throw new Error(
        `namespace ${namespace} does not exist: create it, or restore it with its volumes by running \`${followUpLine('restore', ['--namespace', namespace])}\``,
      );
    });
  await changeRecord(client, keyOf(namespace, claim.claim), (status) => ({
    snapshots: inOrder([snapshot, ...(status.snapshots ?? [])]),
    claim: status.claim ?? detailsFor(snapshot),
  }));
}

/** The claim's own details were deleted with its namespace. */
const detailsFor = ({ bytes }: VolumeSnapshot): ClaimDetails => ({
  accessModes: ['ReadWriteOnce'],
  capacity: `${Math.max(1, Math.ceil(bytes / GIB))}Gi`,
});
