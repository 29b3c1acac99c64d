/** `troupe backup suspend`, `resume` and `disable`, and the writes that they share with `enable` and `restore`. */
import path from 'node:path';
import type { ClusterClient } from '../../../client/cluster-client.js';
import { findObject } from '../../../client/find-object.js';
import { ensureInstallation } from '../../../features/backups/cluster/local-cluster.js';
import {
  assertSameTarget,
  POLICY_PATH,
  readPolicy,
  requirePolicy,
  SECRET_PATH,
  withOwnClient,
} from '../../../features/backups/cluster/stored-policy.js';
import { isSameTag } from '../../../features/backups/controller/retention.js';
import type { TargetAccess } from '../../../features/backups/restic/repository-access.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import {
  BACKUP_NAMESPACE,
  BACKUP_SECRET,
  type BackupPolicy,
  RECOVERY_KEY,
  type Snapshot,
} from '../../../schemas/backups/backup-policy.js';
import { Progress } from '../../../server/process/progress.js';
import { stdout } from '../../../server/process/terminal.js';
import { ClusterSnapshot, listClusterSnapshots, openClusterRepository } from './cluster-snapshot.js';
import { type OwnClusterOptions, requireOwnCluster } from './own-cluster.js';
import { formatKeep, mergeKeep } from './policy-flags.js';
import { requireRestic } from '../../../features/backups/restic/find-restic.js';

const contentType = 'application/merge-patch+json';
/** More than any retention keeps, and small enough for one object. */
const CATALOG_MAX = 2_000;

export const patchPolicy = (client: ClusterClient, spec: object, dryRun?: 'All'): Promise<unknown> =>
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

/** Makes the catalog list what the target has, and a backup due. The policy must be suspended. */
export async function adoptSnapshots(client: ClusterClient, found: readonly Snapshot[]): Promise<void> {
  const { expired = [] } = (await requirePolicy(client)).status ?? {};
  const snapshots = found.filter((one) => !expired.some((other) => isSameTag(one, other))).slice(-CATALOG_MAX);
  await client.json('PATCH', `${POLICY_PATH}/status`, {
    body: { status: { snapshots, lastScheduleTime: null } },
    contentType,
  });
}

/** A cluster that was restored from an earlier backup must not delete what a later retention has kept. */
async function adoptRetention(client: ClusterClient, { spec }: BackupPolicy, newest: ClusterSnapshot): Promise<void> {
  const keep = mergeKeep(spec.keep, (await newest.readIndex()).keep);
  if (formatKeep(keep) === formatKeep(spec.keep)) return;
  await patchPolicy(client, { keep });
  stdout.line(`The retention is raised to ${formatKeep(keep)}, to keep what the backup of ${newest.time} kept.`);
}

export const suspend = (options: OwnClusterOptions): Promise<void> =>
  withOwnClient(requireOwnCluster(options), async (client) => {
    await requirePolicy(client);
    await patchPolicy(client, { suspend: true });
    stdout.line('Backups are suspended. Restores still work.');
  });

export async function resume(options: OwnClusterOptions & { readonly yes?: boolean }): Promise<void> {
  const cluster = requireOwnCluster(options);
  await withOwnClient(cluster, async (client) => {
    const { policy, access } = await readPolicy(client);
    const installation = ensureInstallation(cluster, new SystemRandom());
    if (!policy.spec.suspend && policy.spec.installation === installation)
      return void stdout.line('Backups are not suspended.');
    const restic = openClusterRepository(access, await requireRestic(new Progress(), options.yes));
    await assertSameTarget(restic, policy);
    const snapshots = await listClusterSnapshots(restic, policy.spec.targetId);
    const newest = policy.spec.installation !== installation && snapshots.at(-1);
    if (newest) await adoptRetention(client, policy, new ClusterSnapshot(restic, newest.id, newest.time));
    await adoptSnapshots(client, snapshots);
    await patchPolicy(client, { suspend: null, installation });
    stdout.line(`Backups to ${access.target} are resumed, and one starts now.`);
    if (policy.spec.installation !== installation)
      stdout.line('This cluster now removes expired snapshots there. The original must not back up to it any more.');
  });
}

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
