/** Replaces or creates the store of a `troupe up` cluster, and starts the cluster. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, realpathSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { findCluster } from '../../../client/find-cluster.js';
import { resolveDataDirectory } from '../../../client/project-data.js';
import { prepareDefaultDirectory } from '../../cluster/default-directory.js';
import { renewInstallation, statePath, writeState } from '../../../features/backups/cluster/local-cluster.js';
import type { SingleNodeMetadata } from '../../../fleet/backup/backup-file.js';
import { writeFileAtomicSync } from '../../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../../runtime/process/make-directory.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { checkStoreFile, replaceLmdbStore } from '../../../runtime/snapshots/lmdb-copy.js';
import { readSeenGeneration } from '../../../runtime/snapshots/seen-generation.js';
import { generationAt } from '../../../runtime/snapshots/type-ledger.js';
import { shellWord } from '../../../schemas/text/shell-word.js';
import { runsContainers } from '../../../server/flags/runtime-name.js';
import { takeDown } from '../../../server/lifecycle/down.js';
import { runningClusters } from '../../../server/process/running-clusters.js';
import { knownClusterId } from '../../../server/node/cluster-id.js';
import { createDataDirectory } from '../../../server/node/data-directory.js';
import { commandLine, displayPath } from '../../../server/process/command-line.js';
import { Progress } from '../../../server/process/progress.js';
import { confirm, isInteractive } from '../../../server/process/prompt.js';
import { runningCluster } from '../../../server/process/run-file.js';
import { withOwnClient } from '../../../features/backups/cluster/stored-policy.js';
import { describeCluster } from '../../cluster/describe-clusters.js';
import { isLocal } from '../../cluster/require-cluster.js';
import { NODES, removeNode } from '../../../features/backups/client/recovery/lost-nodes.js';
import { findOwnNodeName } from '../../cluster/own-node.js';
import { JOURNAL } from '../../../features/backups/client/recovery/recovery-journal.js';
import { readStartFlags } from '../../flags/up/start-flags-of-backup.js';
import { readLastStart } from '../../../server/process/last-start.js';
import { RESTORED_CONFIG_FILE } from '../../../server/process/machine-directories.js';
import { toArguments } from '../../flags/up/flag-values.js';
import { flagsToRepeat } from '../../flags/up/kept-settings.js';
import { findOwnFiles } from './own-files.js';
import { restoreSettings, type StartOverrides } from './restore-settings.js';
import { tryReadText } from '../../../runtime/process/try-read.js';
import { ENCRYPTED_FORMAT } from '../../../schemas/release.js';
import {
  formatStoreKey,
  parseStoreKey,
  storeKeyFileIn,
  writeStoreKey,
} from '../../../server/control-plane/store-key-file.js';
import { readLayout } from '../../../server/distributed/layout.js';

export interface SingleNodeOptions extends StartOverrides {
  readonly data?: string;
  readonly start?: boolean;
  readonly yes?: boolean;
  readonly dryRun?: boolean;
}

/**
 * Each start takes a generation, so the original may be ahead of the clock: by at most one for each second since the
 * backup, within these bounds.
 */
const SKIPPED_GENERATIONS = { min: 60, max: 3_600 };

export async function restoreSingleNode(
  store: string,
  metadata: SingleNodeMetadata,
  options: SingleNodeOptions,
  beforeStart?: (data: string) => void,
): Promise<void> {
  const data = resolveDataDirectory(options.data ?? (await defaultDirectory()));
  const progress = new Progress();
  const needsKey = checkStoreFile(store) >= ENCRYPTED_FORMAT;
  if (needsKey && metadata.storeKey === undefined && !existsSync(storeKeyFileIn(data)))
    throw new Error(`the archive's store is encrypted: put its store.key into ${displayPath(data)} first`);
  const isBesideOriginal = checkDirectory(data, metadata, options);
  const isDistributed = readLayout(data) !== undefined;
  progress.print(`Restoring the cluster as of ${metadata.made} into ${displayPath(data)}.`);
  if (metadata.wasShared && !isDistributed)
    progress.print(
      'The original used --store and --bus. The restored cluster has one node and an embedded store, and uses neither Redis nor NATS.',
    );
  if (options.dryRun) return progress.print('No changes were made (--dry-run).');
  if (runningCluster(data)) {
    if (!options.yes && !(isInteractive() && (await confirm('It is running. Replace its objects?', false))))
      throw new Error(`the cluster in ${displayPath(data)} is running: stop it, or add --yes; nothing was changed`);
    await takeDown({ data, purge: false, keepPods: true, yes: false }, progress);
  }
  if (isDistributed) {
    restoreStoreKey(data, metadata);
    return restoreDistributed(data, store, options, progress);
  }
  const start = metadata.start ?? readStartFlags(data);
  const own = await findOwnFiles(data, store, { ...metadata, start });
  createDataDirectory(data);
  ensureDirectory(path.join(data, 'store'), 0o700);
  const aside = await replaceLmdbStore(path.join(data, 'store'), store, `.replaced-${Date.now()}`, () => {
    writeFileAtomicSync(path.join(data, 'cluster-id'), `${metadata.clusterId}\n`, 0o644);
    restoreStoreKey(data, metadata);
    skipGenerations(path.join(data, 'store.next'), metadata);
    rmSync(statePath({ data }, JOURNAL), { force: true });
    renewInstallation({ data }, new SystemRandom());
    for (const warning of restoreSettings(data, { ...metadata, start }, options, isBesideOriginal, own))
      progress.print(`Warning: ${warning}`);
    beforeStart?.(data);
  });
  if (aside) progress.print(`The previous store, with its keys and Secrets, is kept as ${displayPath(aside)}.`);
  if (own.kept) progress.print('The cluster keeps its own settings, because they name your files.');
  progress.print(`To start the cluster with the backup's flags, use \`${startLine(data)}\`.`);
  if (options.start !== false) await startRestored(data);
}

