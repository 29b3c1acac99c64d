/** Picks a Service CIDR for a new cluster that does not overlap any of this machine's networks. */
import { machineRoutes, findOverlappingNetwork, ownNetworks } from '../../node-agent/network/machine-routes.js';
import { parseIpRange } from '../../schemas/go/ip-address.js';
import { freeServiceRange, DEFAULT_SERVICE_RANGE } from '../../schemas/addresses/service-ranges.js';
import type { ServiceRangeOptions } from './service-ranges.js';

/**
 * If no CIDR is free, returns the default, and the cluster starts without Service routing. Throws if the requested CIDR
 * overlaps a local network.
 */
export async function chooseServiceRange({
  requested,
  pods,
  progress,
}: Omit<ServiceRangeOptions, 'store'>): Promise<string> {
  const routes = await machineRoutes();
  const free = freeServiceRange([...ownNetworks(routes).map(({ range }) => range), ...(pods ? [pods] : [])]);
  const wanted = requested ?? DEFAULT_SERVICE_RANGE;
  const other = findOverlappingNetwork(parseIpRange(wanted)!, routes);
  if (requested !== undefined && other)
    throw new Error(
      `--service-cidr ${requested} overlaps a network of this machine (${other}): use ${free ?? 'another CIDR'}`,
    );
  if (free && other)
    progress.print(`Using Service CIDR ${free}, because the default overlaps a network of this machine (${other}).`);
  return requested ?? free ?? DEFAULT_SERVICE_RANGE;
}
