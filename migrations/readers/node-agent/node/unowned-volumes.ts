/** Earlier releases recorded no owners for the volumes of a stack's pods. */
import type { Pod } from '../../../../schemas/meta/object.js';

/** Call it before the agent connects: a pod that was deleted meanwhile would be removed with its data. Idempotent. */
export async function recordMissingOwners(
  savedPods: readonly Pod[],
  recordOwner: (pod: Pod) => Promise<void>,
): Promise<void> {
  for (const pod of savedPods) await recordOwner(pod);
}
