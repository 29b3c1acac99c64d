/** The Service through which other members reach this one's gateway, and its addresses. Pure. */
import { AGENT_NAMESPACE } from '../../../../schemas/federation/membership.js';
import { GATEWAY_KEY, gatewayPorts, serviceLimits } from '../../../../schemas/multicluster/multicluster-service.js';
import type { Manifest } from '../../../../schemas/federation/work.js';
import { endpointIp, isIpv4 } from '../../../../schemas/kinds/networking/ip-rules.js';
import { parseGatewayAddress } from '../../../../schemas/multicluster/gateway-address.js';
import { conditionOf } from '../../../../schemas/meta/conditions.js';
import type { KubeObject, Node, Service } from '../../../../schemas/meta/object.js';
import type { Backend } from './service-gateway.js';

const NAME = 'gateway';
/** On the gateway's Service: a list of `HOST:PORT` that replaces the addresses of its load balancer or nodes. */
const ADDRESSES_ANNOTATION = 'troupe.dev/gateway-addresses';
export const sliceManager = { 'endpointslice.kubernetes.io/managed-by': 'federation.troupe.dev' };
const PORT = { name: 'tls', protocol: 'TCP', port: gatewayPorts.first };

export interface NodeFacts {
  readonly addresses: readonly string[];
  /** Both are absent for a simulated node, which has no network. */
  readonly internal?: string | undefined;
  readonly external?: string | undefined;
  readonly podRanges: readonly string[];
  readonly isReady: boolean;
}

export function nodeFactsOf(object: KubeObject): NodeFacts {
  const { spec, status } = object as Node;
  const all = status?.nodeInfo?.containerRuntimeVersion?.startsWith('simulated') ? [] : (status?.addresses ?? []);
  const first = (kind: string) =>
    all.find(({ type, address }) => type === kind && isIpv4(address) && endpointIp(address).length === 0)?.address;
  return {
    addresses: all.map(({ address }) => address),
    internal: first('InternalIP'),
    external: first('ExternalIP'),
    podRanges: spec?.podCIDRs ?? [],
    isReady: conditionOf(status?.conditions, 'Ready')?.status === 'True',
  };
}

/** It is created once, so an administrator may change it. */
export const gatewayService: Manifest = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: NAME, namespace: AGENT_NAMESPACE },
  spec: { type: 'NodePort', ipFamilies: ['IPv4'], ports: [PORT] },
};

export const gatewaySlice = ({ address, port }: Backend): Manifest => ({
  apiVersion: 'discovery.k8s.io/v1',
  kind: 'EndpointSlice',
  metadata: { name: NAME, namespace: AGENT_NAMESPACE, labels: { 'kubernetes.io/service-name': NAME, ...sliceManager } },
  addressType: 'IPv4',
  ports: [{ ...PORT, port }],
  endpoints: [{ addresses: [address], conditions: { ready: true } }],
});

/** Returns the addresses as they are configured, including invalid ones. */
function candidatesOf({ metadata, spec, status }: Service, nodes: readonly NodeFacts[]): string[] {
  const given = metadata.annotations?.[ADDRESSES_ANNOTATION];
  if (given !== undefined) return given.split(',').map((address) => address.trim());
  const { port, nodePort } = spec?.ports?.[0] ?? {};
  const balancers = (status?.loadBalancer?.ingress ?? []).map(({ ip, hostname }) => ip ?? hostname ?? '');
  if (balancers.length > 0) return balancers.map((host) => `${host.includes(':') ? `[${host}]` : host}:${port}`);
  const usable = nodes.some(({ isReady }) => isReady) ? nodes.filter(({ isReady }) => isReady) : nodes;
  const hosts = usable.flatMap(({ external, internal }) => external ?? internal ?? []).sort();
  return nodePort ? hosts.map((host) => `${host}:${nodePort}`) : [];
}

export interface GatewayAddresses {
  readonly addresses: readonly string[];
  /** Why an address that the administrator has given is not used. */
  readonly problem?: string;
}

export function gatewayAddressesOf(service: Service | undefined, nodes: readonly NodeFacts[]): GatewayAddresses {
  const all = [...new Set(service ? candidatesOf(service, nodes) : [])];
  const addresses = all.filter((address) => parseGatewayAddress(address)).slice(0, serviceLimits.addressesMax);
  if (addresses.length === all.length || service?.metadata.annotations?.[ADDRESSES_ANNOTATION] === undefined)
    return { addresses };
  const wanted = `at most ${serviceLimits.addressesMax} remote addresses as HOST:PORT`;
  return {
    addresses,
    problem: `The annotation ${ADDRESSES_ANNOTATION} of the Service ${GATEWAY_KEY} must list ${wanted}.`,
  };
}
