/** Freezes the pods that mount some volumes. */
import { type CgroupFreezer, FreezeExpiredError } from '../../../node-agent/cgroups/cgroup-freezer.js';
import { podCgroupParent } from '../../../node-agent/cgroups/cgroup-parent.js';
import type { AgentView } from '../../../node-agent/node/agent-features.js';
import { qosOf } from '../../../node-agent/pod/oom-score.js';
import type { PodWorker } from '../../../node-agent/pod/pod-worker.js';
import { usedVolumes } from '../../../node-agent/volumes/used-volumes.js';
import { overlaps } from '../../../schemas/backups/host-paths.js';
import { outsideMountsOf } from '../../../schemas/backups/workload-needs.js';
import { claimNameOf } from '../../../schemas/kinds/pod/pod-claims.js';
import type { VolumeDirectory } from '../../../schemas/messages/node-link.js';

export interface LocalVolume extends VolumeDirectory {
  readonly path: string;
  readonly hostPath?: string | undefined;
  /** What the copier gets in place of `path`. */
  readonly copierArgument?: string;
  /** The name of its copy, and so of its snapshot's top entry. By default, the last part of `path`. */
  readonly copyName?: string;
}

/** Something that was not frozen may have written to the volumes. Another attempt can succeed. */
export class DisturbedError extends Error {
  override readonly name = 'DisturbedError';
}

/** The names under which the pod mounts the volume's claim. */
export const volumeNamesOf = ({ pod }: PodWorker, { namespace, claim }: VolumeDirectory): string[] =>
  usedVolumes(pod).flatMap((one) =>
    pod.metadata.namespace === namespace && claimNameOf(pod, one) === claim ? one.name : [],
  );

/** Resolves with the length of the pause in milliseconds, if no pod with one of the volumes ran during `work`. */
export async function whilePaused(
  agent: AgentView,
  freezer: CgroupFreezer,
  volumes: readonly LocalVolume[],
  limitMs: number,
  work: () => Promise<void>,
): Promise<number> {
  const cgroups = findCgroups(agent, freezer, volumes);
  const containersOf = (found: typeof cgroups) => [...found.keys()].flatMap((one) => [one.uid, ...one.runningIds]);
  const known = new Set(containersOf(cgroups));
  const checkedWork = async () => {
    await work();
    if (containersOf(findCgroups(agent, freezer, volumes)).some((id) => !known.has(id)))
      throw new DisturbedError('a container that mounts the claim started during the copy');
  };
  if (cgroups.size === 0) return checkedWork().then(() => 0);
  const resumptions = [...cgroups.keys()].map((worker) => worker.suspendProbes());
  try {
    return await freezer.whileFrozen([...cgroups.values()], limitMs, checkedWork);
  } catch (error) {
    if (!(error instanceof FreezeExpiredError)) throw error;
    throw new Error(`the pause exceeded the BackupPolicy's pauseLimitSeconds of ${limitMs / 1000}`);
  } finally {
    for (const resume of resumptions) resume();
  }
}

/** No backup pauses the pods of another namespace. If one of them writes during the copy, the copier notices. */
function writesTo({ pod }: PodWorker, namespace: string, hostPath: string): boolean {
  const mounts = pod.metadata.namespace === namespace ? outsideMountsOf(pod.spec) : [];
  return mounts.some(({ kind, name, isReadOnly }) => kind === 'HostPath' && !isReadOnly && overlaps(name, hostPath));
}

/** A pod's cgroup exists before its first container does, and also freezes containers that join it later. */
function findCgroups(
  agent: AgentView,
  freezer: CgroupFreezer,
  volumes: readonly LocalVolume[],
): Map<PodWorker, string> {
  const cgroups = new Map<PodWorker, string>();
  for (const worker of agent.pods()) {
    const mounts = (volume: LocalVolume) =>
      volume.hostPath
        ? writesTo(worker, volume.namespace, volume.hostPath)
        : volumeNamesOf(worker, volume).length > 0 || [...worker.volumePaths.values()].includes(volume.path);
    if (worker.stopped || !volumes.some(mounts)) continue;
    const parent = podCgroupParent(agent.machine.cgroupDriver, qosOf(worker.pod), worker.uid);
    if (parent !== undefined && freezer.canFreeze(parent)) cgroups.set(worker, parent);
    else if (worker.runningIds.length > 0) throw new Error(`the node has no cgroup freezer for pod ${worker.key}`);
  }
  return cgroups;
}
