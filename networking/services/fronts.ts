/**
 * Computes the frontends of Services on one node. A frontend is an address and port that clients connect to, with its
 * endpoints. Every rule driver takes this list and knows nothing about Services.
 */
import { trimSpace } from '../../schemas/go/strings.js';
import type { EndpointSliceItem, Protocol, ServiceItem } from '../../schemas/messages/service-feeds.js';
import { type Candidate, type ChosenEnds, chosenEnds, type End, type Place } from './chosen-ends.js';

/**
 * The source of a frontend, in order of precedence: an external address never displaces one that the cluster allocated.
 */
export const frontKinds = ['clusterIP', 'nodePort', 'loadBalancer', 'externalIP'] as const;
export type FrontKind = (typeof frontKinds)[number];

export interface Front {
  readonly kind: FrontKind;
  readonly address: string;
  readonly protocol: Protocol;
  readonly port: number;
  readonly ends: readonly End[];
  /** The endpoints for connections from a node or pod, if they differ from those for external clients. */
  readonly endsFromInside?: readonly End[];
  /** How long a client stays with the same endpoint. */
  readonly affinitySeconds?: number;
  /** The CIDRs of the clients that are allowed. Absent: all clients. */
  readonly sources?: readonly string[];
  /**
   * Without endpoints, connections are either refused at once or dropped, so that a load balancer tries another node.
   */
  readonly whenEmpty: 'refuse' | 'drop';
}

export interface NodePlace extends Place {
  /** The addresses on which node ports are exposed. */
  readonly addresses: readonly string[];
  /**
   * The ports (`80/TCP`) on which host processes listen. Services do not take them over on the node's own addresses.
   */
  readonly listening?: ReadonlySet<string> | undefined;
  /** Where this node's pods reach the API server, instead of the endpoints of the `kubernetes` Service. */
  readonly api?: ApiPlace | undefined;
  /** The node runs no DNS server, so only pods serve the DNS Service. */
  readonly isDnsExternal?: boolean;
}

export interface ApiPlace {
  /** The cluster IP of the `kubernetes` Service. */
  readonly host: string;
  readonly port: number;
  readonly end: End;
  /** Use this endpoint only if the Service has no ready one, because it is a longer route. */
  readonly isSpare?: boolean;
}

type Port = ServiceItem['ports'][number];

/** Returns the frontends of one Service. `slices` are all its EndpointSlices. */
export function frontsOf(service: ServiceItem, slices: readonly EndpointSliceItem[], place: NodePlace): Front[] {
  const { balancerIPs = [], nodeIPs = [], externalIPs = [], sourceRanges } = service;
  // Another node's address is left to that node, where a host process may be using the port.
  const balancers = [...balancerIPs, ...nodeIPs.filter((address) => place.addresses.includes(address))];
  return service.ports.flatMap((port) => {
    const isFree = (address: string) => !place.addresses.includes(address) || !place.listening?.has(portText(port));
    const outer = (kind: FrontKind, address: string, number = port.port) =>
      outerFront(service, { ...port, port: number }, { kind, address }, chosen(slices, port, address, place));
    return [
      ...service.clusterIPs.map((address) => {
        const front = clusterFront(service, port, address, chosen(slices, port, address, place));
        const isTaken = isApi(place.api, address, port) && !(place.api.isSpare && front.ends.length > 0);
        return isTaken ? { ...front, ends: [place.api!.end] } : front;
      }),
      ...(port.nodePort ? place.addresses : []).map((address) => outer('nodePort', address, port.nodePort)),
      ...balancers
        .filter(isFree)
        .map((address) => ({ ...outer('loadBalancer', address), ...sourcesFor(address, sourceRanges) })),
      ...externalIPs.filter(isFree).map((address) => outer('externalIP', address)),
    ];
  });
}

/** `80/TCP`, as Kubernetes writes it. */
export const portText = ({ port, protocol }: Pick<Port, 'port' | 'protocol'>): string => `${port}/${protocol}`;

/** Ranges of the other IP family are ignored, and a `/0` range makes the check unnecessary. */
function sourcesFor(address: string, ranges: readonly string[] = []): Pick<Front, 'sources'> {
  const sources = ranges
    .map((range) => trimSpace(range).trim())
    .filter((range) => range.includes(':') === address.includes(':'));
  return sources.length > 0 && !sources.some((range) => range.endsWith('/0')) ? { sources } : {};
}

const isApi = (api: ApiPlace | undefined, address: string, { port }: Port): api is ApiPlace =>
  api?.host === address && api.port === port;

function clusterFront(service: ServiceItem, port: Port, address: string, ends: ChosenEnds): Front {
  const isLocal = service.internalPolicy === 'Local';
  const front = frontAt(service, port, { kind: 'clusterIP', address }, isLocal && ends.isServed);
  return { ...front, ends: isLocal ? ends.here : ends.anywhere };
}

/** A frontend for external clients. */
function outerFront(service: ServiceItem, port: Port, at: Pick<Front, 'kind' | 'address'>, ends: ChosenEnds): Front {
  const front = frontAt(service, port, at, service.externalPolicy === 'Local' && ends.isServed);
  if (service.externalPolicy !== 'Local') return { ...front, ends: ends.anywhere };
  return { ...front, ends: ends.here, endsFromInside: ends.anywhere };
}

const frontAt = (
  { affinitySeconds }: ServiceItem,
  { protocol, port }: Port,
  at: Pick<Front, 'kind' | 'address'>,
  isElsewhere: boolean,
) => ({
  ...at,
  protocol,
  port,
  ...(affinitySeconds && { affinitySeconds }),
  whenEmpty: isElsewhere ? ('drop' as const) : ('refuse' as const),
});

function chosen(slices: readonly EndpointSliceItem[], port: Port, address: string, place: NodePlace): ChosenEnds {
  const family = address.includes(':') ? 'IPv6' : 'IPv4';
  const candidates = slices.flatMap((slice) => (slice.family === family ? candidatesOf(slice, port) : []));
  // An endpoint can be in two slices while it moves, and a terminating pod's address may already belong to a new pod.
  const unique = new Map<string, Candidate>();
  for (const end of candidates) {
    const name = `${end.address} ${end.port}`;
    if (!end.terminating || !unique.has(name)) unique.set(name, end);
  }
  const all = [...unique.values()];
  // The cluster DNS Service lists its own address as an endpoint: each node answers there itself until pods do.
  const others = all.filter((end) => end.address !== address);
  const ends = chosenEnds(others, place);
  return ends.isServed || place.isDnsExternal || others.length === all.length ? ends : chosenEnds(all, place);
}

function candidatesOf({ ports, ends }: EndpointSliceItem, { name, protocol }: Port): Candidate[] {
  const port = ports.find((one) => one.name === name && one.protocol === protocol)?.port;
  // A loopback address refers to the pod's own network namespace, so the node cannot reach it.
  const isReachable = (address: string) => !address.startsWith('127.') && address !== '::1';
  if (port === undefined) return [];
  return ends.flatMap(({ addresses: [address], ...end }) =>
    address !== undefined && isReachable(address) ? [{ ...end, address, port }] : [],
  );
}
