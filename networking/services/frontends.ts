/**
 * Computes the frontends of Services on one node. A frontend is an address and port that clients connect to, with its
 * endpoints. Every rule driver takes this list and knows nothing about Services.
 */
import { trimSpace } from '../../schemas/go/strings.js';
import type { EndpointSliceItem, Protocol, ServiceItem } from '../../schemas/messages/service-feeds.js';
import {
  type CandidateEndpoint,
  type ChosenEndpoints,
  chooseEndpoints,
  type ServiceEndpoint,
  type NodeLocation,
} from './choose-endpoints.js';
import { allPortsFrontend } from './all-ports.js';
import type { ReservedPorts } from './reserved-ports.js';

/**
 * The source of a frontend, in order of precedence: an external address never displaces one that the cluster allocated.
 */
export const frontendKinds = ['clusterIP', 'nodePort', 'loadBalancer', 'externalIP'] as const;
export type FrontendKind = (typeof frontendKinds)[number];

export interface Frontend {
  readonly kind: FrontendKind;
  readonly address: string;
  readonly protocol: Protocol;
  readonly port: number;
  readonly ends: readonly ServiceEndpoint[];
  /** The endpoints for connections from a node or pod, if they differ from those for external clients. */
  readonly endsFromInside?: readonly ServiceEndpoint[];
  /** How long a client stays with the same endpoint. */
  readonly affinitySeconds?: number;
  /** The CIDRs of the clients that are allowed. Absent: all clients. */
  readonly sources?: readonly string[];
  /**
   * Without endpoints, connections are either refused at once or dropped, so that a load balancer tries another node.
   */
  readonly whenEmpty: 'refuse' | 'drop';
}

export interface NodeNetworkContext extends NodeLocation {
  /** The addresses on which node ports are exposed. */
  readonly addresses: readonly string[];
  /** Adds a listener that is called when `addresses` has changed. */
  readonly onAddressChange?: (listener: () => void) => void;
  /** The node's ExternalIP. Behind NAT, its traffic arrives at the first of `addresses`. */
  readonly externalAddress?: string | undefined;
  /** Receives the load balancer addresses that this node holds, but that the network does not deliver to it. */
  readonly onUndelivered?: (addresses: readonly string[]) => void;
  /** Receives those that another device has too, each with its hardware address. */
  readonly onConflicts?: (conflicts: ReadonlyMap<string, string>) => void;
  /**
   * The ports (`80/TCP`) on which host processes listen. Services do not take them over on the node's own addresses.
   */
  readonly listening?: ReadonlySet<string> | undefined;
  /** Where this node's pods reach the API server, instead of the endpoints of the `kubernetes` Service. */
  readonly api?: ApiRoute | undefined;
  /** The servers whose traffic external IPs must not capture, besides the API's endpoints. */
  readonly controlPlane?: readonly { readonly host: string; readonly port: number }[] | undefined;
  readonly reserved?: ReservedPorts | undefined;
  /** Whether a load balancer's TCP ports are also forwarded from the user's localhost. */
  readonly isOnLocalhost?: (service: ServiceItem) => boolean;
  /** The node runs no DNS server, so only pods serve the DNS Service. */
  readonly isDnsExternal?: boolean;
}

export interface ApiRoute {
  /** The cluster IP of the `kubernetes` Service. */
  readonly host: string;
  readonly port: number;
  readonly endpoint: ServiceEndpoint;
  /** Use this endpoint only if the Service has no ready one, because it is a longer route. */
  readonly isSpare?: boolean;
  /** Sets the listener that is called when `isSpare` has changed. */
  onChange?(listener: () => void): void;
}

type Port = ServiceItem['ports'][number];

/** Returns the frontends of one Service. `slices` are all its EndpointSlices. */
export function frontendsOf(
  service: ServiceItem,
  slices: readonly EndpointSliceItem[],
  node: NodeNetworkContext,
): Frontend[] {
  if (service.hasOtherProxy) return [];
  if (service.allPorts) return service.clusterIPs.map((address) => allPortsFrontend(address, slices));
  const { balancerIPs = [], nodeIPs = [], externalIPs = [], sourceRanges } = service;
  // Another node's address is left to that node, where a host process may be using the port.
  const served = nodeIPs.flatMap((address) =>
    address === node.externalAddress ? [address, node.addresses[0]] : address,
  );
  const balancers = [...balancerIPs, ...node.addresses.filter((address) => served.includes(address))];
  return service.ports.flatMap((port) => {
    const isFree = (address: string) => !node.addresses.includes(address) || !node.listening?.has(portText(port));
    const outer = (kind: FrontendKind, address: string, number = port.port) =>
      externalFrontend(service, { ...port, port: number }, { kind, address }, chosen(slices, port, address, node));
    return [
      ...service.clusterIPs.map((address) => {
        const frontend = clusterFrontend(service, port, address, chosen(slices, port, address, node, true));
        const isTaken = isApi(node.api, address, port) && !(node.api.isSpare && leadsElsewhere(frontend));
        return isTaken ? { ...frontend, ends: [node.api!.endpoint] } : frontend;
      }),
      ...(port.nodePort ? node.addresses : []).map((address) => outer('nodePort', address, port.nodePort)),
      ...balancers
        .filter(isFree)
        .map((address) => ({ ...outer('loadBalancer', address), ...sourcesFor(address, sourceRanges) })),
      ...siteFrontends(service, port, slices, node),
      ...externalIPs.filter(isFree).map((address) => outer('externalIP', address)),
    ];
  });
}

