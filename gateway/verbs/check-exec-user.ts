/** Allows an exec as another user only to those who could also start the container as that user. */
import { ForbiddenError } from '../../schemas/errors.js';
import type { Pod } from '../../schemas/meta/object.js';
import { stackOf } from '../../schemas/stacks/stack-labels.js';
import type { ResourceCall } from '../resource-call.js';
import { checkCreatePermission } from './create-permission.js';

/** Throws ForbiddenError. The PodSecurity plugin checks the namespace's level. */
export async function checkExecUser(call: ResourceCall, pod: Pod): Promise<void> {
  const refuse = (reason: string) =>
    new ForbiddenError(
      { group: '', resource: 'pods', name: pod.metadata.name },
      `cannot exec as another user: ${reason}`,
    );
  const { containers, initContainers = [], ephemeralContainers = [] } = pod.spec;
  const parts = [pod.spec, ...containers, ...initContainers, ...ephemeralContainers];
  if (stackOf(pod) === undefined) throw refuse('the pod does not belong to a stack');
  if (parts.some(({ securityContext }) => securityContext?.runAsNonRoot)) throw refuse('the pod sets runAsNonRoot');
  const { deps, request, query, user } = call;
  const path = { ...call.path, name: undefined, subresource: undefined };
  if (await checkCreatePermission({ deps, request, query, user, path }))
    throw refuse('that needs the permission to create pods');
}
