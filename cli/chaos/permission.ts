/** Whether a cluster takes faults on purpose: its record in the store says so, and is written once, by the host that founds it. */
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { SettingsError } from '../cluster/settings.js';

const record = 'chaos';
const [allowed, refused] = ['allowed', 'refused'];

export interface ChaosSettings {
  readonly cluster: string;
  readonly allowChaos?: boolean;
}

/** Of a host. Throws SettingsError where the flag is given and the cluster was founded without it. */
export async function recordChaos(store: Pick<SnapshotStore, 'keepRecord'>, settings: ChaosSettings): Promise<void> {
  const bytes = Buffer.from(settings.allowChaos ? allowed : refused);
  assertAllowed(await store.keepRecord(record, bytes), settings);
}

/** Of a gateway, after a host has been there. Throws SettingsError likewise. */
export async function checkChaos(store: Pick<SnapshotStore, 'getRecord'>, settings: ChaosSettings): Promise<void> {
  assertAllowed(await store.getRecord(record), settings);
}

function assertAllowed(recorded: Uint8Array | undefined, { cluster, allowChaos }: ChaosSettings): void {
  if (!allowChaos || (recorded && Buffer.from(recorded).toString() === allowed)) return;
  throw new SettingsError(
    `cluster ${cluster} was founded without --allow-chaos, and never takes faults on purpose: leave the flag out, or found another cluster with --cluster NAME --allow-chaos`,
  );
}
