/**
 * Removes everything that one cluster has in a Docker Engine, without knowing its nodes or pods. Used to tear down a
 * cluster.
 */
import type { Clock } from '../../runtime/process/clock.js';
import type { RootWork } from '../root-work/root-tasks.js';
import type { DockerAddress } from './docker-address.js';
import { Engine } from './docker/engine.js';
import type { DockerInfo } from './docker/host-info.js';
import { labels } from './docker/identity.js';
import { needsCgroupRemoval } from '../cgroups/pod-cgroup.js';
import { removeForcibly } from './docker/remove.js';

export interface Removed {
  readonly containers: number;
  readonly sandboxes: number;
  readonly networks: number;
}

/** Returns the names of this cluster's nodes that have containers in the engine. Throws RuntimeError. */
export async function nodesInDocker(docker: DockerAddress, clusterId: string, clock: Clock): Promise<string[]> {
  const filters = { label: [`${labels.cluster}=${clusterId}`] };
  const found = await new Engine(docker, clock).call((engine) => engine.listContainers({ filters }));
  return [...new Set(found.flatMap(({ Labels }) => Labels[labels.node] ?? []))];
}

/**
 * Kills and removes all containers with their anonymous volumes, then the sandboxes, which hold their network.
 * Idempotent. Throws RuntimeError.
 */
export async function removeClusterFromDocker(options: {
  docker: DockerAddress;
  clusterId: string;
  clock: Clock;
  asRoot: RootWork;
}): Promise<Removed> {
  const engine = new Engine(options.docker, options.clock);
  const filters = { label: [`${labels.cluster}=${options.clusterId}`] };
  const found = await engine.call((docker) => docker.listContainers({ all: true, filters }));
  const sandboxes = found.filter(({ Labels }) => Labels[labels.type] === 'sandbox');
  const containers = found.filter(({ Labels }) => Labels[labels.type] !== 'sandbox');
  // The root helper container of a non-root agent may be removing itself at this moment.
  const remove = ({ Id }: { Id: string }) => removeForcibly(engine, Id);
  await Promise.all(containers.map(remove));
  await Promise.all(
    sandboxes.map(async (sandbox) => {
      const known = await engine.find((docker) => docker.getContainer(sandbox.Id).inspect());
      await remove(sandbox);
      const parent = known?.HostConfig.CgroupParent;
      if (needsCgroupRemoval(parent)) await options.asRoot({ kind: 'cgroup', parent }).catch(() => {});
    }),
  );
  const { CgroupDriver }: DockerInfo = await engine.call((docker) => docker.info());
  if (CgroupDriver === 'systemd') await options.asRoot({ kind: 'remove-slices' }).catch(() => {});
  const networks = await engine.call((docker) => docker.listNetworks({ filters }));
  for (const { Id } of networks) await engine.call((docker) => docker.getNetwork(Id).remove()).catch(ignoreNotFound);
  return { containers: containers.length, sandboxes: sandboxes.length, networks: networks.length };
}

function ignoreNotFound(error: unknown): void {
  if ((error as { kind?: string }).kind !== 'not-found') throw error;
}
