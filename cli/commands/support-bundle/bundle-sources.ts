/** Decides which cluster a bundle is about, and lists its sources. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { type FoundCluster, findCluster, requireDefaultDirectory } from '../../../client/find-cluster.js';
import { dockerHostOf } from '../../../node-agent/containers/docker-address.js';
import { knownClusterId } from '../../../server/node/cluster-id.js';
import { nodeContainerName, readContainerRecord } from '../../../server/node/container/container-record.js';
import { readPersistedMachine } from '../../../server/node/persisted-machine.js';
import { describeRunningClusters, isDefaultClusterRunning } from '../../cluster/describe-clusters.js';
import { isLocal, requireLocal } from '../../cluster/require-cluster.js';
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

const OWN_PLACES: readonly FoundCluster['place'][] = ['flag', 'fleet', 'workingDirectory'];
const DEFAULT_FLEET_DATA = '/var/lib/troupe-machine';

/** A damaged fleet file must not prevent a bundle. */
function dataOf(fleet: FleetDirectory): string {
  try {
    return fleet.read().data;
  } catch {
    return DEFAULT_FLEET_DATA;
  }
}

/**
 * Finds the cluster whose files are collected. A bundle without one is useful after a failed start, but would mislead
 * while another cluster runs. Throws then, and if `--fleet` names no file.
 */
function findSubject({ data, fleet, kubeconfig, context }: BundleTarget): FoundCluster | undefined {
  if (fleet !== undefined && !existsSync(fleet)) throw new Error(`--fleet: ${fleet} does not exist`);
  const prefersFleet = fleet !== undefined || !isDefaultClusterRunning();
  const found = findCluster({ data, fleet }, prefersFleet ? ['fleet', 'workingDirectory'] : ['workingDirectory']);
  // The flags may select another cluster than the search.
  if ((kubeconfig ?? context) !== undefined) return found && OWN_PLACES.includes(found.place) ? found : undefined;
  return found ?? (describeRunningClusters() === undefined ? undefined : requireLocal(found));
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
  const found = findSubject(target);
  const fleet = found?.fleet === undefined ? undefined : new FleetDirectory(found.fleet);
  const data = fleet ? dataOf(fleet) : (found?.data ?? path.resolve(requireDefaultDirectory()));
  const machine = readPersistedMachine(fleet ? path.join(data, 'node') : data);
  const local = fleet ? ['--fleet', fleet.file] : ['--data', data];
  const isNamed = (kubeconfig ?? context) !== undefined && !fleet && target.data === undefined;
  const isRemote = isNamed || (found !== undefined && !isLocal(found));
  const hasEngine = (machine?.runtime ?? 'docker') === 'docker';
  return [
    ...machineSources([...(fleet ? ['troupe-machine'] : []), ...(hasEngine ? ['docker'] : [])]),
    ...(hasEngine ? [engineSource(machine?.docker)] : []),
    ...(fleet ? fleetSources(fleet, known) : []),
    directorySource(data),
    nodeContainerSource(data),
    doctorSource(isRemote ? clusterArguments(target) : local),
    clusterSource(isRemote ? target : { kubeconfig: kubeconfig ?? fleet?.kubeconfig, data, context }, known),
  ];
}
