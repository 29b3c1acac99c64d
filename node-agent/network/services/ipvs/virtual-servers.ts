/** Parses the virtual servers in `/proc/net/ip_vs` and computes the ipvsadm commands that update them. Pure. */
import type { Protocol } from '../../../../schemas/messages/service-feeds.js';
import type { ServiceEndpoint } from '../../../../networking/services/choose-endpoints.js';
import type { Frontend } from '../../../../networking/services/frontends.js';

export interface LoadedEndpoint {
  /** An endpoint with weight 0 gets no new connections. */
  readonly weight: number;
  /** Active and inactive (closing) connections. */
  readonly connections: number;
}

export interface VirtualServer {
  readonly affinitySeconds: number;
  /** Endpoint, such as `10.200.0.5:8080` → its state in the kernel. */
  readonly endpoints: ReadonlyMap<string, LoadedEndpoint>;
}

type Place = Pick<Frontend, 'address' | 'protocol' | 'port'>;

const OPTIONS: Readonly<Record<Protocol, string>> = { TCP: '-t', UDP: '-u', SCTP: '--sctp-service' };

/** Returns the name in ipvsadm syntax, such as `-t 10.96.0.5:80`. */
export const serverName = ({ address, protocol, port }: Place): string => `${OPTIONS[protocol]} ${address}:${port}`;

const endpointName = ({ address, port }: ServiceEndpoint): string => `${address}:${port}`;

/** Parses `/proc/net/ip_vs` into virtual servers, keyed by name. */
export function serversIn(table: string): Map<string, VirtualServer> {
  const servers = new Map<string, VirtualServer>();
  let endpoints = new Map<string, LoadedEndpoint>();
  for (const line of table.split('\n').slice(3)) {
    const [kind = '', address = '', , ...rest] = line.trim().split(/\s+/);
    if (kind === '->') {
      const [weight, active, inactive] = rest.map(Number);
      endpoints.set(placeOf(address), { weight: weight!, connections: active! + inactive! });
    } else if (isProtocol(kind)) {
      endpoints = new Map();
      const affinitySeconds = rest[0] === 'persistent' ? Number(rest[1]) : 0;
      servers.set(`${OPTIONS[kind]} ${placeOf(address)}`, { affinitySeconds, endpoints });
    }
  }
  return servers;
}

const isProtocol = (word: string): word is Protocol => word in OPTIONS;

/** Decodes a hexadecimal address and port, such as `0A600005:0050`. */
function placeOf(hex: string): string {
  const [address = '', port = ''] = hex.split(':');
  return `${(address.match(/../g) ?? []).map((byte) => Number.parseInt(byte, 16)).join('.')}:${Number.parseInt(port, 16)}`;
}

/** Both states assume an open connection, since only the kernel knows when the last one has closed. */
const SERVING: LoadedEndpoint = { weight: 1, connections: 1 };
const LEAVING: LoadedEndpoint = { weight: 0, connections: 1 };

/**
 * Returns the desired virtual server for a frontend, given the current one (`existing`), or undefined if it has no
 * endpoints. A removed endpoint drains: it gets no new connections and is deleted once the kernel reports none. UDP
 * flows never close, so UDP endpoints are deleted immediately.
 */
export function serverAfter(frontend: Frontend, existing: VirtualServer | undefined): VirtualServer | undefined {
  const endpoints = new Map(frontend.ends.map((end) => [endpointName(end), SERVING]));
  for (const [end, { weight, connections }] of existing?.endpoints ?? [])
    if (!endpoints.has(end) && frontend.protocol !== 'UDP' && weight + connections > 0) endpoints.set(end, LEAVING);
  return endpoints.size > 0 ? { affinitySeconds: frontend.affinitySeconds ?? 0, endpoints } : undefined;
}

/** Returns the ipvsadm commands for an update. Serving endpoints come first, so that one is available at all times. */
export function linesBetween(
  name: string,
  before: VirtualServer | undefined,
  after: VirtualServer | undefined,
): string[] {
  if (!after) return before ? [`-D ${name}`] : [];
  const settings = `${name} -s rr${after.affinitySeconds > 0 ? ` -p ${after.affinitySeconds}` : ''}`;
  return [
    ...(before?.affinitySeconds === after.affinitySeconds ? [] : [`${before ? '-E' : '-A'} ${settings}`]),
    ...[...after.endpoints].flatMap(([end, { weight }]) => {
      const previousWeight = before?.endpoints.get(end)?.weight;
      return previousWeight === weight
        ? []
        : [`${previousWeight === undefined ? '-a' : '-e'} ${name} -r ${end} -m -w ${weight}`];
    }),
    ...[...(before?.endpoints.keys() ?? [])]
      .filter((end) => !after.endpoints.has(end))
      .map((end) => `-d ${name} -r ${end}`),
  ];
}
