/**
 * The Service that goes with a Gateway (GEP-1762). It bears the labels and annotations of `spec.infrastructure`, and as a load balancer it holds the Gateway's address of the pool.
 * No request passes it: the edge itself listens at that address. Pure.
 */
import { hash } from 'node:crypto';
import { controllerRef, type KubeObject, type ObjectKey } from '../../schemas/meta/object.js';
import { GATEWAY_BALANCER, isInPool, type PoolSpan } from '../../schemas/addresses/balancer-pool.js';
import { GATEWAY_GROUP, type GatewayItem } from './gateway-objects.js';
import { type GatewayPlace, hasSpares, valuesOf } from './gateway-places.js';
import { namespaceOf } from './gateway-sources.js';

const NAME_LABEL = `${GATEWAY_GROUP}/gateway-name`;
/** With it, what a Gateway no longer says is taken off its Service, and what others have added stays until then. */
const GENERATION = 'troupe.dev/gateway-generation';
const LABEL_LENGTH_MAX = 63;

/** Gateways may have names that no Service can have. */
export function gatewayServiceName(gateway: string): string {
  const name = `${gateway}-troupe`;
  return /^[a-z][a-z0-9-]{0,62}$/.test(name) ? name : `gateway-${hash('sha256', gateway).slice(0, 16)}-troupe`;
}

export const gatewayServiceKey = (gateway: ObjectKey): ObjectKey =>
  `${namespaceOf(gateway)}/${gatewayServiceName(gateway.slice(gateway.indexOf('/') + 1))}`;

export interface PoolNeed {
  readonly pool: readonly PoolSpan[];
  /** Where clients reach the nodes. */
  readonly addresses: readonly string[];
  /** Those of its listeners. */
  readonly places: readonly GatewayPlace[];
  /** Its Service is a load balancer already. */
  readonly isPooled: boolean;
}

/** One that asks for an address of the pool, or has no room at the nodes'. It keeps it when room is made there, since DNS leads to it by then. */
export function needsPool({ wanted }: GatewayItem, { pool, addresses, places, isPooled }: PoolNeed): boolean {
  const [asked, ...more] = valuesOf(wanted);
  if (asked !== undefined) return more.length === 0 && isInPool(pool, asked);
  if (pool.length === 0) return false;
  // A machine that serves itself alone opens nothing to its network unasked, and until a node serves nobody knows whether it is one.
  const isPublic = addresses.length > 0 && !hasSpares(addresses);
  const hasNoRoom = places.some(({ holder, misplaced }) => holder || misplaced?.reason === 'AddressNotUsable');
  return isPooled || (isPublic && hasNoRoom);
}

/** Undefined for a Gateway that needs none. */
export function gatewayService(gateway: KubeObject, { listeners, wanted }: GatewayItem, isPooled: boolean) {
  const { labels, annotations }: Partial<KubeObject['metadata']> = gateway['spec']?.infrastructure ?? {};
  if (!isPooled && Object.keys({ ...labels, ...annotations }).length === 0) return undefined;
  const { name, namespace, generation = 1 } = gateway.metadata;
  const ports = Array.from(new Set(listeners.map(({ port }) => port)), (port) => ({ name: `port-${port}`, port }));
  const [loadBalancerIP] = valuesOf(wanted);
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
      // To block a deletion would take the right to change the Gateway's finalizers.
      ownerReferences: [{ ...owner, blockOwnerDeletion: false }],
    },
    spec: isPooled ? { type: 'LoadBalancer', ports, ...balancer } : { type: 'ClusterIP', clusterIP: 'None', ports },
  };
}

export type GatewayService = NonNullable<ReturnType<typeof gatewayService>>;
