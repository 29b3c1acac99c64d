/** Removes a cluster's pods from a Docker Engine. A user without root gets a helper container for their files. */
import type { DockerAddress } from '../../node-agent/containers/docker-address.js';
import { nodesInDocker, removeClusterFromDocker } from '../../node-agent/containers/docker-cleanup.js';
import { DockerRuntime } from '../../node-agent/containers/docker-runtime.js';
import { ContainedRoot } from '../../node-agent/root-work/contained-root.js';
import { performRootTask, type RootWork } from '../../node-agent/root-work/root-tasks.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { isSystemEngine, resolveDockerAddress } from '../node/runtimes/docker-address.js';
import { findEngineProblem } from '../node/runtimes/docker-engine.js';
import type { RuntimeCleanup } from './runtime-cleanup.js';

export function dockerCleanup(persisted: DockerAddress | undefined, clusterId: string): RuntimeCleanup {
  const [docker, clock] = [persisted ?? resolveDockerAddress(), new SystemClock()];
  let root: ContainedRoot | undefined;
  const asRoot: RootWork = (task) => (root ? root.run(task) : performRootTask(task));
  return {
    title: 'Docker',
    usesSystemLogs: isSystemEngine(docker),
    async reach() {
      const problem = await findEngineProblem(docker);
      if (problem === undefined && process.geteuid?.() !== 0) root = new ContainedRoot({ docker, clusterId, clock });
      return problem;
    },
    asRoot,
    nodeNames: () => nodesInDocker(docker, clusterId, clock),
    openDriver: (nodeName) => new DockerRuntime({ docker, nodeName, clusterId, clock, logger: silentLogger, asRoot }),
    removeAll: async () => ({ ...(await removeClusterFromDocker({ docker, clusterId, clock, asRoot })) }),
    close: () => root?.stop(),
  };
}
