/** `troupe down` for a cluster whose node runs in a container. The counterpart of NodeCleanup. */
import type { DockerAddress } from '../../node-agent/containers/docker-address.js';
import { nodesInDocker, removeClusterFromDocker } from '../../node-agent/containers/docker-cleanup.js';
import { performRootTask } from '../../node-agent/root-work/root-tasks.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { knownClusterId } from '../node/cluster-id.js';
import { NodeContainers } from '../node/container/node-containers.js';
import { NODE_IMAGE } from '../node/container/node-image.js';
import { runNodeProcess } from '../node/container/node-process.js';
import { findEngineProblem } from '../node/runtimes/docker-engine.js';
import { displayPath } from '../process/command-line.js';
import type { Progress } from '../process/progress.js';
import { findRunningOriginal } from './twin-cluster.js';

export class ContainerNodeCleanup {
  /** The data directory has no files of pods, so this needs no privileges. */
  readonly asRoot = performRootTask;

  constructor(
    private readonly docker: DockerAddress,
    private readonly dataDirectory: string,
    private readonly progress: Progress,
  ) {}

  /** Removes the pods and the node's containers. `purges` skips the graceful termination, and deletes the volume. */
  async remove(mustAnswer: boolean, purges: boolean): Promise<void> {
    const { docker, dataDirectory, progress } = this;
    const [clusterId, twin] = [knownClusterId(dataDirectory), findRunningOriginal(dataDirectory)];
    if (clusterId === undefined) return;
    if (twin !== undefined)
      return progress.print(
        `Left the containers running: they belong to ${displayPath(twin)}, of which this directory is a copy.`,
      );
    const reason = await findEngineProblem(docker);
    if (reason !== undefined && mustAnswer)
      throw new Error(
        `${reason}, so this cluster's containers cannot be removed. Start Docker and try again, or add --yes to delete the data anyway`,
      );
    if (reason !== undefined) return progress.print(`Skipped removing containers: ${reason}.`);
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
    await progress.step("Removing the node's container", () => containers.remove(purges));
    progress.print(
      purges
        ? `Kept the image ${NODE_IMAGE} for other clusters; \`docker rmi ${NODE_IMAGE}\` deletes it.`
        : `Persistent volumes and logs are kept in the Docker volume ${containers.name}.`,
    );
  }

  close(): void {}
}
