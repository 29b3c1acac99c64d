/**
 * Keeps the Service default/kubernetes and its endpoints. They are created again after a deletion, such as
 * `kubectl delete services --all`, because running pods still use the Service's address.
 */
import { apiServiceObjects } from '../../schemas/kinds/core/api-service-objects.js';
import type { BootstrapConfig } from '../../schemas/kinds/core/bootstrap-objects.js';
import { type KeeperParts, keepObjects } from '../control-plane/object-keeper.js';

const KEY = 'default/kubernetes';
const TYPES = ['services', 'endpointslices.discovery.k8s.io', 'endpoints'];

export interface ApiServiceKeeper {
  /** Publishes the address at which the API listens for this machine's pods. */
  publishPodListener(listener: NonNullable<BootstrapConfig['podListener']>): Promise<void>;
  stop(): void;
}

export async function keepApiService(parts: KeeperParts, initial: BootstrapConfig): Promise<ApiServiceKeeper> {
  let facts = initial;
  const stop = await keepObjects(parts, {
    types: TYPES,
    isTouched: ({ kind, key }) => kind === 'deleted' && key === KEY,
    objects: () => apiServiceObjects(facts),
    failure: 'failed to recreate the Service default/kubernetes',
  });
  return {
    stop,
    async publishPodListener(podListener) {
      facts = { ...facts, podListener };
      await parts.ensure(apiServiceObjects(facts));
    },
  };
}
