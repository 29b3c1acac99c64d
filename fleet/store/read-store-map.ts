import { clusterTag } from '../../runtime/snapshots/redis/redis-keys.js';
import { STORE_MAP_RECORD } from '../../runtime/snapshots/servers/route-when-needed.js';
import { EMPTY_MAP, type StoreMap } from '../../runtime/snapshots/servers/store-map.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { runOnPrimary } from './redis-command.js';
import { adminStoreEndpoint } from './store-access.js';

/** Reads the map of store servers on a control-plane node. Rejects with a one-line message. */
export async function readStoreMap(directory: FleetDirectory): Promise<StoreMap> {
  const fleet = directory.read();
  const args = ['--raw', 'HGET', `${clusterTag(fleet.cluster)}:records`, STORE_MAP_RECORD];
  const text = (await runOnPrimary(directory, adminStoreEndpoint(fleet), args)).trim();
  return text === '' ? EMPTY_MAP : (JSON.parse(text) as StoreMap);
}
