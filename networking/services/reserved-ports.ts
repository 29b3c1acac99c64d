/**
 * The ports that Troupe keeps for itself on a machine, also while their servers are down. Everything that opens or
 * forwards a port for a user consults this list. Otherwise a Service could take the port of a server that is restarting,
 * receive its clients' credentials, and keep it from starting. Pure.
 */
import { isWildcardHost } from '../../schemas/addresses/listen-address.js';
import { fleetPorts, STORE_PORT } from '../../schemas/fleet/fleet-ports.js';
import { NEIGHBOR_PORT, PATH_PROBE_PORT } from '../../schemas/sites/neighbors.js';

/** A TCP server of this cluster, whose address its user chose or its supervisor picked. */
export interface OwnServer {
  readonly host: string;
  readonly port: number;
}

/** The owner of each port, such as `6443/TCP`. */
type Owners = ReadonlyMap<string, string>;

const tcp = (owner: string, ...ports: readonly number[]): [string, string][] =>
  ports.map((port) => [`${port}/TCP`, owner]);

/** The first twenty are those of `troupe up`, and the others those of `troupe dashboard`. */
const DASHBOARD_PORTS = Array.from({ length: 40 }, (_, index) => 6_480 + index);

/** Any node may come to use these, and other nodes connect to them. */
const ON_EVERY_ADDRESS: Owners = new Map([
  ...tcp('the kubelet API', 10_250),
  ...tcp('the checks between nodes', NEIGHBOR_PORT, PATH_PROBE_PORT),
  [`${PATH_PROBE_PORT}/UDP`, 'the checks between nodes'],
  ['4789/UDP', 'VXLAN'],
  ['6785/UDP', 'WireGuard'],
]);

/** The usual ports of all clusters on a machine, because the clients of a stopped one still connect to them. */
const ON_LOCALHOST: Owners = new Map([
  ...tcp('the API', fleetPorts.api),
  ...tcp('the dashboard', ...DASHBOARD_PORTS),
  ...tcp('joining nodes', fleetPorts.join),
  ...tcp('NATS', fleetPorts.nats, fleetPorts.natsRoutes),
  ...tcp('Redis', fleetPorts.redis, STORE_PORT, STORE_PORT + 1),
  ...tcp('etcd', fleetPorts.keeper, fleetPorts.keeper + 1),
]);

const isLoopback = (host: string): boolean => host === 'localhost' || host === '::1' || host.startsWith('127.');

/** A listener on all addresses includes localhost. */
const coversLocalhost = (host: string): boolean => isLoopback(host) || isWildcardHost(host);

const overlap = (host: string, address: string): boolean =>
  host === address || isWildcardHost(host) || (isLoopback(host) && coversLocalhost(address));

/** Returns what a port such as `4789/UDP` is reserved for on every address of every node. */
export const ownerOnEveryNode = (port: string): string | undefined => ON_EVERY_ADDRESS.get(port);

/** The API and the local dashboard of `troupe up`. */
export const localServers = (apiHost: string, apiPort: number, dashboardPort: number | undefined): OwnServer[] => [
  { host: apiHost, port: apiPort },
  ...(dashboardPort === undefined ? [] : [{ host: '127.0.0.1', port: dashboardPort }]),
];

export class ReservedPorts {
  /** `servers` may include those of other machines, which reserve nothing here. */
  constructor(private readonly servers: readonly OwnServer[] = []) {}

  /** Returns the ports that are reserved at one of the machine's addresses, or at the wildcard address. */
  at(address: string): Owners {
    const own = this.servers.filter(({ host }) => overlap(host, address)).map(({ port }) => port);
    return new Map([
      ...tcp("one of the cluster's servers", ...own),
      ...(coversLocalhost(address) ? ON_LOCALHOST : []),
      ...ON_EVERY_ADDRESS,
    ]);
  }

  /** Returns what a TCP port of localhost is reserved for, if anything. */
  ownerOnLocalhost(port: number): string | undefined {
    return this.at('127.0.0.1').get(`${port}/TCP`);
  }
}
