/** Decides which cluster a bundle is about, and lists its sources. */
import path from 'node:path';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { FLEET_FILE } from '../../../schemas/fleet/machines.js';
import { dockerHostOf } from '../../../node-agent/containers/docker-address.js';
import { knownClusterId } from '../../../server/node/cluster-id.js';
import { nodeContainerName, readContainerRecord } from '../../../server/node/container/container-record.js';
import { readPersistedMachine } from '../../../server/node/persisted-machine.js';
import { runningCluster } from '../../../server/process/run-file.js';
import { clusterArguments } from '../../flags/cluster-flags.js';
import { clusterSource } from './cluster-sources.js';
import { directorySource, fleetSources } from './data-sources.js';
import { engineSource } from './engine-source.js';
import type { KnownSecrets } from './known-secrets.js';
import { machineSources, nodeContainerSources } from './machine-sources.js';
import { collectOutput } from './collect-output.js';
import type { Source } from './source.js';

export interface BundleTarget {
  readonly data?: string;
  readonly fleet?: string;
  readonly kubeconfig?: string;
  readonly context?: string;
}

const DEFAULT_DATA = './.troupe';
const DEFAULT_FLEET_DATA = '/var/lib/troupe-machine';

/** A damaged fleet file must not prevent a bundle. */
function dataOf(fleet: FleetDirectory): string {
  try {
    return fleet.read().data;
  } catch {
    return DEFAULT_FLEET_DATA;
  }
}

/** Throws if `--fleet` names no file. */
function selectFleet({ data, fleet }: BundleTarget): FleetDirectory | undefined {
  const directory = new FleetDirectory(fleet ?? FLEET_FILE);
  if (fleet !== undefined && !directory.exists) throw new Error(`--fleet: ${fleet} does not exist`);
  if (fleet !== undefined || !directory.exists) return fleet === undefined ? undefined : directory;
  const isMeant = data === undefined ? !runningCluster(DEFAULT_DATA) : path.resolve(data) === dataOf(directory);
  return isMeant ? directory : undefined;
}

/** A separate process can be killed at the deadline. */
const doctorSource = (flags: readonly string[]): Source => ({
  name: 'doctor.json',
  async collect(collection) {
    const command = [process.execPath, ...process.execArgv, process.argv[1]!, 'doctor', ...flags, '--output', 'json'];
    return { kind: 'json', value: JSON.parse(await collectOutput(command, collection)) };
  },
});

const nodeContainerSource = (data: string): Source => ({
  name: 'node-container',
  async collect({ add }) {
    const [record, clusterId] = [readContainerRecord(data), knownClusterId(data)];
    if (record && clusterId) add(nodeContainerSources(nodeContainerName(clusterId), dockerHostOf(record.docker)));
    return undefined;
  },
});

export function bundleSources(target: BundleTarget, known: KnownSecrets): Source[] {
  const { kubeconfig, context } = target;
  const fleet = selectFleet(target);
  const data = fleet ? dataOf(fleet) : path.resolve(target.data ?? DEFAULT_DATA);
  const machine = readPersistedMachine(fleet ? path.join(data, 'node') : data);
  const local = fleet ? ['--fleet', fleet.file] : ['--data', data];
  const isRemote = (kubeconfig ?? context) !== undefined && !fleet && target.data === undefined;
  const hasEngine = (machine?.runtime ?? 'docker') === 'docker';
  return [
    ...machineSources([...(fleet ? ['troupe-machine'] : []), ...(hasEngine ? ['docker'] : [])]),
    ...(hasEngine ? [engineSource(machine?.docker)] : []),
    ...(fleet ? fleetSources(fleet, known) : []),
    directorySource(data),
    nodeContainerSource(data),
    doctorSource(isRemote ? clusterArguments(target) : local),
    clusterSource(
      isRemote
        ? target
        : { kubeconfig: kubeconfig ?? fleet?.kubeconfig ?? path.join(data, 'admin.kubeconfig'), context },
      known,
    ),
  ];
}
