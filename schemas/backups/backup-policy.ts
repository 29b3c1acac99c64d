/** The BackupPolicy type: where, when and for how long the cluster is backed up. */
import type { KubeObject } from '../meta/object.js';

export const BACKUP_GROUP = 'backup.troupe.dev';
export const BACKUP_API_VERSION = `${BACKUP_GROUP}/v1`;
export const BACKUP_POLICY_TYPE = `backuppolicies.${BACKUP_GROUP}`;
/** The name of the only policy. */
export const POLICY_NAME = 'default';
/** Has the Secret, and the Backups of the whole cluster. */
export const BACKUP_NAMESPACE = 'kube-system';
/** Has the recovery key under `RECOVERY_KEY`. Its other keys are the target's credentials. */
export const BACKUP_SECRET = 'troupe-backup';
export const RECOVERY_KEY = 'recovery-key';

/** The number of newest snapshots to keep, and of the newest periods whose first snapshot is kept. */
export type Retention = Readonly<
  Partial<Record<'last' | 'hourly' | 'daily' | 'weekly' | 'monthly' | 'yearly', number>>
>;

export interface SiteLimit {
  readonly name: string;
  readonly exclude?: boolean;
  /** For each node, in each direction. */
  readonly kibPerSecond?: number;
}

/** The API server sets the defaults of `schedule`, `keep` and `pauseLimitSeconds`. */
export interface BackupPolicySpec {
  /** `/directory`, `s3:URL` or `sftp:…`, without credentials. The restic repositories are below it. */
  readonly target: string;
  /** The ID of the target's cluster repository, which a copy of the target shares. */
  readonly targetId: string;
  /** The installation that may write to the target. Each restore of the cluster makes a new installation. */
  readonly installation: string;
  readonly schedule: string;
  readonly timeZone?: string;
  readonly keep: Retention;
  readonly pauseLimitSeconds: number;
  readonly nodesAtOnce?: number;
  /** Nothing is written to the target. Restores still work. */
  readonly suspend?: boolean;
  readonly sites?: readonly SiteLimit[];
}

/**
 * How many nodes back up at the same time. Each may open a second connection to probe the target, and hosted SFTP
 * servers allow as few as ten.
 */
export const nodesAtOnceOf = ({ target, nodesAtOnce }: Pick<BackupPolicySpec, 'target' | 'nodesAtOnce'>): number =>
  nodesAtOnce ?? (target.startsWith('sftp:') ? 4 : 8);

/** The snapshots in one repository that have the UID of a Backup or VolumeTransfer as their tag. */
export interface SnapshotTag {
  readonly targetId: string;
  /** The path below the target. */
  readonly repository: string;
  readonly tag: string;
}

/** Orders what is written to a target, whatever the clocks say. Each takeover starts a term, in which the sequence counts up. */
export interface Position {
  readonly term: number;
  readonly sequence: number;
}

export interface Snapshot extends SnapshotTag {
  /** restic's ID, in full. */
  readonly id: string;
  /** By the control plane's clock. */
  readonly time: string;
  readonly bytes: number;
  /** Absent unless the snapshot proves one. Such snapshots precede all others. */
  readonly position?: Position | undefined;
}

/** The UID is absent if the snapshot's index does not have it. */
export interface NamespaceIdentity {
  readonly name: string;
  readonly uid?: string | undefined;
}

/** A snapshot of the cluster's objects and keys. */
export interface ObjectsSnapshot extends Snapshot {
  /** The namespace whose BackupRun made it. Absent for a run of all namespaces. */
  readonly namespace?: string | undefined;
  /** The deleted or emptied namespaces that no later snapshot has. It never expires while there are any. */
  readonly lastOf?: readonly NamespaceIdentity[] | undefined;
}

/** What this cluster knows of its place in a target's order. */
export interface TargetHead {
  readonly targetId: string;
  /** The last one that a run took. It may have written nothing. */
  readonly position: Position;
  /** The target's newest entry at that time. A later one must have one of `tags`. */
  readonly follows: Position;
  /** One for each of the last few runs, the oldest first. */
  readonly tags: readonly string[];
}

/** The retention in effect, which follows a shorter `spec.keep` only after some days. */
export interface HeldRetention {
  readonly keep: Retention;
  readonly shortening?: { readonly to: Retention; readonly daysLeft: number; readonly countedTime: string } | undefined;
}

export interface Catalog<S extends Snapshot> {
  /** The oldest first. */
  readonly snapshots?: readonly S[];
  /** Still to be removed from the target. */
  readonly expired?: readonly SnapshotTag[];
}

/** Except for the catalog, it describes only the Backups of the whole cluster. */
export interface BackupPolicyStatus extends Catalog<ObjectsSnapshot> {
  readonly head?: TargetHead | undefined;
  /** Set when another copy of this cluster has written to the target. `time` is when this one noticed. */
  readonly takenOver?: { readonly time: string; readonly message: string } | undefined;
  readonly retention?: HeldRetention;
  /** Some of the nodes whose restic was too old for restores in the last Backup. */
  readonly outdatedResticNodes?: readonly string[] | undefined;
  readonly lastScheduleTime?: string;
  /** When the last complete Backup started. */
  readonly lastSuccessTime?: string;
  /** Absent if the last Backup was complete. */
  readonly failure?: { readonly time: string; readonly message: string } | undefined;
}

export type BackupPolicy = Pick<KubeObject, 'apiVersion' | 'kind' | 'metadata'> & {
  readonly spec: BackupPolicySpec;
  readonly status?: BackupPolicyStatus;
};
