/** Opens the backup target on this machine, for reading. */
import type { ConnectOptions } from '../../../../client/cluster-client.js';
import { withClient } from '../../../../client/with-client.js';
import { readPolicy } from '../../cluster/stored-policy.js';
import { requireRestic } from '../../restic/find-restic.js';
import { accessTo, CLUSTER_REPOSITORY, type TargetAccess } from '../../restic/repository-access.js';
import { Restic } from '../../restic/restic.js';
import { readClusterHistory } from '../../target/cluster-repository.js';
import { SystemClock } from '../../../../runtime/process/clock.js';
import type { ObjectsSnapshot } from '../../../../schemas/backups/backup-policy.js';
import type { VolumeBackupStatus } from '../../../../schemas/backups/volume-backup.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { parseTime } from '../../../../schemas/meta/time.js';
import { Progress } from '../../../../server/process/progress.js';
import { ClusterSnapshot, chooseClusterSnapshot, type SnapshotChoice } from './cluster-snapshot.js';
import { progressPrinter } from '../cluster/follow-request.js';
import { ignoreCodes } from '../cluster/list-items.js';
import { RECORD, typeOf } from '../objects/restored-objects.js';
import { applyTargetFlags, readRecoveryFile, type TargetFlags } from './recovery-file.js';

export interface TargetOptions extends ConnectOptions, TargetFlags, SnapshotChoice {
  /** Without it, the key comes from the cluster. */
  readonly recoveryFile?: string | undefined;
  readonly yes?: boolean | undefined;
}

export interface OpenTarget {
  readonly id: string;
  readonly access: TargetAccess;
  readonly cluster: Restic;
  open(repository: string): Restic;
}

export interface NamespaceBackup {
  readonly snapshot: ClusterSnapshot;
  /** The Namespace is the first. */
  readonly objects: readonly KubeObject[];
  /** The last snapshot of an earlier namespace with this name. */
  readonly predecessor: ObjectsSnapshot | undefined;
}

export async function openTarget(options: TargetOptions): Promise<OpenTarget> {
  const stored =
    options.recoveryFile === undefined
      ? (await withClient(options, readPolicy).catch(ignoreCodes(403)))?.access
      : readRecoveryFile(options.recoveryFile);
  if (!stored)
    throw new Error(
      'only an administrator may read the backup target: pass --recovery-file, or get a copy of a claim with `troupe volume restore --as`',
    );
  return openTargetWith(applyTargetFlags(stored, options), await requireRestic(new Progress(), options.yes));
}

export async function openTargetWith(access: TargetAccess, executable: string): Promise<OpenTarget> {
  const settings = { executable, clock: new SystemClock() };
  const open = (repository: string) =>
    new Restic(accessTo(access, repository), { ...settings, progress: progressPrinter() });
  const cluster = open(CLUSTER_REPOSITORY);
  const id = await cluster.id();
  if (!id) throw new Error(`${access.target} has no backups: mount it, or pass its new address with --target`);
  return { id, access, cluster, open };
}

/** Yields the namespace from each snapshot that has it and that the choice allows, the newest first. */
export async function* backupsOfNamespace(
  { id, cluster }: OpenTarget,
  name: string,
  choice: SnapshotChoice = {},
): AsyncGenerator<NamespaceBackup> {
  const show = progressPrinter();
  const { snapshots } = await readClusterHistory(cluster, id);
  const allowed = choice.snapshot === undefined ? snapshots : [chooseClusterSnapshot(snapshots, choice)];
  for (const listed of allowed.toReversed()) {
    if (choice.at !== undefined && parseTime(listed.time) > parseTime(choice.at)) continue;
    show(`Reading the backup from ${listed.time}`);
    const snapshot = new ClusterSnapshot(cluster, listed);
    if (!(await snapshot.readIndex()).namespaces.includes(name)) continue;
    const earlier = snapshots.slice(0, snapshots.indexOf(listed));
    const predecessor = earlier.findLast(({ lastOf }) => lastOf?.some((one) => one.name === name));
    yield { snapshot, objects: await snapshot.readNamespace(name), predecessor };
  }
}

/** By the name of the claim. */
export const recordsIn = (objects: readonly KubeObject[]): Map<string, VolumeBackupStatus | undefined> =>
  new Map(objects.filter((one) => typeOf(one) === RECORD).map(({ metadata, status }) => [metadata.name, status]));
