/** Checks each replica count that an autoscaler sets against the bounds that it had when the reconcile began. */
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { World } from '../../simulator/world/world.js';

/**
 * Wraps the client to check each patch. The next reconcile would correct an out-of-bounds replica count, so the final
 * state cannot reveal it.
 */
export function withinBounds(client: ResourceClient, { spec }: KubeObject, world: World): ResourceClient {
  const { minReplicas, maxReplicas } = spec;
  const patch: ResourceClient['patch'] = (type, key, write, ...rest) => {
    const { replicas } = (write.patch as { spec: { replicas: number } }).spec;
    if (replicas < minReplicas || replicas > maxReplicas)
      world.broken('an autoscaler keeps its bounds', `${key}: ${replicas}, of ${minReplicas} to ${maxReplicas}`);
    return client.patch(type, key, write, ...rest);
  };
  return new Proxy(client, {
    get(target, method) {
      const member = method === 'patch' ? patch : (Reflect.get(target, method, target) as unknown);
      return typeof member === 'function' ? member.bind(target) : member;
    },
  });
}
