/** `troupe restore --recovery-file`: restores objects, keys, manifests and volumes. It only reads from the target. */
import { cpSync, existsSync, rmSync } from 'node:fs';
import path from 'node:path';
import { resolveDataDirectory } from '../../../client/project-data.js';
import { prepareDefaultDirectory } from '../../cluster/default-directory.js';
import { acrossOutage } from '../../../client/outage.js';
import { dockerCommand } from '../../../compose/deploy/docker-command.js';
import {
  ensureInstallation,
  hasEmbeddedStore,
  type LocalCluster,
} from '../../../features/backups/cluster/local-cluster.js';
import { requirePolicy, withOwnClient } from '../../../features/backups/cluster/stored-policy.js';
import { LAYOUT } from '../../../features/backups/target/snapshot-index.js';
import { type AnyMetadata, verifyBackup } from '../../../fleet/backup/backup-file.js';
import { fillMemoryDirectory } from '../../../fleet/backup/memory-directory.js';
import { startMachine, waitUntilReady } from '../../../fleet/install/machine-lifecycle.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { isJournalOf } from '../../../migrations/readers/features/backups/client/recovery/journal-snapshot.js';
import { flushTreeSync } from '../../../runtime/process/atomic-file.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { nodesOf } from '../../../schemas/fleet/machine-record.js';
import { troupeProcesses } from '../../../schemas/fleet/machines.js';
import { commandLine, displayPath } from '../../../server/process/command-line.js';
import { durationText } from '../../../server/process/durations.js';
import { MANIFESTS_DIRECTORY } from '../../../server/process/machine-directories.js';
import { Progress } from '../../../server/process/progress.js';
import { confirm, isInteractive } from '../../../server/process/prompt.js';
import { runningCluster } from '../../../server/process/run-file.js';
import { stdout } from '../../../server/process/terminal.js';
import { ClusterSnapshot } from '../../../features/backups/client/target/cluster-snapshot.js';
import { findOwnCluster, ownClusterFlags } from '../../cluster/own-cluster.js';
import { patchPolicy, writeSecret } from '../../../features/backups/client/cluster/policy-writes.js';
import {
  applyTargetFlags,
  readRecoveryFile,
  type TargetFlags,
} from '../../../features/backups/client/target/recovery-file.js';
import { requireRestic } from '../../../features/backups/restic/find-restic.js';
import { countItems } from '../../../features/backups/client/cluster/describe-gaps.js';
import { type OpenTarget, openTargetWith } from '../../../features/backups/client/target/open-target.js';
import { readSource } from '../../../features/backups/client/cluster/read-inventory.js';
import { checkContents, describeContents } from '../../../features/backups/client/target/backup-contents.js';
import { beginRecovery } from '../../../features/backups/client/recovery/begin-recovery.js';
import { concludeSourceRun } from '../../../features/backups/client/recovery/conclude-run.js';
import {
  type HostPathOptions,
  HostPathRestorer,
} from '../../../features/backups/client/host-paths/host-path-restorer.js';
import { findUnusedHostPaths } from '../../../features/backups/client/host-paths/unused-host-paths.js';
import { findOwnNodeName, listOwnVolumes } from '../../cluster/own-node.js';
import {
  type RecoveryJournal,
  readJournal,
  updateJournal,
} from '../../../features/backups/client/recovery/recovery-journal.js';
import { type RestoreFileOptions, restoreFile } from './restore-file.js';
import { VolumeRecovery } from '../../../features/backups/client/recovery/volume-recovery.js';
import { type Shortfalls, WorkloadRecovery } from '../../../features/backups/client/recovery/workload-recovery.js';

export interface RecoverOptions extends RestoreFileOptions, TargetFlags, HostPathOptions {
  readonly recoveryFile?: string;
  readonly at?: string;
  readonly snapshot?: string;
  readonly waitForWorkers: number;
  readonly skipWorkerVolumes?: boolean;
  readonly yes?: boolean;
}

