/** Decides whether a host may start beside those that are running, and migrates the store before it joins them. */
import { sharedStoreSteps } from '../../migrations/steps/all-steps.js';
import { runSteps } from '../../migrations/steps/run-steps.js';
import { needsFormatMigration, type SharedStoreContext } from '../../migrations/steps/storage-format.js';
import { ClusterFormat } from '../../runtime/snapshots/redis/cluster-format.js';
import type { RedisStore } from '../../runtime/snapshots/redis-store.js';
import { StoreUnusableError } from '../../runtime/snapshots/snapshot-store.js';
import { type HostAnnouncement, isSupportedHost } from '../../schemas/messages/hosts.js';
import { describeUnsupportedPeers } from '../../schemas/release.js';
import { commandLine } from '../process/command-line.js';
import type { ProcessPorts } from '../process/process-ports.js';
import { retryUntilAvailable } from './connections.js';
import { type ClusterOptions, storeSettings } from './settings.js';
import { followRoute } from './store-connections.js';

/** `peers` are the running hosts. Throws StoreUnusableError with the upgrade step, before it migrates anything. */
export async function migrateSharedStore(
  store: RedisStore,
  peers: readonly HostAnnouncement[],
  options: ClusterOptions,
  ports: ProcessPorts,
): Promise<void> {
  const format = await retryUntilAvailable(ports, () => store.format());
  const refusal = findStartRefusal(peers, format, finishCommandOf(options));
  if (refusal !== undefined) throw new StoreUnusableError(refusal);
  const withFormat: SharedStoreContext['withFormat'] = async (work) => {
    const access = { ...storeSettings(options), route: followRoute(options, ports), cluster: options.cluster };
    const opened = await ClusterFormat.open({ ...ports, ...access });
    await work(opened).finally(() => opened.close());
  };
  await retryUntilAvailable(ports, () => runSteps(sharedStoreSteps, { store, withFormat }));
}

/** Pure. */
export function findStartRefusal(
  peers: readonly HostAnnouncement[],
  format: number,
  finishCommand: string,
): string | undefined {
  const unsupported = peers.filter((peer) => !isSupportedHost(peer)).map(({ host }) => `host ${host}`);
  if (unsupported.length > 0) return describeUnsupportedPeers(unsupported);
  // Hosts that use format 4 may have a store that lost the change. Raising it again is then safe.
  if (needsFormatMigration(format) && peers.some(({ hasSplitShards }) => !hasSplitShards))
    return `the running hosts use storage format ${format}, which this version cannot share with them: run \`${finishCommand}\` first`;
  return undefined;
}

/** A gateway cannot write, so it waits for a host or an administrator to raise the format. */
export function awaitMigratedStore(store: RedisStore, options: ClusterOptions, ports: ProcessPorts): Promise<void> {
  return retryUntilAvailable(ports, async () => {
    const format = await store.format();
    if (!needsFormatMigration(format)) return;
    const advice = `start a host of this version, or run \`${finishCommandOf(options)}\``;
    throw new StoreUnusableError(`the cluster still uses storage format ${format}: ${advice}`, true);
  });
}

function finishCommandOf(options: ClusterOptions): string {
  const url = new URL(storeSettings(options).url);
  url.username = 'troupe.admin';
  const ca = options.storeCaFile === undefined ? [] : ['--store-ca-file', options.storeCaFile];
  const access = ['--store', url.href, '--store-password-file', 'FILE', ...ca];
  return commandLine('upgrade', ['finish', ...access, '--cluster', options.cluster]);
}
