/** The NodePorts filter: a host port can be used once per node, address and protocol. */
import type { HostPort, PodRequest } from '../../../schemas/messages/auction.js';
import { resolvable, type NodeUse, type FilterFailure } from './filter-failure.js';

const NO_PORTS = resolvable("node(s) didn't have free ports for the requested pod ports");

export function isPortInUse({ ip, protocol, port }: HostPort, { ports }: NodeUse): boolean {
  const addresses = ports.get(`${protocol}/${port}`);
  if (!addresses || addresses.size === 0) return false;
  return ip === '0.0.0.0' || addresses.has(ip) || addresses.has('0.0.0.0');
}

export function checkHostPorts(use: NodeUse, { hostPorts }: PodRequest): FilterFailure | undefined {
  for (const port of hostPorts) if (isPortInUse(port, use)) return NO_PORTS;
  return undefined;
}
