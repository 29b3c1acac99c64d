/** `kill pod`: a fault in the user's own application. It needs only the permissions to list and delete pods. */
import type { ClusterClient } from '../client/cluster-client.js';
import type { FaultResult } from '../schemas/chaos/faults-api.js';
import type { Pod } from '../schemas/meta/object.js';
import type { PodSelection } from './pod-selection.js';
import { describePods, selectPods } from './select-pods.js';

type Client = Pick<ClusterClient, 'get' | 'json'>;

/** With 0, the pod would be replaced while its containers still run, which a StatefulSet must not allow. */
const gracePeriodSeconds = 1;

/** Deletes running pods. Throws a one-line Error if no pod matches, or one could not be deleted. */
export async function killPods(
  client: Client,
  defaultNamespace: string,
  selection: PodSelection,
  random: { next(): number },
): Promise<FaultResult> {
  const pods = await selectPods(client, defaultNamespace, selection, random);
  const results = await Promise.allSettled(pods.map((pod) => deletePod(client, pod)));
  const deleted = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  const failure = results.find((result) => result.status === 'rejected')?.reason as Error | undefined;
  if (failure && deleted.length === 0) throw failure;
  if (failure) throw new Error(`only ${deleted.length} of ${pods.length} pods were deleted: ${failure.message}`);
  const described = describePods(pods, selection);
  return { ...described, messages: [...deleted, ...described.messages] };
}

async function deletePod(client: Client, { metadata: { namespace, name, uid } }: Pod): Promise<string> {
  const body = { gracePeriodSeconds, preconditions: { uid } };
  await client.json('DELETE', `/api/v1/namespaces/${namespace}/pods/${name}`, { body });
  return `pod ${namespace}/${name} deleted`;
}
