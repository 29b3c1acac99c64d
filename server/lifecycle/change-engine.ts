/** Keeps a cluster from leaving its pods or volumes behind when DOCKER_HOST or DOCKER_CONTEXT selects another engine. */
import { type DockerAddress, dockerHostOf } from '../../node-agent/containers/docker-address.js';
import { Engine } from '../../node-agent/containers/docker/engine.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { readContainerRecord } from '../node/container/container-record.js';
import { findEngineProblem } from '../node/runtimes/docker-engine.js';
import { assertRuntimeCanChange } from './change-runtime.js';

/** Podman reports no stable ID, so its storage identifies it. */
async function identify(docker: DockerAddress): Promise<string> {
  const engine = new Engine(docker, new SystemClock());
  const info: { ID?: string; Name?: string; DockerRootDir?: string } = await engine.call((api) => api.info());
  return [(await engine.isPodman()) ? info.Name : info.ID, info.DockerRootDir].join();
}

/** Throws a one-line Error. A former engine that does not respond runs nothing, as far as anyone can tell. */
export async function assertEngineCanChange(
  from: DockerAddress,
  to: DockerAddress,
  dataDirectory: string,
): Promise<void> {
  if ((await findEngineProblem(from)) !== undefined || (await identify(from)) === (await identify(to))) return;
  const keep = `To keep the engine at ${dockerHostOf(from)}, unset DOCKER_HOST and DOCKER_CONTEXT`;
  if (readContainerRecord(dataDirectory))
    throw new Error(`cannot change to the engine at ${dockerHostOf(to)}, which lacks the node's volumes. ${keep}`);
  await assertRuntimeCanChange(dataDirectory).catch(({ message }: Error) => {
    throw new Error(`${message}. ${keep}`);
  });
}
