/** The first release had no pod network. Its clusters and agents recorded neither `--network` nor a Service CIDR. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { DEFAULT_SERVICE_RANGE } from '../../../schemas/addresses/service-ranges.js';

/** For a data directory without `network.json`. The network opens ports on the machine, so an upgrade leaves it off. */
export const unrecordedNetworkSwitch = (isNew: boolean): 'on' | 'off' => (isNew ? 'on' : 'off');

export function clusterServiceRangeOf(record: Uint8Array | undefined): string {
  return record ? Buffer.from(record).toString() : DEFAULT_SERVICE_RANGE;
}

/** For a data directory that records no Service CIDR. Returns undefined if no agent has run there. */
export function unrecordedServiceRangeOf(dataDirectory: string): string | undefined {
  return existsSync(path.join(dataDirectory, 'agent.json')) ? DEFAULT_SERVICE_RANGE : undefined;
}
