/** Reads the BackupPolicy and its Secret with the administrator's kubeconfig of this machine. */
import path from 'node:path';
import { ClusterClient, MACHINE_CLIENT } from '../../../client/cluster-client.js';
import type { ClusterFlags } from '../../../client/find-cluster.js';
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

const directoryOf = ({ data, fleet }: LocalCluster): string => (fleet ? path.dirname(fleet) : data);

type Work<T> = (client: ClusterClient) => Promise<T>;

/** For a command, which may have found the cluster by itself. */
export const withOwnClient = <T>(cluster: LocalCluster, work: Work<T>): Promise<T> =>
  withClient({ data: directoryOf(cluster) }, work);

/** For a node's agent, whose own cluster it is. So its kubeconfig may name files and programs. */
export const withAgentClient = <T>(cluster: LocalCluster, work: Work<T>): Promise<T> =>
  withClient({ kubeconfig: path.join(directoryOf(cluster), 'admin.kubeconfig') }, work);

async function withClient<T>(flags: ClusterFlags, work: Work<T>): Promise<T> {
  const client = await ClusterClient.connect(flags, MACHINE_CLIENT);
  try {
    return await work(client);
  } finally {
    client.close();
  }
}

export async function requirePolicy(client: ClusterClient): Promise<BackupPolicy> {
  const policy = await client.find<BackupPolicy>(POLICY_PATH);
  if (!policy) throw new Error('backups are not enabled: run `troupe backup enable`');
  return policy;
}

export async function readPolicy(client: ClusterClient): Promise<{ policy: BackupPolicy; access: TargetAccess }> {
  const policy = await requirePolicy(client);
  return { policy, access: readTargetAccess(policy.spec.target, await client.find<Secret>(SECRET_PATH)) };
}

/** `restic` is for the cluster's repository. */
export async function assertSameTarget(restic: Restic, { spec }: BackupPolicy): Promise<void> {
  const id = await restic.id();
  if (id !== spec.targetId)
    throw new Error(
      `the backup target ${id ? 'was replaced' : 'is empty or not mounted'}: bring it back, or run \`troupe backup enable TARGET\` to start over`,
    );
}
