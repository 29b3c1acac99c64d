/** What the machine's programs `ip` and `bridge` are told of the ways to other machines' pods. Pure. */
import { type IpFamily, type IpRange, ipRangeText, ipText, sizeOf } from '../../../schemas/go/ip-address.js';

export interface Peer {
  /** The addresses of its pods, of one family. */
  readonly range: IpRange;
  /** Its own address, where the tunnel ends. */
  readonly machine: string;
  /** That of the family of its pods, which may be the same; undefined where it has told none. */
  readonly next: string | undefined;
  /** By which WireGuard knows it; undefined where one of both machines has none. */
  readonly key?: string | undefined;
  /** A control machine: all others reach it, so it passes on what those send to each other that reach nobody else. */
  readonly isHub?: boolean;
}

/**
 * `link`: the machines are on one network, and the other one passes packets on. `tunnel`: they travel within others (VXLAN). `wireguard`: the same, sealed, by a connection that
 * either of them may begin.
 */
export type Way = 'link' | 'tunnel' | 'wireguard';

/** Marks our routes among those of the machine. */
export const PROTOCOL = 84;

/** `mark`: seven hexadecimal digits. */
export const tunnelDevice = (mark: string): string => `vxlan${mark}`;
/** machine-address.ts tells it from a machine's own. */
export const wireguardDevice = (mark: string): string => `wg-${mark}`;
export const metricOf = (mark: string): number => Number.parseInt(mark, 16);

export interface OwnSide {
  /** The interface of the tunnel. */
  readonly device: string;
  readonly wireguard: string;
  /** Tells the routes of one cluster from those of another. */
  readonly metric: number;
}

/** What programs need to know of a family. */
interface FamilyOfPrograms {
  readonly bits: number;
  readonly flag: string;
  /** To each address that a machine is given. */
  readonly added: string;
  readonly tables: 'iptables' | 'ip6tables';
}

export const families: Readonly<Record<IpFamily, FamilyOfPrograms>> = {
  IPv4: { bits: 32, flag: '-4', added: '', tables: 'iptables' },
  // Without `nodad` the kernel first asks for a second whether another machine has the address.
  IPv6: { bits: 128, flag: '-6', added: ' nodad', tables: 'ip6tables' },
};

/** No pod has the first and the last address of a range: by these machines ask each other on either way, whichever the pods take. */
export const tunnelEnd = ({ family, base }: IpRange): string => ipText({ family, value: base });
export const linkEnd = (range: IpRange): string =>
  ipText({ family: range.family, value: range.base + sizeOf(range) - 1n });

/** Made of its range, so nobody has to be told of it: of what ranges that are paired have in common. */
export function macOf({ base }: IpRange): string {
  const bytes = [24n, 16n, 8n, 0n].map((shift) => ((base >> shift) & 255n).toString(16).padStart(2, '0'));
  return ['02', '54', ...bytes].join(':');
}

/** What the receiving machine knows its cluster's packets by: another number for each range. */
export const tunnelNumber = ({ family, base, bits }: IpRange): number =>
  Number((base >> BigInt(families[family].bits - bits)) & 0xffffffn);

/** How a machine is reached. */
export interface Ways {
  /** That of pods. */
  readonly way: Way;
  /** These lead there, if only to see whether they do. */
  readonly setUp: ReadonlySet<Way>;
  /** No way does. */
  readonly isLost: boolean;
}

/** Destination → its route, in the order in which the kernel takes them: the way to a tunnel's end before what goes by it. `by`: who leads there, where the machine itself is out of reach. */
export function routesTo(peer: Peer, { way, setUp }: Ways, own: OwnSide, by?: Hop): Map<string, string> {
  const end = `proto ${PROTOCOL} metric ${own.metric}`;
  const { range, next } = peer;
  const routes = new Map<string, string>();
  if (setUp.has('tunnel')) routes.set(tunnelEnd(range), `dev ${own.device} ${end}`);
  if (setUp.has('link')) routes.set(linkEnd(range), `via ${next} ${end}`);
  return routes.set(ipRangeText(range), `${gatewayAt(by ?? { peer, way }, own)} ${end}`);
}

export interface Hop {
  readonly peer: Peer;
  readonly way: Way;
}

function gatewayAt({ peer, way }: Hop, { device, wireguard }: OwnSide): string {
  if (way === 'link') return `via ${peer.next}`;
  return way === 'tunnel' ? `via ${tunnelEnd(peer.range)} dev ${device} onlink` : `dev ${wireguard}`;
}

/** Where the tunnel finds it: a line for `ip`, and one for `bridge`. */
export function tunnelEntries({ range, machine }: Peer, { device }: OwnSide): { ip: string; bridge: string } {
  const mac = macOf(range);
  return {
    ip: `neigh replace ${tunnelEnd(range)} lladdr ${mac} dev ${device} nud permanent`,
    bridge: `fdb replace ${mac} dev ${device} dst ${machine} vni ${tunnelNumber(range)}`,
  };
}

/** `listed`: what `ip route show proto 84` says. The destinations of one cluster. */
export const destinationsIn = (listed: string, metric: number): string[] =>
  routesIn(listed, metric).map(([destination]) => destination!);

/** The same, with their ways. */
export function waysIn(listed: string, { device, wireguard, metric }: OwnSide): Map<string, Way> {
  const wayOf = (words: readonly string[]): Way =>
    words.includes(wireguard) ? 'wireguard' : words.includes(device) ? 'tunnel' : 'link';
  return new Map(routesIn(listed, metric).map((words) => [words[0]!, wayOf(words)]));
}

const routesIn = (listed: string, metric: number): string[][] =>
  listed
    .split('\n')
    .map((line) => line.split(' '))
    .filter((words) => words.includes(String(metric)));
