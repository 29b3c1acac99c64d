/**
 * Node feeds of Services and their endpoints. Both the packet rules (networking/services/) and DNS are derived from
 * these two feeds. Fields with default values are omitted to keep items short.
 */
import type { EndpointSlice } from '../kinds/networking/endpoint-slice.js';
import { NO_ADDRESS, type ServiceSpec } from '../kinds/networking/service-spec.js';
import type { KubeObject, Service } from '../meta/object.js';
import { announcerOf, GATEWAY_BALANCER, standbyOf } from '../addresses/balancer-pool.js';
import { IMPORT_LABEL, SOURCE_CLUSTER_LABEL } from '../multicluster/multicluster-service.js';
import { ipText, parseIp } from '../go/ip-address.js';
import type { NodeFeed } from './node-link-feeds.js';
import { stackOf } from '../stacks/stack-labels.js';
import { hasAllPorts, type StackNames, stackNamesOf } from '../stacks/service-address.js';

export type Protocol = 'TCP' | 'UDP' | 'SCTP';

/** A Service. Its key in the feed is `namespace/name`. */
export interface ServiceItem {
  /** Another Service proxy handles it, so it gets DNS records but no rules. */
  readonly hasOtherProxy?: true;
  readonly type: 'ClusterIP' | 'NodePort' | 'LoadBalancer' | 'ExternalName';
  /** Empty for an ExternalName Service, and for a headless Service, whose name resolves to its endpoints. */
  readonly clusterIPs: readonly string[];
  readonly ports: readonly ServicePortItem[];
  readonly externalName?: string;
  readonly externalIPs?: readonly string[];
  /** Load balancer IPs whose traffic reaches the nodes with the destination address unchanged. */
  readonly balancerIPs?: readonly string[];
  /** Replaces `balancerIPs` if the Service holds the IP for a Gateway. The ingress proxy listens on it. */
  readonly gatewayIP?: string;
  /**
   * Load balancer IPs that are a node's own address. That node serves them, and clients on other nodes connect to it.
   */
  readonly nodeIPs?: readonly string[];
  /** Added by the agent: its site's address, and whether that serves the Service's ports besides its node ports. */
  readonly site?: { readonly ip: string; readonly isBalanced: boolean };
  readonly sourceRanges?: readonly string[];
  /** The ClientIP session affinity timeout. */
  readonly affinitySeconds?: number;
  /** internalTrafficPolicy and externalTrafficPolicy; absent for `Cluster`. */
  readonly internalPolicy?: 'Local';
  readonly externalPolicy?: 'Local';
  readonly healthCheckNodePort?: number;
  /** `publishNotReadyAddresses`. */
  readonly publishesUnready?: true;
  /** The node that announces the load balancer IP on the local network (schemas/addresses/balancer-pool.ts). */
  readonly announcer?: string;
  /** The node that announces it while that one does not answer. */
  readonly standby?: string;
  /** The name of the multi-cluster Service for which this one was derived. */
  readonly imports?: string;
  /** The cluster IPs are forwarded on every port and protocol, and `ports` is a placeholder. */
  readonly allPorts?: true;
  readonly stackNames?: StackNames;
  /** A load balancer for the published ports of a stack's service. */
  readonly isPublished?: true;
}

export interface ServicePortItem {
  /** Matches the port name in the EndpointSlices. '' if the Service has a single unnamed port. */
  readonly name: string;
  readonly protocol: Protocol;
  readonly port: number;
  readonly nodePort?: number;
  /** The application protocol, if specified. */
  readonly appProtocol?: string;
}

/** An EndpointSlice, keyed by the slice's key. A Service can have several per IP family. */
export interface EndpointSliceItem {
  /** Service rules leave it out, as kube-proxy does. */
  readonly isHeadless?: true;
  /** The key of the Service. */
  readonly service: string;
  readonly family: 'IPv4' | 'IPv6';
  /** The ports of all endpoints. A port without a number means all ports. */
  readonly ports: readonly { readonly name: string; readonly protocol: Protocol; readonly port?: number }[];
  readonly ends: readonly EndpointItem[];
  /** The member of the federation from which the endpoints were imported. */
  readonly cluster?: string;
}

export interface EndpointItem {
  /** Only DNS uses the addresses after the first. */
  readonly addresses: readonly string[];
  /** The endpoint receives new connections and appears in DNS. Always true with publishNotReadyAddresses. */
  readonly ready: boolean;
  /** Whether the endpoint can serve traffic, even if it is terminating. Present only if it differs from `ready`. */
  readonly serving?: boolean;
  readonly terminating?: true;
  /** The endpoint's DNS label under the Service's name. */
  readonly hostname?: string;
  readonly node?: string;
  /** Topology hints: the zones and nodes that should prefer this endpoint. */
  readonly forZones?: readonly string[];
  readonly forNodes?: readonly string[];
}

export const serviceFeed: NodeFeed<ServiceItem> = {
  name: 'services',
  type: 'services',
  project: (service: KubeObject & Service) => {
    const item = service.spec && serviceItem(service.spec, service);
    if (item && service.metadata.labels?.[PROXY_NAME_LABEL] !== undefined) return { ...item, hasOtherProxy: true };
    const imports = service.metadata.labels?.[IMPORT_LABEL];
    if (item && imports) return { ...item, imports };
    if (item?.type === 'LoadBalancer' && stackOf(service) !== undefined) return { ...item, isPublished: true };
    if (item?.type !== 'ClusterIP') return item;
    const stackNames = stackNamesOf(service.metadata);
    if (stackNames) return { ...item, stackNames };
    return hasAllPorts(service.metadata) ? { ...item, allPorts: true } : item;
  },
};

