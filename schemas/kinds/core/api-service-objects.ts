/**
 * The objects by which pods find the API: the Service default/kubernetes, its EndpointSlice and, for older clients, its
 * Endpoints.
 */
import { deepEqual } from '../../meta/deep-equal.js';
import type { KubeObject } from '../../meta/object.js';
import type { EndpointSlice } from '../networking/endpoint-slice.js';
import { endpointIp, familyOf, isLoopback } from '../networking/ip-rules.js';
import { isIp } from '../../go/ip-address.js';
import type { BootstrapConfig, NewObject } from './bootstrap-objects.js';

const LOCATION = { name: 'kubernetes', namespace: 'default' } as const;
const PORT_NAME = 'https';
const SERVICE_PORT = 443;

/** Returns the Service, the EndpointSlice and the Endpoints. */
export function apiServiceObjects(facts: BootstrapConfig): readonly NewObject[] {
  const { podListener } = facts;
  const reachable =
    podListener && !isReachableFromPods(facts)
      ? { ...facts, apiHost: podListener.address, apiPort: podListener.port }
      : facts;
  return [apiService(reachable), apiEndpointSlice(reachable), apiEndpoints(reachable)];
}

function apiService({ serviceAddress, apiPort }: BootstrapConfig): NewObject {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { ...LOCATION, labels: { component: 'apiserver', provider: 'kubernetes' } },
    spec: {
      type: 'ClusterIP',
      clusterIP: serviceAddress,
      clusterIPs: [serviceAddress],
      ipFamilies: [familyOf(serviceAddress)],
      ipFamilyPolicy: 'SingleStack',
      sessionAffinity: 'None',
      ports: [{ name: PORT_NAME, protocol: 'TCP', port: SERVICE_PORT, targetPort: apiPort }],
    },
  };
}

/** Pods have their own network addresses, so they cannot reach an API that listens only on loopback. */
const isReachableFromPods = ({ apiHost }: BootstrapConfig): boolean => apiHost !== 'localhost' && !isLoopback(apiHost);

/**
 * Like kube-apiserver, falls back to the machine's address if the API listens on a wildcard or otherwise unreachable
 * address.
 */
function ownAddresses({ apiHost, machineAddress }: BootstrapConfig): readonly string[] {
  if (isIp(apiHost) && endpointIp(apiHost).length === 0) return [apiHost];
  return machineAddress && endpointIp(machineAddress).length === 0 ? [machineAddress] : [];
}

const apiAddresses = (facts: BootstrapConfig): readonly string[] =>
  [...ownAddresses(facts), ...(facts.peerAddresses ?? [])].sort();

const portOf = ({ apiPort }: BootstrapConfig) => ({ name: PORT_NAME, protocol: 'TCP', port: apiPort });

function apiEndpointSlice(facts: BootstrapConfig): NewObject {
  const addresses = apiAddresses(facts);
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { ...LOCATION, labels: { 'kubernetes.io/service-name': LOCATION.name } },
    addressType: familyOf(addresses[0] ?? facts.serviceAddress),
    endpoints: addresses.map((address) => ({
      addresses: [address],
      conditions: { ready: isReachableFromPods(facts) },
    })),
    ports: [portOf(facts)],
  };
}

function apiEndpoints(facts: BootstrapConfig): NewObject {
  const list = isReachableFromPods(facts) ? 'addresses' : 'notReadyAddresses';
  const addresses = apiAddresses(facts).map((ip) => ({ ip }));
  return {
    apiVersion: 'v1',
    kind: 'Endpoints',
    metadata: { ...LOCATION, labels: { 'endpointslice.kubernetes.io/skip-mirror': 'true' } },
    subsets: addresses.length > 0 ? [{ [list]: addresses, ports: [portOf(facts)] }] : [],
  };
}

/** The ready addresses of the API's EndpointSlice, with their port and family. */
export function readyEndpointsOf(object: KubeObject | NewObject | undefined) {
  const { endpoints, ports, addressType: family } = (object ?? {}) as Partial<EndpointSlice>;
  const port = ports?.[0]?.port ?? 0;
  const ready =
    port === 0 || family === 'FQDN' ? [] : (endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
  return { addresses: [...new Set(ready.flatMap(({ addresses }) => addresses[0] ?? []))], port, family };
}

interface ExpectedObject {
  readonly metadata: { readonly name?: string; readonly namespace?: string };
  readonly kind?: unknown;
  readonly spec?: { readonly ports?: readonly { readonly name?: string; readonly targetPort?: number | string }[] };
  readonly addressType?: unknown;
  readonly subsets?: unknown;
  readonly endpoints?: unknown;
  readonly ports?: unknown;
}

/**
 * Updates one of these objects, created by an earlier start, with the addresses and port in `expected`. Returns
 * `existing` itself if they are unchanged or it is some other object. Returns `expected` itself if the object must be
 * recreated, because an EndpointSlice's address type is immutable.
 */
export function withApiAddresses<E extends ExpectedObject>(existing: KubeObject, expected: E): KubeObject | E {
  const { name, namespace } = expected.metadata;
  if (name !== LOCATION.name || namespace !== LOCATION.namespace) return existing;
  if (existing['addressType'] !== expected.addressType) return expected;
  const next = expected.kind === 'Service' ? withTargetPort(existing, expected) : withEndpoints(existing, expected);
  return deepEqual(next, existing) ? existing : next;
}

function withEndpoints(existing: KubeObject, { subsets, endpoints, ports }: ExpectedObject): KubeObject {
  return { ...existing, ...(subsets ? { subsets } : { endpoints, ports }) };
}

/** Preserves users' other changes to the Service, even if they removed this port. */
function withTargetPort(existing: KubeObject, { spec }: ExpectedObject): KubeObject {
  const targetPort = spec?.ports?.[0]?.targetPort;
  const before: readonly { readonly name?: string }[] = existing['spec'].ports ?? [];
  if (!before.some(({ name }) => name === PORT_NAME)) return existing;
  const ports = before.map((port) => (port.name === PORT_NAME ? { ...port, targetPort } : port));
  return { ...existing, spec: { ...existing['spec'], ports } };
}
