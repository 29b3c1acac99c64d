/** The work on a distributed cluster's store that must precede the start of its hosts. */
import { existsSync } from 'node:fs';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { tryReadText } from '../../runtime/process/try-read.js';
import { commandLine, dataFlag } from '../../server/process/command-line.js';
import type { ProcessPorts } from '../../server/process/process-ports.js';
import { troupeVersion } from '../../server/process/version.js';
import { type StoreOptions, storeAccess, withFormat } from '../store/store-access.js';
import type { ClusterPlan } from './plan-cluster.js';
import { adminStoreFlags, stagedStoreFile, versionFileOf } from './store-flags.js';
import { StoreUnusableError } from '../../runtime/snapshots/snapshot-store.js';
import { describeLostStore } from '../snapshots/lost-store.js';

export interface StorePreparation {
  readonly plan: ClusterPlan;
  readonly isNew: boolean;
  readonly startRedis: () => Promise<void>;
}

/** Loads a restored store, or takes a snapshot before an upgrade. Returns what to call once the hosts run. */
export async function prepareStore(
  { plan, isNew, startRedis }: StorePreparation,
  ports: ProcessPorts,
): Promise<() => Promise<void>> {
  const data = plan.dataDirectory;
  const flags = adminStoreFlags(data, plan.cluster, plan.ports.redis);
  const versionFile = versionFileOf(data);
  const recordVersion = async (): Promise<void> => writeFileAtomicSync(versionFile, troupeVersion, 0o644);
  if (isNew) return recordVersion;
  if (existsSync(stagedStoreFile(data))) {
    await startRedis();
    await (await import('./own-store.js')).loadStagedStore(data, flags, ports);
    // This start keeps the restored format, for a rollback. The next one of this version upgrades it.
    return async () => writeFileAtomicSync(versionFile, '', 0o644);
  }
  await startRedis();
  // Without that file, the first start may have been interrupted.
  if (existsSync(versionFile)) await assertHasCluster(data, flags);
  if (tryReadText(versionFile) === troupeVersion) return async () => {};
  const warn = (error: Error): void =>
    ports.progress.print(
      `Warning: the upgrade is not finished: ${error.message}. Start again, or run \`${commandLine('upgrade', ['finish', ...dataFlag(data)])}\`.`,
    );
  const hasSnapshot = await snapshotStore(data, flags).then(() => true, warn);
  return async () => {
    if (!hasSnapshot) return;
    const { finishUpgrade } = await import('../upgrade/finish-upgrade.js');
    await ports.progress.step('Finishing the upgrade', () => finishUpgrade(flags)).then(recordVersion, warn);
  };
}

function assertHasCluster(data: string, flags: StoreOptions): Promise<void> {
  return withFormat(storeAccess(flags), async (store) => {
    await store.inUse().catch((error: unknown) => {
      throw error instanceof StoreUnusableError ? new Error(describeLostStore(data, "Redis' data is missing")) : error;
    });
  });
}

async function snapshotStore(data: string, flags: StoreOptions): Promise<void> {
  const { copyDistributed } = await import('./own-store.js');
  await (await import('../backup/take-snapshot.js')).takeSnapshot(data, 'upgrade', copyDistributed(data, flags));
}
