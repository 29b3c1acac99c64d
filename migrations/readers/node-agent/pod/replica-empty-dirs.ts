/** Earlier releases mounted the emptyDir of a replica's anonymous volume itself, which is deleted with its pod. */
import type { UnclaimedVolumes } from '../../../../node-agent/volumes/unclaimed-volumes.js';
import { directoryNameOf } from '../../../../node-agent/volumes/unclaimed-names.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import { replicaMountsOf } from '../../../../schemas/stacks/undeclared-volumes.js';

/** Moves the data to the directories that outlive the pod. Idempotent. */
export async function adoptReplicaEmptyDirs(unclaimed: Pick<UnclaimedVolumes, 'adopt'>, pod: Pod): Promise<void> {
  for (const { name, mountPath } of replicaMountsOf(pod.spec))
    await unclaimed.adopt(pod.metadata.uid, name, directoryNameOf(pod.spec.containers[0]!, mountPath));
}
