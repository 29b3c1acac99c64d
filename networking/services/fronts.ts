/**
 * Where the addresses of Services lead on one node. A front is an address and port that clients connect to; whatever drives the machine's rules takes the same list, and
 * knows nothing of Services. Pure.
 */
import { trimSpace } from '../../schemas/go/strings.js';
import type { EndsItem, Protocol, ServiceItem } from '../../schemas/messages/service-feeds.js';
import { type Candidate, type ChosenEnds, chosenEnds, type End, type Place } from './chosen-ends.js';

/** What made it. Where several Services want one address and port, that of the first kind here has it: nobody takes what the cluster has given out. */
export const frontKinds = ['clusterIP', 'nodePort', 'loadBalancer', 'externalIP'] as const;
export type FrontKind = (typeof frontKinds)[number];

export interface Front {
  readonly kind: FrontKind;
  readonly address: string;
  readonly protocol: Protocol;
  readonly port: number;
  readonly ends: readonly End[];
  /** For connections that begin on a node or in a pod, where these differ from those that come from outside. */
  readonly endsFromInside?: readonly End[];
  /** A client stays with its end for so long. */
  readonly affinitySeconds?: number;
  /** Only these clients get through: ranges of addresses. Everybody where absent. */
  readonly sources?: readonly string[];
  /** What a client without an end gets: an answer at once, or none, so that a load balancer looks for another node. */
  readonly whenEmpty: 'refuse' | 'drop';
}

export interface NodePlace extends Place {
  /** Node ports are there. */
  readonly addresses: readonly string[];
  /** Programs of the machine listen there (`80/TCP`): it keeps what comes to its own addresses. */
  readonly listening?: ReadonlySet<string> | undefined;
  /** Where this node's pods reach the API, in place of its Service's endpoints. */
  readonly api?: ApiPlace | undefined;
  /** The node has no DNS of its own, so only pods serve that Service. */
  readonly isDnsExternal?: boolean;
}

export interface ApiPlace {
  /** Of the Service. */
  readonly host: string;
  readonly port: number;
  readonly end: End;
  /** Only where the Service has no endpoint that is ready: the way there is a longer one. */
  readonly isSpare?: boolean;
}

type Port = ServiceItem['ports'][number];

/** Of one Service; `slices` are all of its own. */
export function frontsOf(service: ServiceItem, slices: readonly EndsItem[], place: NodePlace): Front[] {
  const { balancerIPs = [], nodeIPs = [], externalIPs = [], sourceRanges } = service;
  // Another node's own address is served there: it may have a program of its own at that port.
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

/** Ranges of the other family say nothing of an address, and one of everybody leaves nothing to check. */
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

/** For who comes from outside. */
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

function chosen(slices: readonly EndsItem[], port: Port, address: string, place: NodePlace): ChosenEnds {
  const family = address.includes(':') ? 'IPv6' : 'IPv4';
  const candidates = slices.flatMap((slice) => (slice.family === family ? candidatesOf(slice, port) : []));
  // While an end moves from one slice to another it may be in both, and a pod that ends may have left its address to another one.
  const unique = new Map<string, Candidate>();
  for (const end of candidates) {
    const name = `${end.address} ${end.port}`;
    if (!end.terminating || !unique.has(name)) unique.set(name, end);
  }
  const all = [...unique.values()];
  // The cluster's DNS names its own address: each node answers there itself, until pods do.
  const others = all.filter((end) => end.address !== address);
  const ends = chosenEnds(others, place);
  return ends.isServed || place.isDnsExternal || others.length === all.length ? ends : chosenEnds(all, place);
}

function candidatesOf({ ports, ends }: EndsItem, { name, protocol }: Port): Candidate[] {
  const port = ports.find((one) => one.name === name && one.protocol === protocol)?.port;
  // A pod's own loopback is not the node's: such an end can't be reached from here.
  const isReachable = (address: string) => !address.startsWith('127.') && address !== '::1';
  if (port === undefined) return [];
  return ends.flatMap(({ addresses: [address], ...end }) =>
    address !== undefined && isReachable(address) ? [{ ...end, address, port }] : [],
  );
}
