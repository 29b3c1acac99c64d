/**
 * The cluster IPs and node ports allocated to a Service. Each is reserved by an object with that name, so it cannot be
 * allocated twice.
 */
import { deepEqual } from '../../meta/deep-equal.js';
import { ipText, parseIp } from '../../go/ip-address.js';
import type { Service } from '../../meta/object.js';
import { familyOf } from './ip-rules.js';
import { hasAddress, hasNodePorts, needsHealthCheck, NO_ADDRESS, type ServiceSpec } from './service-spec.js';

export const ADDRESS_TYPE = 'ipaddresses.networking.k8s.io';
export const NODE_PORT_TYPE = 'nodeports.troupe.dev';

/**
 * The reservation that a Service needs for one address or port: an object of `type` with this name, whose parentRef is
 * the Service.
 */
export interface AllocatedItem {
  readonly type: typeof ADDRESS_TYPE | typeof NODE_PORT_TYPE;
  readonly name: string;
}

/** Returns each address and port once, even if a port serves several protocols. */
export function allocatedItemsOf({ spec = {} }: Service): readonly AllocatedItem[] {
  const addresses = hasAddress(spec) ? (spec.clusterIPs ?? []).filter((ip) => ip !== '' && ip !== NO_ADDRESS) : [];
  const ports = hasNodePorts(spec) ? (spec.ports ?? []).map(({ nodePort }) => nodePort) : [];
  if (needsHealthCheck(spec)) ports.push(spec.healthCheckNodePort);
  const taken = new Set(ports.filter((port) => port));
  return [
    ...addresses.map((ip): AllocatedItem => ({ type: ADDRESS_TYPE, name: addressName(ip) })),
    ...[...taken].map((port): AllocatedItem => ({ type: NODE_PORT_TYPE, name: String(port) })),
  ];
}

const MANAGED_BY = 'ipaddress.kubernetes.io/managed-by';
/** Kubernetes' name for the allocator of Service addresses. */
const ALLOCATOR = 'ipallocator.k8s.io';

/** Returns the object that reserves an address or port for a Service. */
export function reservationOf({ type, name }: AllocatedItem, owner: { namespace?: string; name: string }) {
  const spec = { parentRef: { resource: 'services', namespace: owner.namespace, name: owner.name } };
  if (type === NODE_PORT_TYPE) return { apiVersion: 'troupe.dev/v1', kind: 'NodePort', metadata: { name }, spec };
  const labels = { 'ipaddress.kubernetes.io/ip-family': familyOf(name), [MANAGED_BY]: ALLOCATOR };
  return { apiVersion: 'networking.k8s.io/v1', kind: 'IPAddress', metadata: { name, labels }, spec };
}

/**
 * The address of the API's own Service is reserved at bootstrap and never released. If a startup crashed between
 * creating the reservation and the Service, the next one can therefore adopt the reservation. No other Service may do
 * so, because the reservation could belong to a write in progress.
 */
export const isPermanentReservation = ({ type }: AllocatedItem, owner: { namespace?: string; name: string }): boolean =>
  type === ADDRESS_TYPE && owner.namespace === 'default' && owner.name === 'kubernetes';

/** IPAddresses that users create for their own purposes are not reservations. */
export function isReservation(type: string, labels: Readonly<Record<string, string>> | undefined): boolean {
  return type === NODE_PORT_TYPE || labels?.[MANAGED_BY] === ALLOCATOR;
}

function addressName(text: string): string {
  const ip = parseIp(text);
  return ip ? ipText(ip) : text;
}

const ALLOCATION_FIELDS = [
  'type',
  'clusterIP',
  'clusterIPs',
  'ipFamilies',
  'ipFamilyPolicy',
  'allocateLoadBalancerNodePorts',
  'healthCheckNodePort',
] as const satisfies readonly (keyof ServiceSpec)[];

const nodePortsOf = (spec: ServiceSpec) => (hasNodePorts(spec) ? spec.ports?.map(({ nodePort = 0 }) => nodePort) : []);

/** Whether a write allocates or releases an address or node port. `previous` is undefined for a create. */
export function changesAllocations({ spec = {} }: Service, previous: Service | undefined): boolean {
  if (!previous) return hasAddress(spec);
  const old = previous.spec ?? {};
  return (
    ALLOCATION_FIELDS.some((field) => !deepEqual(spec[field], old[field])) ||
    needsHealthCheck(spec) !== needsHealthCheck(old) ||
    !deepEqual(nodePortsOf(spec), nodePortsOf(old))
  );
}
