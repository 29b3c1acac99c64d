/** `troupe restore --namespace`: brings one namespace back into the running cluster. Safe to repeat. */
import type { ClusterClient } from '../../../client/cluster-client.js';
import { findObject } from '../../../client/find-object.js';
import { pathOf, ResourceTypes } from '../../../client/resource-types.js';
import { withClient } from '../../../client/with-client.js';
import { requirePolicy } from '../../../features/backups/cluster/stored-policy.js';
import type { ObjectsSnapshot } from '../../../schemas/backups/backup-policy.js';
import { isHostPathRecord } from '../../../schemas/backups/host-paths.js';
import { shortId } from '../../../schemas/backups/snapshot-order.js';
import { apiVersionOf } from '../../../schemas/meta/group-version.js';
import { dns1123Label } from '../../../schemas/meta/names.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { features } from '../../../server/features.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { confirm, isInteractive } from '../../../server/process/prompt.js';
import { stderr, stdout } from '../../../server/process/terminal.js';
import type { SnapshotChoice } from '../../../features/backups/client/target/cluster-snapshot.js';
import { findStoredTypes } from '../../../features/backups/client/cluster/export-namespaces.js';
import { activeTransfers, followTransfer } from '../../../features/backups/client/cluster/follow-request.js';
import { listItems } from '../../../features/backups/client/cluster/list-items.js';
import {
  backupsOfNamespace,
  type NamespaceBackup,
  type OpenTarget,
  openTarget,
  type TargetOptions,
} from '../../../features/backups/client/target/open-target.js';
import { sourceOf } from '../../../features/backups/client/cluster/read-inventory.js';
import { findUnusedHostPaths } from '../../../features/backups/client/host-paths/unused-host-paths.js';
import { checkContents, describeContents } from '../../../features/backups/client/target/backup-contents.js';
import {
  type HostPathOptions,
  HostPathRestorer,
} from '../../../features/backups/client/host-paths/host-path-restorer.js';
import { Holds } from '../../../features/backups/client/host-paths/holds.js';
import { findLocalCluster, findLocalNode } from './restore-host-path.js';
import { copyObjects, type Remarks } from '../../../features/backups/client/objects/copied-objects.js';
import { ObjectWriter } from '../../../features/backups/client/namespace/object-writer.js';
import { RestoredClaims } from '../../../features/backups/client/namespace/restored-claims.js';
import { RestoredHostPaths } from '../../../features/backups/client/namespace/restored-host-paths.js';
import {
  CLAIM,
  isContent,
  isSettled,
  nameOf,
  RECORD,
  RESTORING,
  selectRestored,
  typeOf,
} from '../../../features/backups/client/objects/restored-objects.js';
import { writeObjects } from '../../../features/backups/client/namespace/write-objects.js';

export interface NamespaceOptions extends TargetOptions, HostPathOptions {
  readonly fleet: string;
  readonly namespace: string;
  readonly as?: string;
  readonly node?: string;
  readonly dryRun?: boolean;
}

