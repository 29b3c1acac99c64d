/**
 * Restricts the token audiences that a node may request for a pod to those that the pod's volumes use, or that a role
 * allows.
 */
import { usesAudience } from '../../schemas/kinds/pod/uses-audience.js';
import { type Pod, splitKey } from '../../schemas/meta/object.js';
import type { NodeWrite } from './node-rule.js';

/** Returns the denial message, or undefined to allow. `pod` must be bound to the node. */
export async function checkTokenAudience(
  audiences: readonly string[],
  pod: Pod,
  { request, lookup, authorizer }: NodeWrite,
): Promise<string | undefined> {
  if (audiences.length > 1) return 'node may only request 0 or 1 audiences';
  const [audience = ''] = audiences;
  const errors: string[] = [];
  for (const volume of pod.spec.volumes ?? []) {
    try {
      if (await usesAudience(audience, pod, volume, async (type, key) => lookup.find(type, key))) return undefined;
    } catch (error) {
      errors.push((error as Error).message);
    }
  }
  if (errors.length > 0) return `error validating audience "${audience}": ${errors.join(', ')}`;
  const { username, uid, groups, extra } = request.originator;
  const { namespace, name } = splitKey(request.key);
  const { allowed } = await authorizer.authorize({
    user: { name: username, uid, groups, extra },
    verb: 'request-serviceaccounts-token-audience',
    group: '',
    version: 'v1',
    resource: audience,
    subresource: undefined,
    namespace,
    name,
  });
  if (allowed) return undefined;
  return `audience "${audience}" not found in pod spec volume, ${username} is not authorized to request tokens for this audience`;
}
