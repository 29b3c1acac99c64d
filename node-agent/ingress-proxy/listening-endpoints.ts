/** Lists where the ingress proxy listens, for the machine's firewall. Pure. */
import type { RoutingTable } from '../../networking/proxy/routing-table.js';
import { listenAddressesOf, podListenAddressesOf, type ProxyNodeContext } from './haproxy/compile-table.js';

/** Leaves out an address that another process has taken, which must not be exposed in the proxy's place. */
export function listeningEndpoints(
  { listeners }: RoutingTable,
  node: ProxyNodeContext,
): readonly { address: string; port: number }[] {
  const all = listeners.flatMap((one) => [...listenAddressesOf(one, node), ...podListenAddressesOf(one, node)]);
  return [...new Set(all)]
    .filter((text) => !node.taken?.has(text))
    .map((text) => {
      const [, address, port] = /^\[?(.*?)]?:(\d+)$/.exec(text)!;
      return { address: address!, port: Number(port) };
    });
}
