/** Keeps a cluster from leaving its pods or volumes behind when DOCKER_HOST or DOCKER_CONTEXT selects another engine. */
import { type DockerAddress, dockerHostOf } from '../../node-agent/containers/docker-address.js';
import { nodeIdOf, readLayout } from '../distributed/layout.js';
import { knownClusterId } from '../node/cluster-id.js';
import { nodeContainerName, readContainerRecord } from '../node/container/container-record.js';
import { findEngineProblem } from '../node/runtimes/docker-engine.js';
import { hasAnyVolume, identifyEngine } from '../node/runtimes/docker-identity.js';
import type { Progress } from '../process/progress.js';
import { leaveRuntime } from './change-runtime.js';

/** The engine's volumes that hold the nodes' data. Empty if the node runs on this machine. */
function nodeVolumesOf(dataDirectory: string): string[] {
  const [clusterId = '', layout] = [knownClusterId(dataDirectory), readLayout(dataDirectory)];
  if (layout) return layout.nodes.map(({ name }) => nodeContainerName(nodeIdOf(clusterId, name)));
  return readContainerRecord(dataDirectory) ? [nodeContainerName(clusterId)] : [];
}

/** Throws a one-line Error, without any change, if the new engine lacks the nodes' volumes or the former one runs pods. */
export async function changeEngine(
  from: DockerAddress,
  to: DockerAddress,
  dataDirectory: string,
  progress: Progress,
): Promise<void> {
  const keep = `To keep the engine at ${dockerHostOf(from)}, unset DOCKER_HOST and DOCKER_CONTEXT`;
  const volumes = nodeVolumesOf(dataDirectory);
  if (volumes.length > 0) {
    if (await hasAnyVolume(to, volumes)) return;
    throw new Error(`the engine at ${dockerHostOf(to)} lacks this cluster's volumes. ${keep}`);
  }
  if ((await findEngineProblem(from)) !== undefined)
    return progress.print(`The engine at ${dockerHostOf(from)} does not respond; existing containers are left there.`);
  if ((await identifyEngine(from)) === (await identifyEngine(to))) return;
  await leaveRuntime(dataDirectory, 'Docker Engine', progress).catch(({ message }: Error) => {
    throw new Error(`${message}. ${keep}`);
  });
}