/** The site's address does not follow a Service's pods, so a node without one forwards even under the policy Local. */
function siteFrontends(
  service: ServiceItem,
  port: Port,
  slices: readonly EndpointSliceItem[],
  node: NodeNetworkContext,
): Frontend[] {
  if (!service.site) return [];
  const { ip: address, isBalanced } = service.site;
  const endpoints = chosen(slices, port, address, node);
  const served = endpoints.local.length > 0 ? service : { ...service, externalPolicy: undefined };
  const at = (kind: FrontendKind, number: number): Frontend =>
    externalFrontend(served, { ...port, port: number }, { kind, address }, endpoints);
  const isServed = isBalanced && !node.listening?.has(portText(port));
  return [
    ...(port.nodePort ? [at('nodePort', port.nodePort)] : []),
    ...(isServed ? [{ ...at('loadBalancer', port.port), ...sourcesFor(address, service.sourceRanges) }] : []),
  ];
}

/** `80/TCP`, as Kubernetes writes it. */
export const portText = ({ port, protocol }: Pick<Port, 'port' | 'protocol'>): string => `${port}/${protocol}`;

/** Ranges of the other IP family are ignored, and a `/0` range makes the check unnecessary. */
function sourcesFor(address: string, ranges: readonly string[] = []): Pick<Frontend, 'sources'> {
  const sources = ranges
    .map((range) => trimSpace(range).trim())
    .filter((range) => range.includes(':') === address.includes(':'));
  return sources.length > 0 && !sources.some((range) => range.endsWith('/0')) ? { sources } : {};
}

const isApi = (api: ApiRoute | undefined, address: string, { port }: Port): api is ApiRoute =>
  api?.host === address && api.port === port;

/** The API's endpoint is its own cluster IP if pods reach the gateway only through their node's agent. */
const leadsElsewhere = ({ address, ends }: Frontend): boolean => ends.some((end) => end.address !== address);

function clusterFrontend(service: ServiceItem, port: Port, address: string, endpoints: ChosenEndpoints): Frontend {
  const isLocal = service.internalPolicy === 'Local';
  const frontend = frontendAt(service, port, { kind: 'clusterIP', address }, isLocal && endpoints.isServed);
  return { ...frontend, ends: isLocal ? endpoints.local : endpoints.anywhere };
}

/** A frontend for external clients. */
function externalFrontend(
  service: ServiceItem,
  port: Port,
  at: Pick<Frontend, 'kind' | 'address'>,
  endpoints: ChosenEndpoints,
): Frontend {
  const frontend = frontendAt(service, port, at, service.externalPolicy === 'Local' && endpoints.isServed);
  if (service.externalPolicy !== 'Local') return { ...frontend, ends: endpoints.anywhere };
  return { ...frontend, ends: endpoints.local, endsFromInside: endpoints.anywhere };
}

const frontendAt = (
  { affinitySeconds }: ServiceItem,
  { protocol, port }: Port,
  at: Pick<Frontend, 'kind' | 'address'>,
  isElsewhere: boolean,
) => ({
  ...at,
  protocol,
  port,
  ...(affinitySeconds && { affinitySeconds }),
  whenEmpty: isElsewhere ? ('drop' as const) : ('refuse' as const),
});

function chosen(
  slices: readonly EndpointSliceItem[],
  port: Port,
  address: string,
  node: NodeNetworkContext,
  isClusterIP = false,
): ChosenEndpoints {
  const family = address.includes(':') ? 'IPv6' : 'IPv4';
  const candidates = slices.flatMap((slice) =>
    slice.family === family && !slice.isHeadless ? candidatesOf(slice, port) : [],
  );
  // An endpoint can be in two slices while it moves, and a terminating pod's address may already belong to a new pod.
  const unique = new Map<string, CandidateEndpoint>();
  for (const end of candidates) {
    const name = `${end.address} ${end.port}`;
    if (!end.terminating || !unique.has(name)) unique.set(name, end);
  }
  const all = [...unique.values()];
  if (!isClusterIP) return chooseEndpoints(all, node);
  // The cluster DNS Service lists its own address as an endpoint: each node answers there itself until pods do.
  const others = all.filter((end) => end.address !== address);
  const endpoints = chooseEndpoints(others, node);
  return endpoints.isServed || node.isDnsExternal || others.length === all.length
    ? endpoints
    : chooseEndpoints(all, node);
}

function candidatesOf({ ports, ends }: EndpointSliceItem, { name, protocol }: Port): CandidateEndpoint[] {
  const port = ports.find((slicePort) => slicePort.name === name && slicePort.protocol === protocol)?.port;
  // A loopback address refers to the pod's own network namespace, so the node cannot reach it.
  const isReachable = (address: string) => !address.startsWith('127.') && address !== '::1';
  if (port === undefined) return [];
  return ends.flatMap(({ addresses: [address], ...end }) =>
    address !== undefined && isReachable(address) ? [{ ...end, address, port }] : [],
  );
}
