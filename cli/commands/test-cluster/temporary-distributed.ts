/** Starts the distributed cluster of `troupe up --hosts` for one test run. */
import path from 'node:path';
import { DistributedCluster } from '../../../fleet/distributed/distributed-cluster.js';
import { planCluster } from '../../../fleet/distributed/plan-cluster.js';
import { routeFlags } from '../../../fleet/distributed/route-flags.js';
import type { SettingFlags } from '../../../schemas/fleet/settings.js';
import type { MachineOptions } from '../../../server/node/machine.js';
import { persistMachine } from '../../../server/node/persisted-machine.js';
import { processPorts } from '../../../server/process/process-ports.js';
import { Progress } from '../../../server/process/progress.js';
import { writeRunFile } from '../../../server/process/run-file.js';
import { defaultEdgePorts } from '../../cluster/node-location.js';
import { installDefinitions } from './install-definitions.js';
import { openLog } from './open-log.js';
import type { Definition } from '../../../chaos/test-cluster/read-definitions.js';
import { resolveRuntime } from './real-node.js';
import type { TestClusterOptions } from './test-cluster-options.js';

/** Throws a one-line Error, after stopping whatever was started. */
export async function startTemporaryDistributed(
  dataDirectory: string,
  options: TestClusterOptions,
  definitions: readonly Definition[],
): Promise<DistributedCluster> {
  const { hosts, nodes, runtime = 'simulated' } = options;
  const flags = flagsOf(options);
  routeFlags(flags);
  const progress = new Progress();
  const ports = processPorts(openLog(dataDirectory, options.logFile), progress);
  const machine: MachineOptions =
    runtime === 'simulated' ? { runtime, nodes: 1 } : await resolveRuntime(runtime, dataDirectory, progress);
  const addresses = { apiHost: '127.0.0.1', apiPorts: [0], edgePorts: defaultEdgePorts() };
  const request = { dataDirectory, cluster: 'troupe', hosts, nodes, machine, flags, ...addresses };
  const cluster = new DistributedCluster(await planCluster(request, ports.random, progress), ports);
  try {
    await cluster.claim();
    persistMachine(dataDirectory, machine);
    const unready = await cluster.start();
    if (unready.length > 0) throw new Error(`timed out waiting for ${unready.join(', ')} to be ready`);
    writeRunFile(dataDirectory, { url: cluster.url, runtime }); // For `troupe cluster` and `troupe status`.
    await installDefinitions(cluster.kubeconfigPath, definitions);
    return cluster;
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

function flagsOf(options: TestClusterOptions): SettingFlags {
  const values = {
    '--runtime': options.runtime,
    '--fast-replacement': 'off', // Tests of operators expect Kubernetes' timing.
    '--enable-admission-plugins': options.enableAdmissionPlugins,
    '--disable-admission-plugins': options.disableAdmissionPlugins,
    '--admission-control-config-file':
      options.admissionControlConfigFile && path.resolve(options.admissionControlConfigFile),
    '--disable-crd-bundles': options.disableCrdBundles,
  };
  return Object.fromEntries(
    Object.entries(values).flatMap(([flag, value]) => (value === undefined ? [] : [[flag, [value]]])),
  );
}
