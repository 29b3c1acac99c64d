/** Finds the faults that pods list in their status, from any client, and ends them. */
import type { ClusterClient } from '../client/cluster-client.js';
import { listPaged } from '../client/list-all.js';
import { type ActivePodFault, activePodFaults } from '../schemas/chaos/active-pod-faults.js';
import { POD_FAULTS_PATH } from '../schemas/chaos/pod-faults-api.js';
import type { Pod } from '../schemas/meta/object.js';

export interface ListedFault extends ActivePodFault {
  readonly pod: Pod;
}

/** Without `namespace`, it reads all pods, a page at a time. */
export async function listPodFaults(
  client: ClusterClient,
  namespace: string | undefined,
  nowMs: number,
): Promise<ListedFault[]> {
  const faults: ListedFault[] = [];
  for await (const pod of listPaged<Pod>(client, namespace ? `/api/v1/namespaces/${namespace}/pods` : '/api/v1/pods'))
    faults.push(...activePodFaults(pod, nowMs).map((fault) => ({ ...fault, pod })));
  return faults;
}

/** Returns a line for the user. Rejects with one that names the pod. */
export async function endListedFault(client: ClusterClient, { pod, id, action }: ListedFault): Promise<string> {
  const { namespace, name, uid } = pod.metadata;
  const query = { namespace, pod: name, uid, id, node: pod.spec.nodeName };
  await client.json('DELETE', POD_FAULTS_PATH, { query }).catch(({ message }: Error) => {
    throw new Error(`pod ${namespace}/${name}: ${message}`);
  });
  return `pod ${namespace}/${name}: ended ${action}`;
}
