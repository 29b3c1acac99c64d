/** Checks that a control-plane node can switch versions beside the running processes, and migrates the format. */
import { needsFormatMigration, RUNNING_FORMAT_MIN } from '../../migrations/steps/storage-format.js';
import type { StoreClient } from '../../runtime/snapshots/redis/connection-names.js';
import {
  describeUnsupportedPeers,
  findFormatMismatch,
  isSupportedPeer,
  OLDEST_PEER,
  type Release,
} from '../../schemas/release.js';
import type { Progress } from '../../server/process/progress.js';
import type { GuardOptions } from '../maintenance/loss-guard.js';
import { assertMayRestart } from '../maintenance/planned-restart.js';
import { type StoreOptions, storeAccess, withFormat } from '../store/store-access.js';
import type { InstalledVersions } from '../versions/installed-versions.js';
import { switchFormat } from './finish-upgrade.js';

export interface VersionSwitch {
  /** The names of two stored versions. */
  readonly from: string;
  readonly to: string;
  readonly isBack: boolean;
}

export interface StoreState {
  readonly format: number;
  readonly clients: readonly StoreClient[];
}

/**
 * Throws one line before it changes anything. An unavailable store does not block the switch, because the other version
 * may be what fixes it. Hosts repeat the checks when they start.
 */
export async function prepareControlPlane(
  { from, to, isBack }: VersionSwitch,
  versions: InstalledVersions,
  options: StoreOptions & GuardOptions,
  progress: Pick<Progress, 'print'>,
): Promise<void> {
  const state = await readStoreState(options).catch(() => undefined);
  const refusal = findSwitchRefusal(versions.releaseOf(from), versions.releaseOf(to), state);
  if (refusal !== undefined) throw new Error(`no changes were made: ${refusal}`);
  if (isBack || !state || !needsFormatMigration(state.format)) return;
  // The new format cannot be undone, so an upgrade that would be refused later is refused now.
  await assertMayRestart(options);
  // The running hosts can switch to the format without a restart. A host of this version could not join them before.
  progress.print((await switchFormat(options, RUNNING_FORMAT_MIN)).summary);
}

function readStoreState(options: StoreOptions): Promise<StoreState> {
  return withFormat(storeAccess(options), async (store) => ({
    format: await store.inUse(),
    clients: await store.clients(),
  }));
}

/** Returns why the node cannot switch from one release to the other. Pure. */
export function findSwitchRefusal(from: Release, to: Release, state: StoreState | undefined): string | undefined {
  if (!isSupportedPeer(to.version))
    return `a control-plane node cannot return to a version before ${OLDEST_PEER} with this command: install ${OLDEST_PEER}, and use its command`;
  const unsupported = state?.clients.filter(({ version }) => !isSupportedPeer(version)) ?? [];
  if (unsupported.length > 0) return describeUnsupportedPeers(unsupported.map(({ role, name }) => `${role} ${name}`));
  if (!isSupportedPeer(from.version)) return describeUnsupportedPeers(['this node']);
  if (state === undefined) return undefined;
  if (state.format > to.format)
    return `the cluster uses storage format ${state.format}, but version ${to.version} supports formats only up to ${to.format}: to return to it, follow docs/operations/upgrade.md#roll-back-a-fleet-after-upgrade-finish, which needs an earlier backup`;
  const mismatch = findFormatMismatch(state.format, to);
  return mismatch && `the cluster ${mismatch}`;
}
