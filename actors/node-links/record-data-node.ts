/** Records on the ReplicaSet of a stack's single replica which node has its data without a claim. */
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import { controllerOf, keyOf, type Pod, type ReplicaSet } from '../../schemas/meta/object.js';
import { stackAnnotations } from '../../schemas/stacks/stack-labels.js';
import { dataNodeOf, isSingleReplica } from '../../schemas/stacks/undeclared-volumes.js';
import { ServiceUnavailableError, StatusError } from '../../schemas/errors.js';

/** `pod` is running. One that was sent to the data and does not need it frees its successors. Idempotent. */
export async function recordDataNode(client: ResourceClient, pod: Pod, hasData: boolean): Promise<void> {
  const owner = controllerOf(pod);
  if (owner?.kind !== 'ReplicaSet' || !(hasData || dataNodeOf(pod))) return;
  const node = hasData ? pod.spec.nodeName! : '';
  const update = client.update<ReplicaSet>(
    'replicasets.apps',
    keyOf(pod.metadata.namespace, owner.name),
    owner.uid,
    (set) => {
      if (!isSingleReplica(set) || dataNodeOf(set) === node) return undefined;
      const annotations = { ...set.metadata.annotations, [stackAnnotations.dataNode]: node };
      return { ...set, metadata: { ...set.metadata, annotations } };
    },
  );
  // The agent takes other errors for a verdict on its pod, and retries after this one.
  await update.catch((error: Error) => {
    if (error instanceof StatusError && error.code < 500 && error.code !== 429) return;
    throw new ServiceUnavailableError(error.message);
  });
}
