/** Removes a node that runs in a container from its engine. */
import type { DockerAddress } from '../../../node-agent/containers/docker-address.js';
import { nodesInDocker, removeClusterFromDocker } from '../../../node-agent/containers/docker-cleanup.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import type { Progress } from '../../process/progress.js';
import { NodeContainers } from './node-containers.js';
import { runNodeProcess } from './node-process.js';

/** Removes a node's pods and containers. `purges` skips the graceful termination, and deletes the volume. Idempotent. */
export async function removeContainerNode(
  docker: DockerAddress,
  clusterId: string,
  purges: boolean,
  progress: Pick<Progress, 'print'>,
): Promise<void> {
  const clock = new SystemClock();
  const containers = new NodeContainers(docker, clusterId, clock);
  if ((await containers.exist()) || (await nodesInDocker(docker, clusterId, clock)).length > 0) {
    const isUsable = await containers.ensure(progress).then(
      () => true,
      (error: Error) => progress.print(`Removing pods without terminating them gracefully: ${error.message}`),
    );
    if (isUsable) await runNodeProcess(containers, purges ? 'kill-pods' : 'stop-pods', progress);
  }
  await removeClusterFromDocker({ docker, clusterId, clock, asRoot: async () => {} });
  await containers.remove(purges);
}
