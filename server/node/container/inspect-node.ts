/** What commands need to know about a node that runs in a container. Each function throws a one-line Error. */
import { Engine } from '../../../node-agent/containers/docker/engine.js';
import type { DockerInfo } from '../../../node-agent/containers/docker/host-info.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { Progress } from '../../process/progress.js';
import { knownClusterId } from '../cluster-id.js';
import type { ContainerRecord } from './container-record.js';
import { NodeContainers } from './node-containers.js';
import { runNodeProcess } from './node-process.js';

/** The host name of the engine's machine, after which the node is named. */
export async function findEngineName({ docker }: ContainerRecord): Promise<string> {
  const info: DockerInfo = await new Engine(docker, new SystemClock()).call((api) => api.info());
  return info.Name ?? 'node';
}

export async function listVolumeDirectories({ docker }: ContainerRecord, dataDirectory: string): Promise<string[]> {
  const containers = new NodeContainers(docker, knownClusterId(dataDirectory)!, new SystemClock());
  return JSON.parse(await runNodeProcess(containers, 'list-volumes', new Progress()));
}
