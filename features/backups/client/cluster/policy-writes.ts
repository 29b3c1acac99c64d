/** `troupe backup suspend` and `disable`, and the writes that `enable`, `resume` and `restore` share. */
import path from 'node:path';
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { findObject } from '../../../../client/find-object.js';
import { POLICY_PATH, requirePolicy, SECRET_PATH, withOwnClient } from '../../cluster/stored-policy.js';
import { isSameTag } from '../../controller/retention.js';
import type { TargetAccess } from '../../restic/repository-access.js';
import {
  BACKUP_NAMESPACE,
  BACKUP_SECRET,
  type BackupPolicy,
  type ObjectsSnapshot,
  RECOVERY_KEY,
  type Retention,
  type TargetHead,
} from '../../../../schemas/backups/backup-policy.js';
import { effectiveKeep, formatKeep, isShorter, mergeKeep } from '../../../../schemas/backups/held-retention.js';
import { stdout } from '../../../../server/process/terminal.js';
import { type OwnClusterOptions, requireOwnCluster } from '../../../../cli/cluster/own-cluster.js';

const contentType = 'application/merge-patch+json';
/** More than any retention keeps, and small enough for one object. */
const CATALOG_MAX = 2_000;

/** In a merge patch, null removes a field. */
export const patchStatus = (client: ClusterClient, objectPath: string, status: object): Promise<unknown> =>
  client.json('PATCH', `${objectPath}/status`, { body: { status }, contentType });

export const patchPolicy = (client: ClusterClient, spec: object, dryRun?: 'All'): Promise<BackupPolicy> =>
  client.json('PATCH', POLICY_PATH, { body: { spec }, contentType, query: { dryRun } });

export async function writeSecret(
  client: ClusterClient,
  { recoveryKey, credentials }: TargetAccess,
  dryRun?: 'All',
): Promise<void> {
  const stored = await findObject(client, SECRET_PATH);
  const metadata = stored?.metadata ?? { name: BACKUP_SECRET };
  const body = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata,
    stringData: { ...credentials, [RECOVERY_KEY]: recoveryKey },
  };
  await client.json(stored ? 'PUT' : 'POST', stored ? SECRET_PATH : path.dirname(SECRET_PATH), {
    body,
    query: { dryRun },
  });
}

/** What a cluster takes from a target that it begins to use. */
export interface Adoption {
  readonly snapshots: readonly ObjectsSnapshot[];
  /** Null if the target belongs to another installation. */
  readonly head: TargetHead | null;
  /** The retention under which the target's snapshots were kept. */
  readonly heldKeep: Retention | undefined;
}

/** Makes the catalog list what the target has, and a backup due. The policy must be suspended. */
export async function adoptTarget(
  client: ClusterClient,
  { snapshots: found, head, heldKeep }: Adoption,
): Promise<void> {
  const policy = await requirePolicy(client);
  const { expired = [], snapshots: before = [] } = policy.status ?? {};
  const marks = new Map(before.map(({ id, lastOf }) => [id, lastOf]));
  const snapshots = found
    .filter((one) => !expired.some((other) => isSameTag(one, other)))
    .slice(-CATALOG_MAX)
    .map((one) => ({ ...one, lastOf: marks.get(one.id) }));
  const keep = effectiveKeep(policy);
  const retention = heldKeep && isShorter(keep, heldKeep) ? { keep: mergeKeep(keep, heldKeep), shortening: null } : {};
  await patchStatus(client, POLICY_PATH, {
    snapshots,
    head,
    retention: { keep, ...retention },
    takenOver: null,
    lastScheduleTime: null,
  });
}

export const suspend = (options: OwnClusterOptions): Promise<void> =>
  withOwnClient(requireOwnCluster(options), async (client) => {
    await requirePolicy(client);
    await patchPolicy(client, { suspend: true });
    stdout.line('Backups are suspended. Restores still work.');
  });

/** Keeps the Secret, which may be the last copy of the key. */
export const disable = (options: OwnClusterOptions): Promise<void> =>
  withOwnClient(requireOwnCluster(options), async (client) => {
    const policy = await findObject<BackupPolicy>(client, POLICY_PATH);
    if (!policy) return void stdout.line('Backups are not enabled.');
    await client.json('DELETE', POLICY_PATH);
    stdout.line(
      `Backups are disabled. The target keeps all snapshots, and the Secret ${BACKUP_NAMESPACE}/${BACKUP_SECRET} keeps the key and the credentials.`,
    );
    stdout.line(`To enable them again with the same retention, pass --keep ${formatKeep(policy.spec.keep)}.`);
  });