const progress = new Progress();

export async function recoverCluster(options: RecoverOptions): Promise<void> {
  const access = applyTargetFlags(readRecoveryFile(options.recoveryFile!), options);
  const target = await openTargetWith(access, await requireRestic(progress, options.yes));
  const snapshot = await ClusterSnapshot.open(target.cluster, options);
  const existing = findOwnCluster({ fleet: options.fleet, data: options.given.data });
  const journal = existing && readJournal(existing);
  const isChosen = (options.at ?? options.snapshot) !== undefined;
  const isRepeated = journal?.cluster === access.cluster && (!isChosen || isJournalOf(journal, snapshot.listed));
  if (isRepeated)
    progress.print(`The objects are restored already, as of ${journal.time}. Continuing with the volumes.`);
  const cluster = isRepeated ? existing! : await restoreObjects(snapshot, target, access.cluster, options);
  if (options.dryRun) return;
  const workloads = new WorkloadRecovery(cluster, (image) => dockerCommand.inspect(image));
  const restorer = new HostPathRestorer(target, options, cluster.data);
  await workloads.restoreAdmittedHostPaths(restorer);
  if (isRepeated || !cluster.fleet) await ensureRunning(cluster, options);
  await withOwnClient(cluster, async (client) => {
    const { spec } = await acrossOutage(() => requirePolicy(client));
    const isResumed = spec.installation === ensureInstallation(cluster, new SystemRandom());
    if (!isResumed)
      await acrossOutage(async () => {
        await patchPolicy(client, { suspend: true, target: access.target });
        await writeSecret(client, access);
        await concludeSourceRun(client, readJournal(cluster)!);
      });
    const volumes = new VolumeRecovery(client, cluster, await findOwnNodeName(cluster), listOwnVolumes);
    const claims = await volumes.run(options.skipWorkerVolumes ? undefined : options.waitForWorkers);
    // After the volumes, which an admission webhook may need.
    await workloads.restoreOtherHostPaths(client, restorer);
    const shortfalls = await workloads.finish(client, volumes.node);
    const { time, siteNodes, awaited } = readJournal(cluster)!;
    const spared = [...awaited, ...siteNodes, ...volumes.uncheckedNodes];
    if (spared.length > 0)
      stdout.line(
        `The volumes of ${spared.join(', ')} were left alone. If such a node is lost, remove it and run \`troupe volume restore\`.`,
      );
    if (!isResumed)
      stdout.line(
        `Backups are suspended. Unless this is a drill, run \`${commandLine('backup', ['resume', ...ownClusterFlags(cluster)])}\` once your data is back.`,
      );
    conclude(time, claims, shortfalls);
  });
}

/** Says "Restored" only if everything is back. `claims` has a line for each claim that stays down. */
function conclude(time: string, claims: readonly string[], { down, gaps }: Shortfalls): void {
  const others = gaps.filter((gap) => !claims.some((line) => line.split(' ')[0] === gap.split(' ')[0]));
  for (const line of [...others, ...claims, ...down]) stdout.line(line);
  const missing = claims.length + down.length;
  if (down.length > 0)
    throw new Error(`the cluster runs, but some pods stay down until you act on the ${countItems(missing)} above`);
  if (missing > 0) throw new Error(`the cluster is restored, but ${missing} of its claims and their pods stay down`);
  if (others.length > 0)
    stdout.line(`The cluster is back as of ${time}, except for the ${countItems(others.length)} above.`);
  else stdout.line(`Restored the cluster and its volumes from the backup of ${time}.`);
}

