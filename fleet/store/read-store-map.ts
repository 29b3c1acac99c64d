import { clusterTag } from '../../runtime/snapshots/redis/redis-keys.js';
import { STORE_MAP_RECORD } from '../../runtime/snapshots/servers/route-when-needed.js';
import { EMPTY_MAP, type StoreMap } from '../../runtime/snapshots/servers/store-map.js';
import type { Fleet } from '../../schemas/fleet/machines.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { queryRedis, runOnPrimary } from './redis-command.js';
import { adminStoreEndpoint } from './store-access.js';

/** Reads the map of store servers on a control-plane node. Rejects with a one-line message. */
export async function readStoreMap(directory: FleetDirectory): Promise<StoreMap> {
  const fleet = directory.read();
  return parseMap((await runOnPrimary(directory, adminStoreEndpoint(fleet), mapCommand(fleet))).trim());
}

/** Like `readStoreMap`, from the Redis of one node, which may be a replica. */
export async function readStoreMapAt(directory: FleetDirectory, host: string): Promise<StoreMap> {
  return parseMap(await queryRedis(directory, host, mapCommand(directory.read())));
}

const mapCommand = ({ cluster }: Fleet): string[] => [
  '--raw',
  'HGET',
  `${clusterTag(cluster)}:records`,
  STORE_MAP_RECORD,
];

const parseMap = (text: string): StoreMap => (text === '' ? EMPTY_MAP : (JSON.parse(text) as StoreMap));
