/**
 * The BackupRun type, which backs up its namespace's claims, and then the cluster's objects and keys. As `backups`, it
 * would shadow the types of Velero and CloudNativePG in kubectl.
 */
import type { KubeObject } from '../meta/object.js';
import { BACKUP_GROUP } from './backup-policy.js';

export const BACKUP_TYPE = `backupruns.${BACKUP_GROUP}`;

/** Immutable. */
export interface BackupSpec {
  /** Only in `BACKUP_NAMESPACE`. */
  readonly allNamespaces?: boolean;
  /** Leaves out the claims that have a snapshot from this time or later. */
  readonly missingSince?: string;
}

export interface BackupStatus {
  readonly phase?: 'Pending' | 'Running' | 'Complete' | 'Failed';
  /** One line: the progress, the result or the cause of the failure. */
  readonly message?: string;
  readonly startTime?: string;
  readonly completionTime?: string;
}

export type Backup = Pick<KubeObject, 'apiVersion' | 'kind' | 'metadata'> & {
  readonly spec: BackupSpec;
  readonly status?: BackupStatus;
};

/** For Backups and VolumeTransfers. */
export const hasEnded = ({ status }: { readonly status?: { readonly phase?: string } }): boolean =>
  status?.phase === 'Complete' || status?.phase === 'Failed';
