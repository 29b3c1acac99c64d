/** `troupe backup enable`. The cluster changes last, once the recovery file is on disk and has opened the target. */
import { randomBytes } from 'node:crypto';
import { existsSync, realpathSync, rmSync } from 'node:fs';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type ClusterClient, ServerError } from '../../../client/cluster-client.js';
import { findObject } from '../../../client/find-object.js';
import { listAll } from '../../../client/list-all.js';
import { ensureInstallation, type LocalCluster } from '../../../features/backups/cluster/local-cluster.js';
import {
  assertSameTarget,
  POLICY_PATH,
  requirePolicy,
  SECRET_PATH,
  withOwnClient,
} from '../../../features/backups/cluster/stored-policy.js';
import { readTargetAccess } from '../../../features/backups/restic/repository-access.js';
import type { Restic } from '../../../features/backups/restic/restic.js';
import { ResticError } from '../../../features/backups/restic/restic-error.js';
import { type ClusterHistory, readClusterHistory } from '../../../features/backups/target/cluster-repository.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import {
  BACKUP_API_VERSION,
  BACKUP_NAMESPACE,
  type BackupPolicy,
  POLICY_NAME,
  RECOVERY_KEY,
} from '../../../schemas/backups/backup-policy.js';
import { describeRetention, effectiveKeep } from '../../../schemas/backups/held-retention.js';
import type { KubeObject, Secret } from '../../../schemas/meta/object.js';
import { commandLine } from '../../../server/process/command-line.js';
import { isWithin, nearestReal } from '../../../server/process/machine-directories.js';
import { Progress } from '../../../server/process/progress.js';
import { stdout } from '../../../server/process/terminal.js';
import { enterTarget, prepareDeparture } from '../../../features/backups/client/target/change-target.js';
import { openClusterRepository } from '../../../features/backups/client/target/cluster-snapshot.js';
import {
  assertSavesCluster,
  type OwnClusterOptions,
  ownClusterFlags,
  requireOwnCluster,
} from '../../cluster/own-cluster.js';
import { type PolicyFlags, policyChanges } from './policy-flags.js';
import {
  acceptPlan,
  planCredentials,
  planRetention,
  planTarget,
} from '../../../features/backups/client/cluster/policy-plan.js';
import { patchPolicy, patchStatus, writeSecret } from '../../../features/backups/client/cluster/policy-writes.js';
import {
  applyTargetFlags,
  type RecoveryFile,
  readRecoveryFile,
  type TargetFlags,
  writeRecoveryFile,
} from '../../../features/backups/client/target/recovery-file.js';
import { requireRestic } from '../../../features/backups/restic/find-restic.js';

interface EnableOptions extends OwnClusterOptions, TargetFlags, PolicyFlags {
  readonly recoveryFile: string;
  readonly yes?: boolean;
  readonly dryRun?: boolean;
}

const EMPTY: ClusterHistory = { snapshots: [], newest: undefined, move: undefined };

export async function enable(options: EnableOptions): Promise<void> {
  const cluster = requireOwnCluster(options);
  await withOwnClient(cluster, async (client) => {
    const before = await findObject<BackupPolicy>(client, POLICY_PATH);
    if (before) assertSavesCluster(cluster);
    const access = await chooseAccess(client, before, options);
    assertSafePlaces(cluster, access.target, path.resolve(options.recoveryFile));
    const sites = (options.excludeSite ?? options.limitSite) ? await listAll(client, '/apis/troupe.dev/v1/sites') : [];
    const changes = policyChanges(
      options,
      before?.spec.sites ?? [],
      sites.map(({ metadata }) => metadata.name),
    );
    const installation = ensureInstallation(cluster, new SystemRandom());
    const write = (more: object, dryRun?: 'All') =>
      (before ? patchPolicy : createPolicy)(client, { ...changes, target: access.target, ...more }, dryRun);
    const wanted = await write({ targetId: 'unknown', installation }, 'All');
    await writeSecret(client, access, 'All');
    const executable = await requireRestic(new Progress(), options.yes);
    const restic = openClusterRepository(access, executable);
    // Otherwise a change of the schedule would start over below an empty mount point.
    if (before && options.target === undefined) await assertSameTarget(restic, before);
    const foundId = await readTargetId(restic, access);
    const history = foundId === undefined ? EMPTY : await readClusterHistory(restic, foundId);
    if (!before && options.keep === undefined && history.snapshots[0])
      throw new Error(
        `${access.target} has backups since ${history.snapshots[0].time}, which the default retention could delete: specify --keep, such as 5,7d,4w,6m`,
      );
    const change = { ...access, targetId: foundId, recoveryFile: options.recoveryFile, dataDirectory: cluster.data };
    const risks = [
      ...planTarget(before, change),
      ...planCredentials(access.credentials),
      ...(await planRetention(client, before, wanted.spec.keep)),
    ];
    if (!(await acceptPlan(risks, options))) return;
    const targetId = await prepareTarget(restic, access, options.recoveryFile, foundId);
    const leaveOldTarget = await prepareDeparture(client, executable, installation);
    // The controller does the same, but may not have seen the longer retention yet.
    if (before) await patchStatus(client, POLICY_PATH, { retention: { keep: effectiveKeep(before) } });
    await writeSecret(client, access);
    const isNew = targetId !== before?.spec.targetId;
    // A backup without the catalog would expire snapshots of volumes that older cluster snapshots need.
    await write(isNew ? { targetId, suspend: true, installation: before?.spec.installation ?? installation } : {});
    const isOwner = !isNew || (await enterTarget(client, restic, history, installation));
    if (isNew && isOwner && !before?.spec.suspend) await patchPolicy(client, { suspend: null });
    await leaveOldTarget(access.target);
    printSettings(await requirePolicy(client), cluster, { isNew, isOwner, installation });
    stdout.line(
      `Keep a copy of ${options.recoveryFile} away from the cluster, and secret. Nothing else can decrypt the backups.`,
    );
  });
}

