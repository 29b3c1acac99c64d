/** This machine's node in a running cluster. That of `troupe up` may be in a container on another machine. */
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import type { LocalCluster } from '../../features/backups/cluster/local-cluster.js';
import { FleetDirectory } from '../../fleet/state/fleet-directory.js';
import { claimedVolumes } from '../../node-agent/volumes/volume-directories.js';
import { nodesOf } from '../../schemas/fleet/machine-record.js';
import { readContainerRecord } from '../../server/node/container/container-record.js';
import { machineName } from '../../server/node/machine.js';
import { visibleCluster } from '../../server/process/run-file.js';

const loadInspection = () => import('../../server/node/container/inspect-node.js');

export async function findOwnNodeName({ data, fleet }: LocalCluster): Promise<string> {
  if (fleet) {
    const directory = new FleetDirectory(fleet);
    return nodesOf(directory.readMachines().find(({ name }) => name === directory.read().machine)!)[0]!;
  }
  if (visibleCluster(data)?.runtime === 'simulated') return 'node-1';
  const container = readContainerRecord(data);
  return machineName(container && (await (await loadInspection()).findEngineName(container)));
}

/** The names of the volumes' directories. `data` is the node's data directory. */
export async function listOwnVolumes(data: string): Promise<string[]> {
  const container = visibleCluster(data)?.runtime === 'simulated' ? undefined : readContainerRecord(data);
  if (container) return (await loadInspection()).listVolumeDirectories(container, data);
  const root = path.join(data, claimedVolumes);
  return existsSync(root) ? readdirSync(root) : [];
}
