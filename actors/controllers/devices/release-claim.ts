/** Removes the reservations of pods that are done, deallocates a claim after the last, and lets it be deleted. */
import { CLAIM_FINALIZER, RESOURCE_CLAIMS } from '../../../schemas/kinds/devices/claims-of-pod.js';
import type { ResourceClaim } from '../../../schemas/kinds/devices/resource-claim.js';
import { keyOfObject, type Pod } from '../../../schemas/meta/object.js';
import type { View } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { unlessGone } from '../write-errors.js';
import { consumersOf, isDone, ownerOf, type PodReference } from './claim-views.js';

interface Dependencies {
  readonly client: ResourceClient;
  readonly pods: View<Pod>;
}

const isProtected = ({ metadata }: ResourceClaim): boolean => metadata.finalizers?.includes(CLAIM_FINALIZER) ?? false;

/** A pod that the view lacks may be new, so its absence is confirmed. */
async function findPod({ key, uid }: PodReference, { client, pods }: Dependencies): Promise<Pod | undefined> {
  const cached = pods.get(key);
  const pod = cached?.metadata.uid === uid ? cached : ((await client.read('pods', key))?.object as Pod | undefined);
  return pod?.metadata.uid === uid ? pod : undefined;
}

/** Returns undefined if nothing changes. */
function statusWithout(claim: ResourceClaim, gone: ReadonlySet<string>): ResourceClaim['status'] | undefined {
  const { reservedFor = [], ...status } = claim.status ?? {};
  const left = reservedFor.filter(({ uid }) => !gone.has(uid));
  const isReleased = left.length < reservedFor.length;
  if (left.length > 0) return isReleased ? { ...status, reservedFor: left } : undefined;
  const isDue = isReleased || claim.metadata.deletionTimestamp !== undefined;
  if (isDue && status.allocation && isProtected(claim)) return {};
  return isReleased ? status : undefined;
}

/** Idempotent. */
export async function releaseClaim(claim: ResourceClaim, deps: Dependencies): Promise<void> {
  const { client } = deps;
  const [key, { uid, deletionTimestamp }] = [keyOfObject(claim), claim.metadata];
  const gone = new Set<string>();
  for (const consumer of consumersOf(claim)) {
    const pod = await findPod(consumer, deps);
    if (!pod || isDone(pod)) gone.add(consumer.uid);
  }
  if (gone.size > 0 || deletionTimestamp) {
    await client.updateStatus<ResourceClaim>(RESOURCE_CLAIMS, key, uid, (now) => statusWithout(now, gone));
    // The cache may not have that write yet.
    const latest = (await client.read(RESOURCE_CLAIMS, key))?.object as ResourceClaim | undefined;
    if (latest?.metadata.uid === uid && isProtected(latest) && !latest.status?.allocation) {
      const finalizers = latest.metadata.finalizers!.filter((name) => name !== CLAIM_FINALIZER);
      await client.replace(RESOURCE_CLAIMS, { ...latest, metadata: { ...latest.metadata, finalizers } });
    }
  }
  // A finished pod may stay for long, and its claim counts against quota. That of a deleted pod is garbage-collected.
  const owner = ownerOf(claim);
  const pod = owner && deps.pods.get(owner.key);
  const isUnused = (claim.status?.reservedFor?.length ?? 0) === gone.size;
  if (isUnused && !deletionTimestamp && pod && pod.metadata.uid === owner.uid && isDone(pod))
    await unlessGone(client.delete(RESOURCE_CLAIMS, key, { preconditions: { uid } }));
}
