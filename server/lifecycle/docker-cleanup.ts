/**
 * Removes a cluster's containers and networks from Docker, and helps to remove its pods' files, which may be owned by
 * root.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { DockerAddress } from '../../node-agent/containers/docker-address.js';
import { removeClusterFromDocker } from '../../node-agent/containers/docker-cleanup.js';
import { ContainedRoot } from '../../node-agent/root-work/contained-root.js';
import { performRootTask, type RootWork } from '../../node-agent/root-work/root-tasks.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { resolveDockerAddress } from '../node/docker-address.js';
import { knownClusterId } from '../node/cluster-id.js';
import { displayPath } from '../process/command-line.js';
import { findEngineProblem } from '../node/docker-engine.js';
import { readPersistedMachine } from '../node/persisted-machine.js';
import { removeCollectorLogs } from '../node/log-roots.js';
import { uninstallIngressProxy } from '../node/machine-ingress-proxy.js';
import { removeFirewallOf } from '../node/machine-firewall.js';
import { removeNetworkOf } from '../node/machine-network.js';
import type { Progress } from '../process/progress.js';
import { findRunningOriginal } from './twin-cluster.js';

export class DockerCleanup {
  private readonly clock = new SystemClock();
  #root: ContainedRoot | undefined;

  constructor(
    private readonly dataDirectory: string,
    private readonly progress: Progress,
    /** No agent can have the log archive open. In a directory of `troupe node`, one may. */
    private readonly ownsArchive = existsSync(path.join(dataDirectory, 'admin.kubeconfig')),
  ) {}

  /** Runs a file operation as root. Use it after `remove`. */
  readonly asRoot: RootWork = (task) => (this.#root ? this.#root.run(task) : performRootTask(task));

  /**
   * Removes containers and networks, after terminating pods gracefully unless `kills` is set. If the engine is
   * unreachable they are left in place; `mustAnswer` makes that an error, so that the caller does not go on to delete
   * the ID that finds them.
   */
  async remove(mustAnswer: boolean, kills: boolean): Promise<void> {
    const [clusterId, persisted] = [knownClusterId(this.dataDirectory), readPersistedMachine(this.dataDirectory)];
    // Agents of real nodes write agent.json. Older versions left no other record of the runtime.
    const hadNone = persisted && !persisted.docker && !existsSync(path.join(this.dataDirectory, 'agent.json'));
    if (!clusterId || hadNone) return;
    const twin = findRunningOriginal(this.dataDirectory);
    if (twin !== undefined)
      return this.progress.print(
        `Left the containers running: they belong to ${displayPath(twin)}, of which this directory is a copy.`,
      );
    const docker = persisted?.docker ?? resolveDockerAddress();
    const reason = await findEngineProblem(docker);
    if (reason === undefined) return this.#removeFrom(docker, clusterId, kills);
    if (persisted && mustAnswer)
      throw new Error(
        `${reason}, so this cluster's containers cannot be removed. Start Docker and try again, or add --yes to delete the data anyway`,
      );
    this.progress.print(`Skipped removing containers: ${reason}.`);
    if (kills) await this.#removeFirewall(clusterId); // The ID that finds the rules is about to be deleted.
  }

  #removeFirewall(clusterId: string): Promise<void> {
    return removeFirewallOf(this.dataDirectory, clusterId).catch(({ message }: Error) =>
      this.progress.print(`Warning: ${message}.`),
    );
  }

  close(): void {
    this.#root?.stop();
  }

  async #removeFrom(docker: DockerAddress, clusterId: string, kills: boolean): Promise<void> {
    const { clock, progress, asRoot, dataDirectory, ownsArchive } = this;
    if (process.geteuid?.() !== 0) this.#root = new ContainedRoot({ docker, clusterId, clock });
    if (!kills) {
      const { terminatePods } = await import('./pod-shutdown.js');
      await terminatePods({ docker, clusterId, clock, asRoot, progress, dataDirectory, ownsArchive });
    }
    const removed = await progress.step('Removing containers', () =>
      removeClusterFromDocker({ docker, clusterId, clock, asRoot }),
    );
    await uninstallIngressProxy(this.dataDirectory);
    await removeNetworkOf(this.dataDirectory, clusterId);
    await this.#removeFirewall(clusterId);
    await removeCollectorLogs(docker, this.dataDirectory);
    const counts = Object.entries(removed).filter(([, count]) => count > 0);
    if (counts.length > 0) progress.print(`Removed ${counts.map(([what, count]) => `${count} ${what}`).join(', ')}.`);
  }
}
