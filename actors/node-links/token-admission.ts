/** Runs an agent's token request through admission, as the TokenRequest that a kubelet would send. */
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import { ForbiddenError } from '../../schemas/errors.js';
import { serviceAccount } from '../../schemas/kinds/access/service-account.js';
import { usesAudience } from '../../schemas/kinds/pod/uses-audience.js';
import type { NodeUpProtocol } from '../../schemas/messages/node-link.js';
import { keyOf, type Pod } from '../../schemas/meta/object.js';
import { aboutObject } from './agent-bounds.js';

type Asked = Parameters<NodeUpProtocol['serviceAccountToken']>[0];

/** As NodeRestriction does, allows only an audience that one of the pod's volumes uses. Throws StatusError. */
export async function checkAudience(client: ResourceClient, pod: Pod, request: Asked): Promise<void> {
  const about = aboutObject('serviceaccounts', request.serviceAccount);
  const [audience = '', ...others] = request.audiences;
  if (others.length > 0) throw new ForbiddenError(about, 'node may only request 0 or 1 audiences');
  let failure: unknown;
  // Projected volumes come first, because they need no reads.
  for (const volume of (pod.spec.volumes ?? []).toSorted((a, b) => Number(!a.projected) - Number(!b.projected))) {
    try {
      if (await usesAudience(audience, pod, volume, (type, key) => client.read(type, key))) return;
    } catch (error) {
      failure = error;
    }
  }
  throw failure ?? new ForbiddenError(about, `audience ${JSON.stringify(audience)} not found in pod spec volume`);
}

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
