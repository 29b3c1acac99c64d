/**
 * Tells a machine's processes where NATS and the store are. A process starts with the flags and then follows the files,
 * so it keeps running when control-plane nodes join, are replaced or move. Pure.
 */
import type { StoreRoute } from '../../runtime/snapshots/redis/store-route.js';
import { storeLocation } from '../../runtime/snapshots/redis/store-url.js';
import { isWildcardHost, parseHost } from '../../schemas/addresses/listen-address.js';
import type { MachineRole } from '../../schemas/fleet/machine-record.js';
import { type Fleet, hasFailoverManagers, localControlPlaneNode, storeEndpoint } from '../../schemas/fleet/machines.js';
import type { SettingValues } from '../../schemas/fleet/settings.js';
import { BUS_URLS_FILE, STORE_ROUTE_FILE } from '../../server/process/machine-directories.js';
import { joinAddresses } from '../state/join-addresses.js';
import { hostIn } from '../state/url-host.js';
import type { ProcessSpec } from './supervisor.js';

type Addresses = Pick<ProcessSpec, 'args' | 'files'>;

/** A voting node's processes connect to its own NATS server, and discover the others from it. */
export function busAddresses(fleet: Fleet, role: MachineRole): Addresses {
  const own = localControlPlaneNode(fleet);
  const servers = own ? [own] : fleet.controlMachines;
  const urls = fleet.tunnel
    ? joinAddresses(fleet).map((address) => `wss://${address}`)
    : servers.map(({ address }) => `tls://${hostIn(address)}:${fleet.ports.nats}`);
  const reserved = role === 'agent' ? ['--control-plane-endpoints', controlPlaneEndpoints(fleet, servers)] : [];
  return { args: ['--bus', urls.join(','), ...reserved], files: own ? {} : { [BUS_URLS_FILE]: JSON.stringify(urls) } };
}

export function storeAddresses(fleet: Fleet, role: MachineRole): Addresses {
  if (role === 'agent') return { args: [], files: {} };
  const route: StoreRoute = { ...storeEndpoint(fleet), replicas: hasFailoverManagers(fleet) ? 1 : 0 };
  const url = `rediss://${fleet.cluster}.${role}.${fleet.machine}@${storeLocation(route)}`;
  const isReplicated = role === 'host' && route.replicas > 0;
  const durability = isReplicated ? ['--durability', 'replicated', '--replicas', String(route.replicas)] : [];
  return { args: ['--store', url, ...durability], files: { [STORE_ROUTE_FILE]: JSON.stringify(route) } };
}

/** The agent reserves the same ports on the other control-plane nodes, which it knows as the API's endpoints. */
function controlPlaneEndpoints(
  { ports, storeAddress, storePort, apiAddress, nonVoting }: Fleet,
  servers: Fleet['controlMachines'],
): string {
  const all = [ports.api, ports.join, ports.nats, ports.natsRoutes, ports.redis, ports.keeper, ports.keeper + 1];
  if (storePort !== undefined) all.push(storePort, storePort + 1);
  return [
    ...servers.flatMap(({ address }) => all.map((port) => `${hostIn(address)}:${port}`)),
    ...(nonVoting ? [ports.api, ports.join].map((port) => `${hostIn(nonVoting.address)}:${port}`) : []),
    ...(storeAddress ? [`${hostIn(storeAddress.address)}:${ports.redis}`] : []),
    ...(apiAddress ? [`${hostIn(apiAddress.address)}:${ports.api}`] : []),
  ].join(',');
}

/** Returns the agent's flag that reserves the port of `--dashboard-url`, without which the gateway does not start. */
export function reserveDashboard(fleet: Fleet, { flags }: SettingValues): string[] {
  const [url, listen] = [flags['--dashboard-url']?.at(-1), flags['--dashboard-listen']?.at(-1)];
  const address = (fleet.nonVoting ?? localControlPlaneNode(fleet))?.address;
  if (url === undefined || address === undefined) return [];
  if (listen && !isWildcardHost(parseHost(listen) ?? '')) return [`--control-plane-endpoints=${listen}`];
  const port = listen?.split(':').at(-1) ?? (new URL(url).port || '443');
  return [`--control-plane-endpoints=${hostIn(address)}:${port}`];
}