/** A different key is kept, because the previous store and the snapshots need it. */
function restoreStoreKey(data: string, { storeKey }: SingleNodeMetadata): void {
  if (storeKey === undefined) return;
  const [file, secret] = [storeKeyFileIn(data), Buffer.from(storeKey, 'base64')];
  const previous = parseStoreKey(tryReadText(file));
  if (previous && !previous.equals(secret))
    writeState({ data }, `store.key.replaced-${Date.now()}`, formatStoreKey(previous));
  writeStoreKey(file, secret);
}

/** The cluster keeps its processes and its settings. */
async function restoreDistributed(
  data: string,
  store: string,
  options: SingleNodeOptions,
  progress: Progress,
): Promise<void> {
  (await import('../../../fleet/distributed/own-store.js')).stageStore(data, store);
  if (options.start === false) return progress.print('The next start of this version replaces the store.');
  await runUp(['--detach', '--data', data]);
}

/** Throws if other commands would act on another cluster of this machine, which the user may mean. */
function defaultDirectory(): Promise<string> {
  const found = findCluster({}, ['workingDirectory']);
  if (!found || found.place === 'workingDirectory' || !isLocal(found)) return prepareDefaultDirectory();
  const replace =
    found.data === undefined ? '' : `--data ${shellWord(displayPath(found.data))} to replace its objects, or `;
  throw new Error(
    `found ${describeCluster(found)}: add ${replace}--data with a new directory outside your project; nothing was changed`,
  );
}

/** Returns whether the original runs on this machine. */
function checkDirectory(data: string, { clusterId }: SingleNodeMetadata, { runtime }: SingleNodeOptions): boolean {
  if ((knownClusterId(data) ?? clusterId) !== clusterId)
    throw new Error(`${displayPath(data)} belongs to another cluster: choose another directory with --data`);
  const owner = statSync(path.join(data, 'store', 'data.mdb'), { throwIfNoEntry: false })?.uid;
  if (owner !== undefined && owner !== process.geteuid?.())
    throw new Error(`the store in ${displayPath(data)} belongs to user ${owner}: run the restore as that user`);
  const own = existsSync(data) ? realpathSync(data) : data;
  const twins = runningClusters().filter(
    (other) => other.clusterId === clusterId && realpathSync(other.directory) !== own,
  );
  const real = twins.find(({ run }) => runsContainers(run.runtime));
  if (real && runtime !== 'simulated')
    throw new Error(
      `the original is running in ${displayPath(real.directory)}, and both would manage the same containers: use another machine, or --runtime simulated`,
    );
  return twins.length > 0;
}

function skipGenerations(file: string, { generation = 0, made }: SingleNodeMetadata): void {
  const ageSeconds = Math.max(0, Math.ceil((Date.now() - new Date(made).getTime()) / 1_000));
  const skipped = Math.min(SKIPPED_GENERATIONS.min + ageSeconds, SKIPPED_GENERATIONS.max);
  const seen = Math.max(readSeenGeneration(file), Math.max(generation, generationAt(Date.now())) + skipped);
  writeFileAtomicSync(file, `${seen}\n`, 0o644);
}

const startArguments = (data: string): string[] => [
  '--detach',
  '--config',
  displayPath(statePath({ data }, RESTORED_CONFIG_FILE)),
];
const startLine = (data: string): string => commandLine('up', startArguments(data));

/** Repeats the recorded start, which has the cluster's own flags or the file with those of the backup. */
function repeatLastStart(data: string): Promise<void> {
  const last = readLastStart(data);
  if (!last?.typed) return runUp(startArguments(data));
  // The paths in a configuration file start at the working directory.
  const cwd = last.config && '--config' in last.typed ? last.cwd : process.cwd();
  return runUp(['--detach', '--data', data, ...toArguments(flagsToRepeat(last.typed))], cwd);
}

async function runUp(flags: readonly string[], cwd = process.cwd()): Promise<void> {
  const args = [...process.execArgv, process.argv[1]!, 'up', ...flags];
  const env = { INIT_CWD: process.cwd(), ...process.env };
  const [code] = await once(spawn(process.execPath, args, { cwd, env, stdio: 'inherit' }), 'exit');
  if (code !== 0)
    throw new Error(
      `the store is restored, but the cluster did not start: fix the cause, and run \`${commandLine('up', flags)}\``,
    );
}

/** Idempotent. Also removes the Node of a previous hostname. */
export async function startRestored(data: string): Promise<void> {
  if (!runningCluster(data)) await repeatLastStart(data);
  if (!runsContainers(runningCluster(data)?.runtime)) return;
  const own = await findOwnNodeName({ data });
  await withOwnClient({ data }, async (client) => {
    for (const { metadata } of await client.list(NODES))
      if (metadata.name !== own) await removeNode(client, metadata.name);
  });
}
