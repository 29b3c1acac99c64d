/** Selects the ports of the node's container that the user gets on localhost. */
import { readFile } from 'node:fs/promises';
import { portsIn } from '../../../node-agent/network/services/listening-ports.js';
import type { ServiceItem } from '../../../schemas/messages/service-feeds.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { machineAddress } from '../../../server/process/machine-address.js';

const LOOPBACK = '127.0.0.1';
const LISTENING = '0A';

/**
 * Returns the address behind each TCP port: those of the ingress proxy and of hostNetwork pods, then NodePorts, the ports
 * of LoadBalancers, and host ports. Of two with the same number, the first is offered.
 */
export async function findOfferedPorts(
  services: Iterable<ServiceItem>,
  pods: readonly Pod[],
): Promise<ReadonlyMap<number, string>> {
  const tables = await Promise.all(
    ['tcp', 'tcp6'].map((name) => readFile(`/proc/net/${name}`, 'utf8').catch(() => '')),
  );
  const offered = new Map(
    tables.flatMap((table) => portsIn(table, LISTENING, [LOOPBACK])).map((port) => [port, LOOPBACK]),
  );
  const offer = (port: number | undefined, address: string | undefined) =>
    void (port && address && !offered.has(port) && offered.set(port, address));
  let node: string | undefined;
  for (const { ports, nodeIPs = [], balancerIPs = [] } of services)
    for (const { protocol, port, nodePort } of ports) {
      if (protocol !== 'TCP') continue;
      if (nodePort) offer(nodePort, (node ??= machineAddress()));
      offer(port, nodeIPs[0] ?? balancerIPs[0]);
    }
  for (const { hostPort, hostIP, protocol = 'TCP' } of pods.flatMap(({ spec }) =>
    spec.containers.flatMap(({ ports = [] }) => ports),
  ))
    if (hostPort && protocol === 'TCP')
      offer(hostPort, hostIP && hostIP !== '0.0.0.0' ? hostIP : (node ??= machineAddress()));
  return offered;
}