const PROXY_NAME_LABEL = 'service.kubernetes.io/service-proxy-name';

export const endpointSliceFeed: NodeFeed<EndpointSliceItem> = {
  name: 'ends',
  type: 'endpointslices.discovery.k8s.io',
  project: toEndpointSliceItem,
};

/** Two spellings of an address would be two rules with one key, for which the kernel refuses all Services' rules. */
function canonical(text: string): string {
  const ip = parseIp(text);
  return ip ? ipText(ip) : text;
}

/** The API accepts any number in an EndpointSlice, and the kernel does not. */
const isUsablePort = ({ port = 0 }: { readonly port?: number | undefined }): boolean => port >= 0 && port <= 65_535;

function serviceItem(spec: ServiceSpec, service: Service): ServiceItem {
  const { status } = service;
  const announcer = announcerOf(service);
  const standby = standbyOf(service);
  const { type = 'ClusterIP', clusterIPs = [], externalIPs = [], loadBalancerSourceRanges = [] } = spec;
  const ingress = type === 'LoadBalancer' ? (status?.loadBalancer?.ingress ?? []) : [];
  const isOwn = ({ ipMode }: { ipMode?: string }) => ipMode === 'Proxy';
  const ipsOf = (list: typeof ingress) => list.flatMap(({ ip }) => (ip ? [canonical(ip)] : []));
  const [nodeIPs, balancerIPs] = [ipsOf(ingress.filter(isOwn)), ipsOf(ingress.filter((entry) => !isOwn(entry)))];
  const affinity = spec.sessionAffinity === 'ClientIP' && spec.sessionAffinityConfig?.clientIP?.timeoutSeconds;
  return {
    type: type as ServiceItem['type'],
    clusterIPs: type === 'ExternalName' ? [] : clusterIPs.filter((ip) => ip !== NO_ADDRESS),
    ports: (spec.ports ?? []).map(({ name = '', protocol = 'TCP', port, nodePort, appProtocol }) => ({
      name,
      protocol: protocol as Protocol,
      port,
      ...(nodePort && { nodePort }),
      ...(appProtocol && { appProtocol }),
    })),
    ...(type === 'ExternalName' && { externalName: spec.externalName ?? '' }),
    ...(externalIPs.length > 0 && { externalIPs: externalIPs.map(canonical) }),
    ...(balancerIPs.length > 0 &&
      (spec.loadBalancerClass === GATEWAY_BALANCER ? { gatewayIP: balancerIPs[0] } : { balancerIPs })),
    ...(nodeIPs.length > 0 && { nodeIPs }),
    ...(type === 'LoadBalancer' && loadBalancerSourceRanges.length > 0 && { sourceRanges: loadBalancerSourceRanges }),
    ...(affinity && { affinitySeconds: affinity }),
    ...(spec.internalTrafficPolicy === 'Local' && { internalPolicy: 'Local' }),
    ...(spec.externalTrafficPolicy === 'Local' && { externalPolicy: 'Local' }),
    ...(spec.healthCheckNodePort && { healthCheckNodePort: spec.healthCheckNodePort }),
    ...(spec.publishNotReadyAddresses && { publishesUnready: true }),
    ...(balancerIPs.length > 0 && announcer && { announcer, ...(standby && { standby }) }),
  };
}

/** Skips FQDN slices, as kube-proxy and cluster DNS do. */
function toEndpointSliceItem({
  metadata,
  addressType,
  ports,
  endpoints,
}: KubeObject & EndpointSlice): EndpointSliceItem | undefined {
  const service = metadata.labels?.['kubernetes.io/service-name'];
  if (!service || (addressType !== 'IPv4' && addressType !== 'IPv6')) return undefined;
  const cluster = metadata.labels?.[IMPORT_LABEL] && metadata.labels[SOURCE_CLUSTER_LABEL];
  return {
    service: `${metadata.namespace}/${service}`,
    family: addressType,
    ports: (ports ?? []).filter(isUsablePort).map(({ name = '', protocol = 'TCP', port }) => ({
      name,
      protocol: protocol as Protocol,
      ...(port && { port }),
    })),
    ends: (endpoints ?? []).map(toEndpointItem),
    ...(cluster && { cluster }),
    ...(metadata.labels?.['service.kubernetes.io/headless'] !== undefined && { isHeadless: true as const }),
  };
}

/** As in the API, `ready` defaults to true and `serving` defaults to `ready`. */
function toEndpointItem(endpoint: NonNullable<EndpointSlice['endpoints']>[number]): EndpointItem {
  const { addresses, conditions, hostname, nodeName, hints } = endpoint;
  const ready = conditions?.ready ?? true;
  const serving = conditions?.serving ?? ready;
  const namesOf = (list: readonly { name: string }[]) => list.map(({ name }) => name);
  return {
    addresses,
    ready,
    ...(serving !== ready && { serving }),
    ...(conditions?.terminating && { terminating: true }),
    ...(hostname && { hostname }),
    ...(nodeName && { node: nodeName }),
    ...(hints?.forZones?.length && { forZones: namesOf(hints.forZones) }),
    ...(hints?.forNodes?.length && { forNodes: namesOf(hints.forNodes) }),
  };
}
