/** Fronts as the kernel's load balancer has them (`/proc/net/ip_vs`), and the lines by which ipvsadm makes them so. Pure. */
import type { Protocol } from '../../../../schemas/messages/service-feeds.js';
import type { ServiceEndpoint } from '../../../../networking/services/choose-endpoints.js';
import type { Frontend } from '../../../../networking/services/frontends.js';

export interface LoadedEnd {
  /** 0: it gets no new clients. */
  readonly weight: number;
  /** Of all kinds, also those that are ending. */
  readonly connections: number;
}

export interface VirtualServer {
  readonly affinitySeconds: number;
  /** `10.200.0.5:8080` → what the kernel says of it. */
  readonly ends: ReadonlyMap<string, LoadedEnd>;
}

type Place = Pick<Frontend, 'address' | 'protocol' | 'port'>;

const OPTIONS: Readonly<Record<Protocol, string>> = { TCP: '-t', UDP: '-u', SCTP: '--sctp-service' };

/** `-t 10.96.0.5:80`, as ipvsadm names it. */
export const serverName = ({ address, protocol, port }: Place): string => `${OPTIONS[protocol]} ${address}:${port}`;

const endName = ({ address, port }: ServiceEndpoint): string => `${address}:${port}`;

/** By their names. */
export function serversIn(table: string): Map<string, VirtualServer> {
  const servers = new Map<string, VirtualServer>();
  let ends = new Map<string, LoadedEnd>();
  for (const line of table.split('\n').slice(3)) {
    const [kind = '', place = '', , ...rest] = line.trim().split(/\s+/);
    if (kind === '->') {
      const [weight, active, ending] = rest.map(Number);
      ends.set(placeOf(place), { weight: weight!, connections: active! + ending! });
    } else if (isProtocol(kind)) {
      ends = new Map();
      const affinitySeconds = rest[0] === 'persistent' ? Number(rest[1]) : 0;
      servers.set(`${OPTIONS[kind]} ${placeOf(place)}`, { affinitySeconds, ends });
    }
  }
  return servers;
}

const isProtocol = (word: string): word is Protocol => word in OPTIONS;

/** `0A600005:0050`. */
function placeOf(hex: string): string {
  const [address = '', port = ''] = hex.split(':');
  return `${(address.match(/../g) ?? []).map((byte) => Number.parseInt(byte, 16)).join('.')}:${Number.parseInt(port, 16)}`;
}

/** Clients may come to it at any time, and only the kernel knows when the last one has left. */
const SERVING: LoadedEnd = { weight: 1, connections: 1 };
const LEAVING: LoadedEnd = { weight: 0, connections: 1 };

/**
 * What becomes of `there` for this front; undefined where nothing is left. An end that leaves gets no new clients, and goes once the kernel has said that it has none. Those of UDP know
 * no end, so they are led to another at once.
 */
export function serverAfter(front: Frontend, there: VirtualServer | undefined): VirtualServer | undefined {
  const ends = new Map(front.ends.map((end) => [endName(end), SERVING]));
  for (const [end, { weight, connections }] of there?.ends ?? [])
    if (!ends.has(end) && front.protocol !== 'UDP' && weight + connections > 0) ends.set(end, LEAVING);
  return ends.size > 0 ? { affinitySeconds: front.affinitySeconds ?? 0, ends } : undefined;
}

/** Ends that serve come first, so that there is one at each moment. */
export function linesBetween(
  name: string,
  before: VirtualServer | undefined,
  after: VirtualServer | undefined,
): string[] {
  if (!after) return before ? [`-D ${name}`] : [];
  const settings = `${name} -s rr${after.affinitySeconds > 0 ? ` -p ${after.affinitySeconds}` : ''}`;
  return [
    ...(before?.affinitySeconds === after.affinitySeconds ? [] : [`${before ? '-E' : '-A'} ${settings}`]),
    ...[...after.ends].flatMap(([end, { weight }]) => {
      const had = before?.ends.get(end)?.weight;
      return had === weight ? [] : [`${had === undefined ? '-a' : '-e'} ${name} -r ${end} -m -w ${weight}`];
    }),
    ...[...(before?.ends.keys() ?? [])].filter((end) => !after.ends.has(end)).map((end) => `-d ${name} -r ${end}`),
  ];
}
