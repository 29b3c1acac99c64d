/** Asks admission about a pod that a team wrote, without the exemptions that an administrator may have. */
import { type ClusterClient, commandError } from '../../../../client/cluster-client.js';
import { ApiRequests } from '../../../../client/transport/api-requests.js';
import { retryRequests } from '../../../../client/retry-requests.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';

/** It creates the teams' pods, so its role lets it do that in every namespace. */
const impersonation = { 'impersonate-user': 'system:serviceaccount:kube-system:replicaset-controller' };

/** Returns the pod as admission has changed it, and stores nothing. Throws ServerError if it is refused. */
export async function tryPod(client: ClusterClient, namespace: string, pod: object): Promise<KubeObject> {
  const { endpoint, userAgent } = client.requests;
  const requests = new ApiRequests(async () => ({ ...(await endpoint()), impersonation }), userAgent);
  const path = `/api/v1/namespaces/${namespace}/pods?dryRun=All`;
  try {
    return await retryRequests(() =>
      requests.json<KubeObject>('POST', path, { body: pod }).catch((error: unknown) => {
        throw commandError(error);
      }),
    );
  } finally {
    requests.close();
  }
}