export async function restoreNamespace(options: NamespaceOptions): Promise<void> {
  const { namespace: from, as: namespace = from } = options;
  for (const name of [from, namespace])
    if (dns1123Label(name).length > 0) throw new Error(`"${name}" is not a valid name for a namespace`);
  await withClient(options, async (client) => {
    const isCopy = namespace !== from;
    const begun = await inspectNamespace(client, namespace, isCopy);
    const target = await openTarget(options);
    if ((await requirePolicy(client)).spec.targetId !== target.id)
      throw new Error(
        "the recovery file is not for this cluster's backup target, from which its nodes would restore the volumes",
      );
    const { snapshot, objects, predecessor } = await chooseBackup(target, from, choiceOf(options, begun));
    const mark = `${from} ${snapshot.time} ${shortId(snapshot)}`;
    if (begun && !mark.startsWith(begun))
      throw new Error(
        `namespace ${namespace} is partly restored from another backup (${begun}): finish that restore, or delete it`,
      );
    if (begun && !options.dryRun)
      for (const one of await activeTransfers(client, namespace)) await followTransfer(client, one);
    const types = await ResourceTypes.of(client);
    const remarks: Remarks = {
      notes: predecessor ? [describePredecessor(from, predecessor)] : [],
      risks: (await snapshot.readIndex()).unlisted.map((type) => `the backup may lack the namespace's ${type}`),
    };
    const served = selectRestored(objects).filter((one) => {
      const type = types.find(one.apiVersion, one.kind);
      if (!type) remarks.risks.push(`${nameOf(one)} is left out: the cluster has no CRD for it in ${one.apiVersion}`);
      return type;
    });
    const drafts = isCopy ? copyObjects(served, from, namespace, remarks) : served;
    const writer = new ObjectWriter(client, types, namespace);
    const own = objects.filter((one) => !(isCopy && typeOf(one) === RECORD && isHostPathRecord(one.metadata.name)));
    const claims = new RestoredClaims({ client, writer, objects: own, targetId: target.id, namespace, isCopy });
    await claims.plan(
      drafts.filter((one) => typeOf(one) === CLAIM),
      options.node,
      remarks,
    );
    const source = sourceOf(objects, target.id);
    const items = await checkContents(source, target);
    const cluster = findLocalCluster(options);
    const restorer = new HostPathRestorer(target, options, cluster?.data);
    const hostPaths = new RestoredHostPaths(
      client,
      restorer,
      await findLocalNode(options),
      cluster && new Holds(cluster),
    );
    await hostPaths.plan(
      items.filter(({ kind }) => kind !== 'Claim'),
      isCopy,
      remarks,
    );
    if (!isCopy) hostPaths.noteUnused(findUnusedHostPaths(source, items));
    hostPaths.stopWorkloads(drafts, remarks);
    await hostPaths.movePins(drafts, remarks);
    stderr.line(
      `The backup from ${snapshot.time} has ${drafts.length} objects to restore into namespace ${namespace}.`,
    );
    for (const line of describeContents(items, Date.now())) stderr.line(line);
    if (!(await mayProceed(remarks, options))) return;
    stderr.line('After Ctrl-C or a failure, repeat this command to continue.');
    const kept: string[] = [];
    await writeObjects(writer, drafts, mark, {
      restoreClaims: () => claims.restore(),
      restoreHostPaths: async () => void kept.push(...(await hostPaths.restore(drafts))),
    });
    for (const line of kept) stdout.line(line);
    const undo =
      namespace === 'default'
        ? 'delete its objects'
        : `run \`${followUpLine('k', ['delete', 'namespace', namespace])}\``;
    const result =
      kept.length > 0 || remarks.risks.length > 0
        ? `Namespace ${namespace} is back as of ${snapshot.time}, but see the warnings above`
        : `Restored namespace ${namespace} as of ${snapshot.time}`;
    stdout.line(`${result}. To undo this, ${undo}.`);
  });
}

/** Returns the annotation of an unfinished restore. Throws if the namespace is in use. */
async function inspectNamespace(client: ClusterClient, name: string, isCopy: boolean): Promise<string | undefined> {
  const metadata = (await findObject(client, `/api/v1/namespaces/${name}`))?.metadata;
  if (metadata?.deletionTimestamp) throw new Error(`namespace ${name} is being deleted: wait until it is gone`);
  if (!metadata || metadata.annotations?.[RESTORING]) return metadata?.annotations?.[RESTORING];
  for (const { type } of await findStoredTypes(client, features)) {
    const found = (await listItems<KubeObject>(client, pathOf(type, name)))
      .map((item) => ({ ...item, apiVersion: apiVersionOf(type), kind: type.kind }))
      .find((one) => isContent(one) || (isCopy && typeOf(one) === RECORD));
    if (found)
      throw new Error(
        `namespace ${name} is not empty: it has ${nameOf(found)}. Restore into a new one with --as, or only the data with \`troupe volume restore\``,
      );
  }
  return undefined;
}

/** Without flags, an unfinished restore continues with its backup. Release 0.2.0 noted only that backup's time. */
function choiceOf({ at, snapshot }: SnapshotChoice, begun = ''): SnapshotChoice {
  if (at !== undefined || snapshot !== undefined) return { at, snapshot };
  const [, time, id] = begun.split(' ');
  return { at: time, snapshot: id };
}

/** Skips the backups in which the namespace was already empty, was being deleted, or was being restored. */
async function chooseBackup(target: OpenTarget, name: string, choice: SnapshotChoice): Promise<NamespaceBackup> {
  for await (const backup of backupsOfNamespace(target, name, choice))
    if (isSettled(backup.objects[0]!) && backup.objects.some(isContent)) return backup;
  const which = choice.snapshot ? ` with the ID ${choice.snapshot}` : choice.at ? ` from ${choice.at} or earlier` : '';
  throw new Error(
    `no backup${which} has objects in namespace ${name}: \`${followUpLine('backup', ['list', '--all'])}\` shows what the target has`,
  );
}

const describePredecessor = (name: string, last: ObjectsSnapshot): string =>
  `namespace ${name} had been deleted or emptied before this backup: --snapshot ${shortId(last)} restores it as of ${last.time}`;

async function mayProceed({ notes, risks }: Remarks, { dryRun, yes }: NamespaceOptions): Promise<boolean> {
  stderr.lines([...notes.map((line) => `Note: ${line}.`), ...risks.map((line) => `Warning: ${line}.`)]);
  if (dryRun) stderr.line('No changes were made (--dry-run).');
  else if (risks.length > 0 && !yes && !(isInteractive() && (await confirm('Restore anyway?', false))))
    throw new Error('nothing was changed: pass --yes to accept these warnings');
  return !dryRun;
}
