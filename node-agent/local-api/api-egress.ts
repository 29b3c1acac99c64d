/**
 * Evaluates a pod's egress policies for the API. The firewall cannot, because it sees a connection to the pod's own
 * node, which is always allowed. Pure.
 */
import type { AllowRule } from '../../networking/policies/compile-policy.js';
import { parseIp } from '../../schemas/go/ip-address.js';
import { API_SERVICE_KEY } from '../../schemas/addresses/service-ranges.js';
import type { EndpointSliceItem } from '../../schemas/messages/service-feeds.js';

/** Whether a rule allows one of the endpoints of the `kubernetes` Service. `rules` is undefined if none apply. */
export function allowsApi(rules: readonly AllowRule[] | undefined, slices: Iterable<EndpointSliceItem>): boolean {
  if (!rules) return true;
  const endpoints = [...slices]
    .filter(({ service }) => service === API_SERVICE_KEY)
    .flatMap(({ ends, ports }) => ends.map(({ addresses }) => ({ address: addresses[0] ?? '', port: ports[0]?.port })));
  return endpoints.some(({ address, port = 0 }) =>
    rules.some(({ pods, ends, ranges, ports }) => {
      if (pods !== undefined || ends !== undefined) return false; // Gateways are not pods.
      const hasPort = !ports || (ports.protocol === 'TCP' && ports.ranges.some((range) => includesPort(range, port)));
      return hasPort && (!ranges || ranges.some((range) => includesAddress(range, address)));
    }),
  );
}

function includesPort(range: string, port: number): boolean {
  const [first = 0, last = first] = range.split('-').map(Number);
  return first <= port && port <= last;
}

function includesAddress(range: string, address: string): boolean {
  const [first, last, ip] = [...range.split('-'), address].map(parseIp);
  return ip !== undefined && first?.family === ip.family && first.value <= ip.value && ip.value <= last!.value;
}
