/**
 * Records and checks whether a cluster allows fault injection. The host that creates the cluster writes this setting to
 * the store, and it never changes.
 */
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { SettingsError } from './settings.js';

const record = 'chaos';
const [allowed, refused] = ['allowed', 'refused'];

export interface ChaosSettings {
  readonly cluster: string;
  readonly allowChaos?: boolean;
}

/**
 * For hosts: stores the setting unless one exists. Throws SettingsError if `--allow-chaos` is given but the cluster was
 * created without it.
 */
export async function recordChaos(
  store: Pick<SnapshotStore, 'putRecordIfAbsent'>,
  settings: ChaosSettings,
): Promise<void> {
  const bytes = Buffer.from(settings.allowChaos ? allowed : refused);
  assertAllowed(await store.putRecordIfAbsent(record, bytes), settings);
}

/** For gateways, once a host has stored the setting. Throws SettingsError like `recordChaos`. */
export async function checkChaos(store: Pick<SnapshotStore, 'getRecord'>, settings: ChaosSettings): Promise<void> {
  assertAllowed(await store.getRecord(record), settings);
}

function assertAllowed(recorded: Uint8Array | undefined, { cluster, allowChaos }: ChaosSettings): void {
  if (!allowChaos || (recorded && Buffer.from(recorded).toString() === allowed)) return;
  throw new SettingsError(
    `cluster ${cluster} was created without --allow-chaos and never accepts fault injection: remove the flag, or create another cluster with --cluster NAME --allow-chaos`,
  );
}
