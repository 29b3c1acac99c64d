/**
 * Keeps the Service default/kubernetes and its endpoints. They are created again after a deletion, such as
 * `kubectl delete services --all`, because running pods still use the Service's address.
 */
import { apiServiceObjects } from '../../schemas/kinds/core/api-service-objects.js';
import type { BootstrapConfig } from '../../schemas/kinds/core/bootstrap-objects.js';
import { type ReconcilerDependencies, reconcileObjects } from '../control-plane/object-reconciler.js';

const KEY = 'default/kubernetes';
const TYPES = ['services', 'endpointslices.discovery.k8s.io', 'endpoints'];

export interface ApiServiceReconciler {
  /** Publishes the address at which the API listens for this machine's pods. */
  publishPodListener(listener: NonNullable<BootstrapConfig['podListener']>): Promise<void>;
  /** Publishes a new address of the machine. */
  publishMachineAddress(address: string | undefined): Promise<void>;
  stop(): void;
}

export async function reconcileApiService(
  deps: ReconcilerDependencies,
  initial: BootstrapConfig,
): Promise<ApiServiceReconciler> {
  let facts = initial;
  const stop = await reconcileObjects(deps, {
    types: TYPES,
    isTouched: ({ kind, key }) => kind === 'deleted' && key === KEY,
    objects: () => apiServiceObjects(facts),
    failure: 'failed to recreate the Service default/kubernetes',
  });
  return {
    stop,
    async publishPodListener(podListener) {
      facts = { ...facts, podListener };
      await deps.ensure(apiServiceObjects(facts));
    },
    async publishMachineAddress(machineAddress) {
      facts = { ...facts, machineAddress };
      await deps.ensure(apiServiceObjects(facts));
    },
  };
}
