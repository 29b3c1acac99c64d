/** Everything that is needed to trace one connection. */
import type { EndpointSlice } from '../../schemas/kinds/networking/endpoint-slice.js';
import { containsLabels } from '../../schemas/meta/label-selector.js';
import type { Pod, Service } from '../../schemas/meta/object.js';
import type { ServiceEndpoint } from '../services/choose-endpoints.js';
import type { NetworkStatus } from '../services/network-status.js';
import type { ServiceReference } from './service-reference.js';
import type { TracedFault } from './trace-faults.js';
import type { KnownPolicies } from './policy-verdict.js';

export interface ServiceFacts {
  readonly service?: Service | undefined;
  readonly slices: readonly EndpointSlice[];
  /** The pods that the Service selects or, if there are none, others in its namespace. */
  readonly pods: readonly Pod[];
  readonly nowMs: number;
}

export interface TraceFacts extends ServiceFacts {
  readonly client: Pod;
  readonly target: ServiceReference;
  /** Other namespaces that have a Service of this name, if it was not found. */
  readonly otherNamespaces: readonly string[];
  /** The chaos faults of the client and the selected pods. */
  readonly faults?: readonly TracedFault[] | undefined;
  /** The network status of the client's node. Undefined if that node does not route Service addresses. */
  readonly node?: NetworkStatus | undefined;
  /** Why `node` is absent although nothing is known to be wrong with the node. */
  readonly nodeGap?: 'simulated' | 'forbidden' | 'external' | undefined;
  readonly policies: TracedPolicies;
}

/** The policies in the client's and the Service's namespaces. */
export interface TracedPolicies extends KnownPolicies {
  /** Those nodes of the client and the backend pods that do not enforce NetworkPolicies. */
  readonly ignoredAt: readonly string[];
  /** Those that leave NetworkPolicies to their CNI plug-in, which may not enforce them. */
  readonly delegatedAt?: readonly string[];
}

/** Considers only running pods, because a terminated pod's address may have been reused. */
export const podWith = ({ pods }: Pick<ServiceFacts, 'pods'>, address: string): Pod | undefined =>
  pods.find(
    ({ status }) =>
      status?.phase === 'Running' && (status.podIP === address || status.podIPs?.some(({ ip }) => ip === address)),
  );

/** Formats `db-0 (10.200.0.3:5432)`, or just the address if no pod has it. */
export function endpointText(facts: Pick<ServiceFacts, 'pods'>, { address, port }: ServiceEndpoint): string {
  const pod = podWith(facts, address);
  return pod ? `${pod.metadata.name} (${address}:${port})` : `${address}:${port}`;
}

/** A Service without a selector selects no pods. */
export const isSelected = (service: Service | undefined, labels: Pod['metadata']['labels']): boolean =>
  Object.keys(service?.spec?.selector ?? {}).length > 0 && containsLabels(service?.spec?.selector, labels);
