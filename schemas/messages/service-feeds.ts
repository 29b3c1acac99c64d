/**
 * What every node knows of Services: their addresses and ports, and where these lead. The rules for packets (networking/services/fronts.ts) and DNS are made of the same two
 * feeds. Absent fields are those that say nothing, so that most items are short.
 */
import type { EndpointSlice } from '../kinds/networking/endpoint-slice.js';
import { NO_ADDRESS, type ServiceSpec } from '../kinds/networking/service-spec.js';
import type { KubeObject, Service } from '../meta/object.js';
import { announcerIn, GATEWAY_BALANCER } from '../addresses/balancer-pool.js';
import type { NodeFeed } from './node-link-feeds.js';

export type Protocol = 'TCP' | 'UDP' | 'SCTP';

/** Its key in the feed is `namespace/name`. */
export interface ServiceItem {
  readonly type: 'ClusterIP' | 'NodePort' | 'LoadBalancer' | 'ExternalName';
  /** None for a headless Service, whose name leads to its ends, and for an ExternalName. */
  readonly clusterIPs: readonly string[];
  readonly ports: readonly ServicePortItem[];
  readonly externalName?: string;
  readonly externalIPs?: readonly string[];
  /** Those of its load balancer that lead to the nodes with the address still on them. */
  readonly balancerIPs?: readonly string[];
  /** In their place, the one that it holds for a Gateway: the edge listens there. */
  readonly gatewayIP?: string;
  /** Those that are one node's own, where that node serves them: whoever is elsewhere goes there. */
  readonly nodeIPs?: readonly string[];
  readonly sourceRanges?: readonly string[];
  /** A client stays with its end for so long. */
  readonly affinitySeconds?: number;
  /** internalTrafficPolicy and externalTrafficPolicy, where they are not `Cluster`. */
  readonly internalPolicy?: 'Local';
  readonly externalPolicy?: 'Local';
  readonly healthCheckNodePort?: number;
  /** Who answers for its address on the local network (schemas/addresses/balancer-pool.ts). */
  readonly announcer?: string;
}

export interface ServicePortItem {
  /** '' where the only port has none. Ends have the same name. */
  readonly name: string;
  readonly protocol: Protocol;
  readonly port: number;
  readonly nodePort?: number;
  /** What it speaks, where somebody says it. */
  readonly appProtocol?: string;
}

/** An EndpointSlice: a Service may have several, of each family. Its key in the feed is that of the slice. */
export interface EndsItem {
  /** The key of the Service. */
  readonly service: string;
  readonly family: 'IPv4' | 'IPv6';
  /** Where all ends listen. Without a number: on any port. */
  readonly ports: readonly { readonly name: string; readonly protocol: Protocol; readonly port?: number }[];
  readonly ends: readonly EndItem[];
}

export interface EndItem {
  /** All but the first are for who asks by name. */
  readonly addresses: readonly string[];
  /** It gets new connections, and DNS names it. Also true where a Service publishes those that are not ready. */
  readonly ready: boolean;
  /** Present where it differs from `ready`: it answers, although it may be terminating. */
  readonly serving?: boolean;
  readonly terminating?: true;
  /** Its own name below that of the Service. */
  readonly hostname?: string;
  readonly node?: string;
  /** Who should prefer it. */
  readonly forZones?: readonly string[];
  readonly forNodes?: readonly string[];
}

export const serviceFeed: NodeFeed<ServiceItem> = {
  name: 'services',
  type: 'services',
  project: (service: KubeObject & Service) =>
    service.spec ? serviceItem(service.spec, service.status, announcerIn(service)) : undefined,
};

export const endsFeed: NodeFeed<EndsItem> = {
  name: 'ends',
  type: 'endpointslices.discovery.k8s.io',
  project: endsItem,
};

function serviceItem(spec: ServiceSpec, status: Service['status'], announcer: string | undefined): ServiceItem {
  const { type = 'ClusterIP', clusterIPs = [], externalIPs = [], loadBalancerSourceRanges = [] } = spec;
  const ingress = type === 'LoadBalancer' ? (status?.loadBalancer?.ingress ?? []) : [];
  const isOwn = ({ ipMode }: { ipMode?: string }) => ipMode === 'Proxy';
  const ipsOf = (list: typeof ingress) => list.flatMap(({ ip }) => (ip ? [ip] : []));
  const [nodeIPs, balancerIPs] = [ipsOf(ingress.filter(isOwn)), ipsOf(ingress.filter((one) => !isOwn(one)))];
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
    ...(externalIPs.length > 0 && { externalIPs }),
    ...(balancerIPs.length > 0 &&
      (spec.loadBalancerClass === GATEWAY_BALANCER ? { gatewayIP: balancerIPs[0] } : { balancerIPs })),
    ...(nodeIPs.length > 0 && { nodeIPs }),
    ...(type === 'LoadBalancer' && loadBalancerSourceRanges.length > 0 && { sourceRanges: loadBalancerSourceRanges }),
    ...(affinity && { affinitySeconds: affinity }),
    ...(spec.internalTrafficPolicy === 'Local' && { internalPolicy: 'Local' }),
    ...(spec.externalTrafficPolicy === 'Local' && { externalPolicy: 'Local' }),
    ...(spec.healthCheckNodePort && { healthCheckNodePort: spec.healthCheckNodePort }),
    ...(balancerIPs.length > 0 && announcer && { announcer }),
  };
}

/** Names of domains lead nowhere: kube-proxy and DNS leave such slices out, too. */
function endsItem({ metadata, addressType, ports, endpoints }: KubeObject & EndpointSlice): EndsItem | undefined {
  const service = metadata.labels?.['kubernetes.io/service-name'];
  if (!service || (addressType !== 'IPv4' && addressType !== 'IPv6')) return undefined;
  return {
    service: `${metadata.namespace}/${service}`,
    family: addressType,
    ports: (ports ?? []).map(({ name = '', protocol = 'TCP', port }) => ({
      name,
      protocol: protocol as Protocol,
      ...(port && { port }),
    })),
    ends: (endpoints ?? []).map(endItem),
  };
}

/** What isn't said is true of `ready` and `serving`, as the API has it. */
function endItem(endpoint: NonNullable<EndpointSlice['endpoints']>[number]): EndItem {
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