async function restoreObjects(
  snapshot: ClusterSnapshot,
  target: OpenTarget,
  id: string,
  options: RecoverOptions,
): Promise<LocalCluster> {
  const scratch = await progress.step(`Downloading the backup of ${snapshot.time}`, () =>
    fillMemoryDirectory(snapshot.listed.bytes, (parent) => snapshot.download(path.join(parent, LAYOUT.root))),
  );
  const inScratch = (name: string) => path.join(scratch, LAYOUT.root, name);
  try {
    if (!existsSync(inScratch(LAYOUT.backup)))
      throw new Error(`the backup of ${snapshot.time} is incomplete: choose an earlier one with --at`);
    const { metadata } = await verifyBackup<AnyMetadata>(inScratch(LAYOUT.backup));
    const cluster: LocalCluster =
      'fleet' in metadata
        ? { data: options.data, fleet: options.fleet }
        : { data: resolveDataDirectory(options.given.data ?? (await prepareDefaultDirectory())) };
    if (hasEmbeddedStore(cluster.data))
      throw new Error(
        `${displayPath(cluster.data)} has a cluster already: choose another directory with --data, or restore a part of it with --namespace or \`troupe volume restore\``,
      );
    const source = readSource(inScratch(''), target.id);
    const items = await checkContents(source, target);
    const unused = await checkContents(source, target, findUnusedHostPaths(source, items));
    for (const line of describeContents([...items, ...unused], Date.now())) progress.print(line);
    const nodes = await announceNodes(metadata, options);
    const beforeStart = (data: string) => {
      const [from, to] = [inScratch(MANIFESTS_DIRECTORY), path.join(data, MANIFESTS_DIRECTORY)];
      if (existsSync(from)) cpSync(from, to, { recursive: true, force: false });
      if (existsSync(from)) flushTreeSync(to);
      const isSimulated = options.given.runtime === 'simulated';
      const remaining = beginRecovery(cluster, {
        source,
        items,
        unused,
        replaced: nodes.replaced,
        isSimulated,
        workers: [...nodes.workers, ...nodes.siteNodes],
      });
      updateJournal(cluster, {
        ...nodes,
        ...remaining,
        awaited: nodes.workers,
        cluster: id,
        time: snapshot.time,
        tag: snapshot.listed.tag,
        made: metadata.made,
      });
    };
    // A single node starts once its host paths are back.
    await restoreFile(inScratch(LAYOUT.backup), { ...options, given: { ...options.given, start: false }, beforeStart });
    if (cluster.fleet && !options.dryRun) stdout.line("In a drill, run none of these on the original's machines.");
    return cluster;
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

async function announceNodes(
  metadata: AnyMetadata,
  options: RecoverOptions,
): Promise<Pick<RecoveryJournal, 'replaced' | 'workers' | 'siteNodes'>> {
  const machines = 'fleet' in metadata ? metadata.machines : [];
  const replaced = machines.filter(({ address }) => address !== undefined).flatMap(nodesOf);
  const others = machines.filter(({ address }) => address === undefined);
  const workers = others.filter(({ site }) => !site).flatMap(nodesOf);
  if (replaced.length > 0) progress.print(`The volumes of ${replaced.join(', ')} will be restored on this machine.`);
  if (workers.length > 0 && !options.skipWorkerVolumes) {
    progress.print(
      `So will those of each worker (${workers.join(', ')}) that does not reconnect within ${durationText(options.waitForWorkers)}. Newer data on its disk is then no longer used; --skip-worker-volumes prevents that.`,
    );
    if (!options.yes && !options.dryRun && isInteractive() && !(await confirm('Continue?', false)))
      throw new Error('nothing was changed');
  }
  return { replaced, workers, siteNodes: others.filter(({ site }) => site).flatMap(nodesOf) };
}

async function ensureRunning({ data, fleet }: LocalCluster, options: RecoverOptions): Promise<void> {
  if (!fleet) return (await import('./restore-single-node.js')).startRestored(data);
  const directory = new FleetDirectory(fleet);
  if (runningCluster(path.join(data, 'machine')))
    await waitUntilReady(data, troupeProcesses(directory.read()), [directory.kubeconfig]);
  else await startMachine({ ...options, data, progress }, true);
}
