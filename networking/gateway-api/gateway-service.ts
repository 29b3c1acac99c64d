/**
 * The Service that accompanies a Gateway (GEP-1762). It carries the labels and annotations of `spec.infrastructure`,
 * and as a LoadBalancer it reserves the Gateway's address in the pool. No traffic passes through the Service: the
 * ingress proxy listens on that address itself.
 */
import { hash } from 'node:crypto';
import { controllerRef, type KubeObject, type ObjectKey } from '../../schemas/meta/object.js';
import { GATEWAY_BALANCER, isInPool, type PoolSpan } from '../../schemas/addresses/balancer-pool.js';
import { GATEWAY_GROUP, type GatewayItem } from '../../schemas/messages/gateway-objects.js';
import { type AddressAssignment, hasSpareAddresses, requestedAddresses } from './gateway-addresses.js';
import { namespaceOf } from './gateway-sources.js';

const NAME_LABEL = `${GATEWAY_GROUP}/gateway-name`;
/**
 * Changes with the Gateway, which removes stale labels and annotations from the Service. Those added by others stay
 * until then.
 */
const GENERATION = 'troupe.dev/gateway-generation';
const LABEL_LENGTH_MAX = 63;

/** Falls back to a hash, because not every Gateway name is a valid Service name. */
export function gatewayServiceName(gateway: string): string {
  const name = `${gateway}-troupe`;
  return /^[a-z][a-z0-9-]{0,62}$/.test(name) ? name : `gateway-${hash('sha256', gateway).slice(0, 16)}-troupe`;
}

export const gatewayServiceKey = (gateway: ObjectKey): ObjectKey =>
  `${namespaceOf(gateway)}/${gatewayServiceName(gateway.slice(gateway.indexOf('/') + 1))}`;

export interface PoolNeed {
  readonly pool: readonly PoolSpan[];
  /** The addresses at which clients reach the nodes. */
  readonly addresses: readonly string[];
  /** The address assignments of the Gateway's listeners. */
  readonly assignments: readonly AddressAssignment[];
  /** The Gateway's Service is already a LoadBalancer. */
  readonly isPooled: boolean;
}

/**
 * Whether a Gateway needs a load balancer address: it requests one, or conflicts on the nodes' addresses. It keeps the
 * address after the conflict is resolved, since DNS records may point to it by then.
 */
export function needsPool({ wanted }: GatewayItem, { pool, addresses, assignments, isPooled }: PoolNeed): boolean {
  const [requested, ...more] = requestedAddresses(wanted);
  if (requested !== undefined) return more.length === 0 && isInPool(pool, requested);
  if (pool.length === 0) return false;
  // A loopback-only cluster must not be exposed to the network implicitly, and that is unknown until a node is serving.
  const isPublic = addresses.length > 0 && !hasSpareAddresses(addresses);
  const hasNoRoom = assignments.some(({ holder, misplaced }) => holder || misplaced?.reason === 'AddressNotUsable');
  return isPooled || (isPublic && hasNoRoom);
}

/** Returns undefined if the Gateway needs no Service. */
export function gatewayService(gateway: KubeObject, { listeners, wanted }: GatewayItem, isPooled: boolean) {
  const { labels, annotations }: Partial<KubeObject['metadata']> = gateway['spec']?.infrastructure ?? {};
  if (!isPooled && Object.keys({ ...labels, ...annotations }).length === 0) return undefined;
  const { name, namespace, generation = 1 } = gateway.metadata;
  const ports = Array.from(new Set(listeners.map(({ port }) => port)), (port) => ({ name: `port-${port}`, port }));
  const [loadBalancerIP] = requestedAddresses(wanted);
  const balancer = { loadBalancerClass: GATEWAY_BALANCER, allocateLoadBalancerNodePorts: false, loadBalancerIP };
  const owner = controllerRef({ apiVersion: `${GATEWAY_GROUP}/v1`, kind: 'Gateway', metadata: gateway.metadata });
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      namespace,
      name: gatewayServiceName(name),
      labels: { ...labels, ...(name.length <= LABEL_LENGTH_MAX && { [NAME_LABEL]: name }) },
      annotations: { ...annotations, [GENERATION]: String(generation) },
      // Blocking the deletion would require permission to update the Gateway's finalizers.
      ownerReferences: [{ ...owner, blockOwnerDeletion: false }],
    },
    spec: isPooled ? { type: 'LoadBalancer', ports, ...balancer } : { type: 'ClusterIP', clusterIP: 'None', ports },
  };
}

export type GatewayService = NonNullable<ReturnType<typeof gatewayService>>;
