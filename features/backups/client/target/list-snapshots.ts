/** `troupe backup list NAMESPACE/CLAIM`. */
import type { ClusterClient, ConnectOptions } from '../../../../client/cluster-client.js';
import { type ClaimBackup, summarizeBackup } from '../../../../schemas/backups/claim-backup.js';
import { shortId } from '../../../../schemas/backups/snapshot-order.js';
import type { VolumeSnapshot } from '../../../../schemas/backups/volume-backup.js';
import { formatBytes } from '../../../../schemas/text/format-bytes.js';
import { followUpLine } from '../../../../server/process/command-line.js';
import { stdout } from '../../../../server/process/terminal.js';
import { columnsOf } from '../../../../server/process/table.js';
import { parseClaim } from '../cluster/parse-claim.js';
import { readBackups } from '../cluster/read-backups.js';
import { findUnlistedSnapshots } from './target-claims.js';

export interface ListOptions extends ConnectOptions {
  readonly namespace?: string;
  readonly output?: string;
}

export async function listSnapshots(client: ClusterClient, key: string, options: ListOptions): Promise<void> {
  const named = parseClaim(key);
  const { policy, claims } = await readBackups(client, named.namespace);
  const found = claims.find(({ claim }) => claim === named.name);
  const listed = found?.snapshots ?? [];
  const unlisted = policy ? await findUnlistedSnapshots(client, named, listed) : [];
  if (!found && unlisted.length === 0) throw new Error(`claim ${key} does not exist, and has no snapshots`);
  const claim = found ?? { namespace: named.namespace, claim: named.name, ...summarizeBackup(undefined) };
  if (options.output) return stdout.json({ ...claim, unlisted });
  if (claim.message) stdout.line(`${claim.state}: ${claim.message}`);
  const earlier = [...unlisted, ...earlierSnapshotsOf(claim)];
  const own = listed.filter((one) => !earlier.includes(one));
  if (own.length > 0) stdout.lines(tableOf(own));
  if (earlier.length === 0) return;
  const command = followUpLine('volume', ['restore', key, '--from', shortId(earlier.at(-1)!)]);
  stdout.lines([
    '',
    'Of earlier claims with this name:',
    ...tableOf(earlier),
    `To restore the last one, run \`${command}\`.`,
  ]);
}

/** Those that a claim lists, but that were made of a predecessor with the same name. */
export function earlierSnapshotsOf({ state, last, snapshots }: ClaimBackup): VolumeSnapshot[] {
  if (!last) return state === 'Deleted' ? [] : [...snapshots];
  return snapshots.filter(({ claimUid, repository }) => claimUid !== last.claimUid && repository !== last.repository);
}

function tableOf(snapshots: readonly VolumeSnapshot[]): string[] {
  const rows = snapshots.map((one) => [...cellsOf(one), one.node || '-', one.repository, shortId(one)]);
  return columnsOf([['TIME', 'METHOD', 'PAUSE', 'SIZE', 'NODE', 'REPOSITORY', 'ID'], ...rows]);
}

export function cellsOf(snapshot: VolumeSnapshot | undefined): string[] {
  if (!snapshot) return ['never', '-', '-', '-'];
  const { time, method, pauseMs, bytes } = snapshot;
  return [time, method, pauseMs === undefined ? '-' : `${Math.round(pauseMs)} ms`, formatBytes(bytes)];
}
