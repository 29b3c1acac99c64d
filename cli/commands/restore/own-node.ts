/** The node of a running `troupe up` cluster, which may be in a container on another machine. */
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { claimedVolumes } from '../../../node-agent/volumes/volume-directories.js';
import { readContainerRecord } from '../../../server/node/container/container-record.js';
import { machineName } from '../../../server/node/machine.js';
import { runningCluster } from '../../../server/process/run-file.js';

const loadInspection = () => import('../../../server/node/container/inspect-node.js');

export async function findOwnNodeName(data: string): Promise<string> {
  if (runningCluster(data)?.runtime === 'simulated') return 'node-1';
  const container = readContainerRecord(data);
  return machineName(container && (await (await loadInspection()).findEngineName(container)));
}

/** The names of the volumes' directories. `data` is the node's data directory. */
export async function listOwnVolumes(data: string): Promise<string[]> {
  const container = runningCluster(data)?.runtime === 'simulated' ? undefined : readContainerRecord(data);
  if (container) return (await loadInspection()).listVolumeDirectories(container, data);
  const root = path.join(data, claimedVolumes);
  return existsSync(root) ? readdirSync(root) : [];
}
