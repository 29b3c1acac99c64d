/** Removes snapshots from the claims' VolumeBackups. */
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { findObject } from '../../../../client/find-object.js';
import type { VolumeBackup, VolumeBackupStatus } from '../../../../schemas/backups/volume-backup.js';
import { keyOfObject, type ObjectKey, splitKey } from '../../../../schemas/meta/object.js';
import { stderr } from '../../../../server/process/terminal.js';
import { ignoreCodes, listItems } from '../cluster/list-items.js';
import type { OpenTarget } from './open-target.js';
import { backupPath } from '../cluster/read-backups.js';
import { readRepositories } from './target-claims.js';

/** A backup writes a VolumeBackup about once. */
const ATTEMPTS_MAX = 5;

/** Merges the result of `change` into the status of the claim's VolumeBackup, if it has one. */
export async function changeRecord(
  client: ClusterClient,
  key: ObjectKey,
  change: (status: VolumeBackupStatus) => VolumeBackupStatus,
): Promise<void> {
  const { namespace, name } = splitKey(key);
  const path = `${backupPath('volumebackups', namespace)}/${name}`;
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const stored = await findObject<VolumeBackup>(client, path);
    if (!stored) return;
    const body = { ...stored, status: { ...stored.status, ...change(stored.status ?? {}) } };
    if (await client.json('PUT', `${path}/status`, { body }).catch(ignoreCodes(409))) return;
  }
  throw new Error(`the VolumeBackup ${key} keeps changing: repeat this command`);
}

export const unlistSnapshots = (client: ClusterClient, key: ObjectKey, ids: readonly string[]): Promise<void> =>
  changeRecord(client, key, ({ snapshots }) => ({ snapshots: snapshots?.filter(({ id }) => !ids.includes(id)) }));

/** A restored catalog lists snapshots that the original has removed since. */
export async function unlistMissingSnapshots(client: ClusterClient, target: OpenTarget): Promise<void> {
  const records = await listItems<VolumeBackup>(client, backupPath('volumebackups'));
  const listedIn = ({ status }: VolumeBackup) =>
    status?.snapshots?.filter(({ targetId }) => targetId === target.id) ?? [];
  const repositories = new Set(records.flatMap(listedIn).map(({ repository }) => repository));
  const { snapshots, unreadable } = await readRepositories(target, [...repositories]);
  for (const { message } of unreadable) stderr.line(`Warning: ${message}.`);
  const [stored, unknown] = [new Set(snapshots.map(({ id }) => id)), unreadable.map(({ repository }) => repository)];
  for (const record of records) {
    const missing = listedIn(record).filter(({ id, repository }) => !stored.has(id) && !unknown.includes(repository));
    const ids = missing.map(({ id }) => id);
    if (ids.length > 0) await unlistSnapshots(client, keyOfObject(record), ids);
  }
}
