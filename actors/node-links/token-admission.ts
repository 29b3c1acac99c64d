/** Runs an agent's token request through admission, as the TokenRequest that a kubelet would send. */
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import { serviceAccount } from '../../schemas/kinds/access/service-account.js';
import type { NodeUpProtocol } from '../../schemas/messages/node-link.js';
import { keyOf } from '../../schemas/meta/object.js';

type Asked = Parameters<NodeUpProtocol['serviceAccountToken']>[0];

/** Admission plugins may change the audiences and lifetime. Throws the StatusError of a plugin that denies it. */
export async function admitTokenRequest(client: ResourceClient, request: Asked): Promise<Asked> {
  const { namespace, serviceAccount: name, pod, audiences, expirationSeconds } = request;
  const object = {
    apiVersion: 'authentication.k8s.io/v1',
    kind: 'TokenRequest',
    metadata: { name, namespace, uid: '', resourceVersion: '', creationTimestamp: '' },
    spec: { audiences, expirationSeconds, boundObjectRef: { apiVersion: 'v1', kind: 'Pod', ...pod } },
  };
  const key = keyOf(namespace, name);
  const { spec } = await client.admit({
    definition: serviceAccount,
    key,
    operation: 'CREATE',
    subresource: 'token',
    object,
  });
  return {
    ...request,
    audiences: spec?.audiences ?? [],
    expirationSeconds: spec?.expirationSeconds ?? expirationSeconds,
  };
}
