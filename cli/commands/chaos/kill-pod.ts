/** `kill pod`: a fault in the user's own application. It needs only the permissions to list and delete pods. */
import type { ClusterClient } from '../../../client/cluster-client.js';
import type { FaultResult } from '../../../schemas/chaos/faults-api.js';
import { selectPods } from './select-pods.js';

/** With 0, the pod would be replaced while its containers still run, which a StatefulSet must not allow. */
const gracePeriodSeconds = 1;

/** Deletes one running pod. Throws a one-line Error if no pod matches. */
export async function killPod(
  client: Pick<ClusterClient, 'get' | 'json'>,
  defaultNamespace: string,
  select: string,
  random: { next(): number },
): Promise<FaultResult> {
  const [pod] = await selectPods(client, defaultNamespace, { what: 'pod', select }, random);
  const { namespace, name, uid } = pod!.metadata;
  const pods = `/api/v1/namespaces/${namespace}/pods`;
  await client.json('DELETE', `${pods}/${name}`, { body: { gracePeriodSeconds, preconditions: { uid } } });
  return { target: 'pod', name: `${namespace}/${name}`, messages: [`pod ${namespace}/${name} deleted`] };
}
