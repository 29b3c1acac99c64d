/** Lists the ports of stacks' load balancers. Compose publishes a port on localhost too, and Service rules cannot. Pure. */
import type { ServiceItem } from '../../../schemas/messages/service-feeds.js';
import type { RelayedPort } from './loopback-relay.js';

/** The ingress proxy could not listen on them any more. */
const PROXY_PORTS = [80, 443];

const hasAddress = ({ nodeIPs, balancerIPs }: ServiceItem): boolean => (nodeIPs ?? balancerIPs) !== undefined;

/** Of two Services with the same port, the one that has it on the network comes last. An offline machine gives it to none. */
export function publishedPortsOf(services: Iterable<ServiceItem>, hasProxy: boolean): RelayedPort[] {
  return [...services]
    .filter(({ isPublished, sourceRanges }) => isPublished && !sourceRanges)
    .sort((a, b) => Number(hasAddress(a)) - Number(hasAddress(b)))
    .flatMap(({ clusterIPs: [host], ports }) =>
      ports.flatMap(({ protocol, port }) => (host && protocol === 'TCP' ? { hostPort: port, host, port } : [])),
    )
    .filter(({ port }) => !hasProxy || !PROXY_PORTS.includes(port));
}
