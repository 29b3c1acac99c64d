/** The Docker Engine in which a distributed cluster runs its nodes, and if necessary its servers. */
import type { DockerAddress } from '../../../node-agent/containers/docker-address.js';
import { Engine } from '../../../node-agent/containers/docker/engine.js';
import { ensurePauseImage } from '../../../node-agent/containers/docker/pause-image.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import type { EnginePart, PartEvents } from '../../distributed/part-events.js';
import type { Progress } from '../../process/progress.js';
import { findEngineProblem } from '../runtimes/docker-engine.js';
import { DistributedNode, type DistributedNodeDependencies } from './distributed-node.js';
import { NodeContainers } from './node-containers.js';
import { packNodeFiles } from './node-files.js';
import { ensureNodeImage, ensureServersImage } from './node-image.js';
import { inspectEngine } from './prepare-container-node.js';
import { removeContainerNode } from './remove-container-node.js';
import { type ServerCommand, startServerContainer } from './server-container.js';

export class PartEngine {
  /** All nodes share one copy. */
  #nodeFiles: Buffer | undefined;

  private constructor(
    private readonly docker: DockerAddress,
    private readonly engine: Engine,
    readonly memoryBytes: number,
  ) {}

  /** Throws a one-line Error if the engine does not answer, or cannot run nodes. */
  static async open(docker: DockerAddress): Promise<PartEngine> {
    const problem = await findEngineProblem(docker);
    if (problem !== undefined) throw new Error(`${problem}, but parts of this cluster run there: start Docker`);
    const engine = new Engine(docker, new SystemClock());
    const { MemTotal } = await inspectEngine(engine, 'start with --runtime simulated');
    return new PartEngine(docker, engine, MemTotal);
  }

  /** Nodes that start at once would each create them. */
  async ensureImages(withServers: boolean, progress: Progress): Promise<void> {
    await (withServers ? ensureServersImage : ensureNodeImage)(this.engine, progress);
    await ensurePauseImage(this.engine);
  }

  startServer(clusterId: string, server: ServerCommand, events: PartEvents): EnginePart {
    return startServerContainer(this.engine, clusterId, server, events);
  }

  openNode(nodeId: string, deps: DistributedNodeDependencies): DistributedNode {
    this.#nodeFiles ??= packNodeFiles();
    return new DistributedNode(new NodeContainers(this.docker, nodeId, deps.clock, this.#nodeFiles), deps);
  }

  /** Also deletes its volume. Idempotent. */
  purgeNode(nodeId: string, progress: Pick<Progress, 'print'>): Promise<void> {
    return removeContainerNode(this.docker, nodeId, true, progress);
  }
}
