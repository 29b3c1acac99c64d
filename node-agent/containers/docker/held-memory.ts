/** The memory that a container could not give back. */
import { CgroupUsage } from '../../kubelet-api/cgroup-usage.js';
import type { Engine } from './engine.js';
import { engineStats } from './stats.js';

/** The kernel is asked first, since Docker counts nothing for pods whose network isn't its own. Docker is asked where the machine is another. Throws RuntimeError. */
export async function heldMemoryOf(engine: Engine, id: string): Promise<number> {
  const { HostConfig, Id } = await engine.call((docker) => docker.getContainer(id).inspect());
  const counted = HostConfig.CgroupParent ? new CgroupUsage('/').container(HostConfig.CgroupParent, Id) : undefined;
  if (counted) return counted.workingSetBytes;
  const stats = await engine.call((docker) => docker.getContainer(id).stats({ stream: false, 'one-shot': true }));
  return engineStats(stats).usage.workingSetBytes;
}
