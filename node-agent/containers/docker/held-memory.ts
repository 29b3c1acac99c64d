/** Measures a container's working set: the memory that cannot be reclaimed. */
import { CgroupUsage } from '../../cgroups/cgroup-usage.js';
import type { Engine } from './engine.js';
import { engineStats } from './stats.js';

/**
 * Reads the cgroup first, because Docker reports no statistics for pods whose network it does not manage. Falls back to
 * Docker if the engine is on another machine. Throws RuntimeError.
 */
export async function heldMemoryOf(engine: Engine, id: string): Promise<number> {
  const { HostConfig, Id } = await engine.call((docker) => docker.getContainer(id).inspect());
  const [parent, runtimeName] = [HostConfig.CgroupParent, (await engine.isPodman()) ? 'podman' : 'docker'];
  const counted = parent ? new CgroupUsage('/').container(parent, Id, runtimeName) : undefined;
  if (counted) return counted.workingSetBytes;
  const stats = await engine.call((docker) => docker.getContainer(id).stats({ stream: false, 'one-shot': true }));
  return engineStats(stats).usage.workingSetBytes;
}
