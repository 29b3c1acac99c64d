/** Reads the BackupPolicy and its Secret with the administrator's kubeconfig of this machine. */
import path from 'node:path';
import { ClusterClient, MACHINE_CLIENT } from '../../../client/cluster-client.js';
import { findObject } from '../../../client/find-object.js';
import {
  BACKUP_API_VERSION,
  BACKUP_NAMESPACE,
  BACKUP_SECRET,
  type BackupPolicy,
  POLICY_NAME,
} from '../../../schemas/backups/backup-policy.js';
import type { Secret } from '../../../schemas/meta/object.js';
import { readTargetAccess, type TargetAccess } from '../restic/repository-access.js';
import type { Restic } from '../restic/restic.js';
import type { LocalCluster } from './local-cluster.js';

export const POLICY_PATH = `/apis/${BACKUP_API_VERSION}/backuppolicies/${POLICY_NAME}`;
export const SECRET_PATH = `/api/v1/namespaces/${BACKUP_NAMESPACE}/secrets/${BACKUP_SECRET}`;

export async function withOwnClient<T>(
  { data, fleet }: LocalCluster,
  work: (client: ClusterClient) => Promise<T>,
): Promise<T> {
  const client = await ClusterClient.connect({ data: fleet ? path.dirname(fleet) : data }, MACHINE_CLIENT);
  try {
    return await work(client);
  } finally {
    client.close();
  }
}

export async function requirePolicy(client: ClusterClient): Promise<BackupPolicy> {
  const policy = await findObject<BackupPolicy>(client, POLICY_PATH);
  if (!policy) throw new Error('backups are not enabled: run `troupe backup enable`');
  return policy;
}

export async function readPolicy(client: ClusterClient): Promise<{ policy: BackupPolicy; access: TargetAccess }> {
  const policy = await requirePolicy(client);
  return { policy, access: readTargetAccess(policy.spec.target, await findObject<Secret>(client, SECRET_PATH)) };
}

/** `restic` is for the cluster's repository. */
export async function assertSameTarget(restic: Restic, { spec }: BackupPolicy): Promise<void> {
  const id = await restic.id();
  if (id !== spec.targetId)
    throw new Error(
      `the backup target ${id ? 'was replaced' : 'is empty or not mounted'}: bring it back, or run \`troupe backup enable TARGET\` to start over`,
    );
}
