/** Saves the VOLUME paths of a stack's Job that an earlier release left to Docker, which deletes them with the container. */
import type { ContainerRuntime, ContainerState } from '../../../../node-agent/containers/container-runtime.js';
import type { PodVolumes } from '../../../../node-agent/volumes/pod-volumes.js';
import { directoryNameOf } from '../../../../node-agent/volumes/unclaimed-names.js';

/** Copies them into their pod's directories, unless those have data. The containers must have stopped. Idempotent. */
export async function saveEngineVolumes(
  runtime: ContainerRuntime,
  volumes: Pick<PodVolumes, 'createPodDirectory' | 'fill'>,
  containers: readonly ContainerState[],
): Promise<void> {
  const newestFirst = containers.toSorted((a, b) => b.attempt - a.attempt);
  for (const container of newestFirst.filter(({ id, kind }) => id && kind === 'main')) {
    const pod = { metadata: container.pod, spec: { containers: [] } };
    for (const { path, read } of (await runtime.listAnonymousVolumes?.(container.id)) ?? []) {
      const directory = await volumes.createPodDirectory(container.pod.uid, directoryNameOf(container, path));
      await volumes.fill(pod, path, directory, async (into) => into(await read()));
    }
  }
}
