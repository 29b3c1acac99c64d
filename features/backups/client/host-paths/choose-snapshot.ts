/** Chooses the snapshot from which a host path is restored. */
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { recordNameOf } from '../../../../schemas/backups/host-paths.js';
import { findSnapshot, type VolumeSnapshot } from '../../../../schemas/backups/volume-backup.js';
import { parseTime } from '../../../../schemas/meta/time.js';
import { readBackups } from '../cluster/read-backups.js';
import type { SnapshotChoice } from '../target/cluster-snapshot.js';
import { backupsOfNamespace, type OpenTarget, recordsIn } from '../target/open-target.js';

/** The target also has the catalogs that a deleted namespace took with it. */
export async function chooseSnapshot(
  client: ClusterClient,
  target: OpenTarget,
  hostPath: string,
  { namespace, at, snapshot }: SnapshotChoice & { readonly namespace: string },
): Promise<VolumeSnapshot> {
  const record = recordNameOf(hostPath);
  const choose = (snapshots: readonly VolumeSnapshot[] = []) =>
    findSnapshot(
      snapshots.filter((one) => one.hostPath === hostPath && one.targetId === target.id),
      at === undefined ? undefined : parseTime(at),
    );
  const listed = choose((await readBackups(client, namespace)).claims.find(({ claim }) => claim === record)?.snapshots);
  if (listed && snapshot === undefined) return listed;
  for await (const { objects } of backupsOfNamespace(target, namespace, { snapshot })) {
    const found = choose(recordsIn(objects).get(record)?.snapshots);
    if (found) return found;
  }
  throw new Error(
    `${hostPath} has no backup in namespace ${namespace}${at ? ` from ${at} or earlier` : ''}: see \`troupe backup list\``,
  );
}