function printSettings(
  policy: BackupPolicy,
  cluster: LocalCluster,
  { isNew, isOwner, installation }: { isNew: boolean; isOwner: boolean; installation: string },
): void {
  const { spec, status } = policy;
  const command = (...words: string[]) => `\`${commandLine('backup', [...words, ...ownClusterFlags(cluster)])}\``;
  stdout.line(`Backups go to ${spec.target}, on the schedule "${spec.schedule}" (${spec.timeZone ?? 'UTC'}).`);
  if (!isOwner || status?.takenOver)
    stdout.line(
      `They are suspended, because another copy of this cluster wrote to that target last. If this one has the current data, run ${command('resume', '--take-over')}.`,
    );
  else if (spec.suspend || spec.installation !== installation)
    stdout.line(`They are suspended until you run ${command('resume')}.`);
  else if (isNew) stdout.line(`The first one starts now; ${command('list')} shows its result.`);
  stdout.line(`The retention is ${describeRetention(policy)}.`);
  if (cluster.fleet && spec.target.startsWith('/')) stdout.line('Every node must have the same share mounted there.');
}

export function createPolicy(client: ClusterClient, spec: object, dryRun?: 'All'): Promise<BackupPolicy> {
  const body = { apiVersion: BACKUP_API_VERSION, kind: 'BackupPolicy', metadata: { name: POLICY_NAME }, spec };
  return client
    .json<BackupPolicy>('POST', path.dirname(POLICY_PATH), { body, query: { dryRun } })
    .catch((error: unknown) => {
      if (!(error instanceof ServerError && error.status.code === 404)) throw error;
      throw new Error('the running control plane has no scheduled backups: finish its upgrade, or restart `troupe up`');
    });
}

/** The cluster's values come before the file's, which may be an old copy. A key is never replaced. */
async function chooseAccess(
  client: ClusterClient,
  policy: BackupPolicy | undefined,
  options: EnableOptions,
): Promise<RecoveryFile> {
  const file = options.recoveryFile;
  const saved = existsSync(file) ? readRecoveryFile(file) : undefined;
  const cluster = (await client.get<KubeObject>(`/api/v1/namespaces/${BACKUP_NAMESPACE}`)).metadata.uid;
  const target = policy?.spec.target ?? saved?.target ?? options.target;
  if (target === undefined)
    throw new Error('specify the target: /DIRECTORY, s3:https://HOST/BUCKET or sftp:USER@HOST:/DIRECTORY');
  const secret = await findObject<Secret>(client, SECRET_PATH);
  const stored = secret?.data?.[RECOVERY_KEY] ? readTargetAccess(target, secret) : undefined;
  if (saved && saved.cluster !== cluster)
    throw new Error(
      `${file} belongs to another cluster: name a new recovery file and another target, or use it with \`troupe restore\``,
    );
  if (saved && stored && saved.recoveryKey !== stored.recoveryKey)
    throw new Error(`${file} has another key than the cluster: name a new file, which gets the cluster's key`);
  const recoveryKey = (stored ?? saved)?.recoveryKey ?? randomBytes(32).toString('hex');
  const credentials = ((policy && stored) ?? saved)?.credentials ?? {};
  return applyTargetFlags({ cluster, target, recoveryKey, credentials }, options);
}

function assertSafePlaces({ data, fleet }: LocalCluster, target: string, file: string): void {
  const isInside = (inner: string, outer: string) =>
    isWithin(path.resolve(inner), path.resolve(outer)) ||
    (existsSync(outer) && isWithin(nearestReal(inner), realpathSync(outer)));
  const directories = target.startsWith('/') ? [target] : [];
  for (const own of fleet ? [data, path.dirname(fleet)] : [data])
    for (const place of [...directories, file])
      if (isInside(place, own))
        throw new Error(`${place} is inside ${own}, and would be lost with the cluster: choose another place`);
  if (directories.some((directory) => isInside(file, directory)))
    throw new Error(`${file} is inside the target, whose readers could then decrypt it: choose another place`);
}

/** Undefined if the target has no repository yet. */
function readTargetId(restic: Restic, access: RecoveryFile): Promise<string | undefined> {
  return restic.id().catch((error: unknown) => {
    if (!(error instanceof ResticError && error.reason === 'password')) throw error;
    throw new Error(
      `${access.target} has the backups of another cluster or key: choose another bucket or path, or name the recovery file that was written for it`,
    );
  });
}

/** Returns the repository's ID. A new key is on disk before a repository depends on it. */
async function prepareTarget(
  restic: Restic,
  access: RecoveryFile,
  file: string,
  found: string | undefined,
): Promise<string> {
  const isNew = !existsSync(file);
  if (isNew) writeRecoveryFile(file, access);
  await restic.ensure().catch(async (error: unknown) => {
    if (isNew && (await restic.id().catch(() => 'unknown')) === undefined) rmSync(file);
    throw error;
  });
  if (!isDeepStrictEqual(readRecoveryFile(file), access)) writeRecoveryFile(file, access);
  const id = found ?? (await restic.id());
  if (id === undefined) throw new Error(`${access.target} did not keep what was written to it: choose another target`);
  return id;
}
