/**
 * Computes a Service's endpoints, grouped for EndpointSlices:
 * https://kubernetes.io/docs/concepts/services-networking/endpoint-slices/. Pure.
 */
import type { IpFamily } from '../../../../schemas/go/ip-address.js';
import { ipText, parseIp } from '../../../../schemas/go/ip-address.js';
import type { Service } from '../../../../schemas/meta/object.js';
import { familyOf } from '../../../../schemas/kinds/networking/ip-rules.js';
import type { PodAddress } from '../../workloads/pod-address.js';
import type { PodItem } from '../../pod-view.js';
import type { SliceGroup } from './next-slices.js';
import { isHeadless } from './service-view.js';
import type { Endpoint } from './slice-view.js';
import { portsKey, targetPorts } from './target-ports.js';
import { isBalanced } from './zone-balance.js';
import { isSpare } from '../../../../schemas/kinds/pod/spares.js';

/** Returns a node's zone: '' if it has none, undefined if the node does not exist. */
export type ZoneOf = (node: string) => string | undefined;

export function familiesOf(service: Service): readonly IpFamily[] {
  const { ipFamilies = [], clusterIP = '' } = service.spec ?? {};
  if (ipFamilies.length > 0) return ipFamilies as IpFamily[];
  return isHeadless(service) ? ['IPv4', 'IPv6'] : [familyOf(clusterIP)];
}

/** Returns the pod's IPs of one family, in canonical form. */
export function ipsOf({ ips }: PodAddress, family: IpFamily): string[] {
  return ips.flatMap((text) => {
    const ip = parseIp(text);
    return ip?.family === family ? [ipText(ip)] : [];
  });
}

/** Returns the pod's hostname if its subdomain names this Service, which gives the pod its own DNS record. */
export const hostnameIn = ({ metadata }: Service, { hostname, subdomain }: PodAddress): string | undefined =>
  subdomain === metadata.name ? hostname || undefined : undefined;

function hintsOf(service: Service, zone: string, nodeName: string): Endpoint['hints'] {
  const { trafficDistribution = '' } = service.spec ?? {};
  if (isBalanced(service)) return undefined;
  const isNode = trafficDistribution === 'PreferSameNode';
  if (!isNode && !['PreferClose', 'PreferSameZone'].includes(trafficDistribution)) return undefined;
  const hints = {
    ...(zone && { forZones: [{ name: zone }] }),
    ...(isNode && nodeName && { forNodes: [{ name: nodeName }] }),
  };
  return zone || hints.forNodes ? hints : undefined;
}

function endpointOf(service: Service, pod: PodItem, addresses: string[], zone: string): Endpoint {
  const { namespace, name, uid, nodeName, ready: serving, terminating } = pod;
  const ready = (service.spec?.publishNotReadyAddresses === true && !isSpare(pod)) || (serving && !terminating);
  const hostname = hostnameIn(service, pod.address!);
  const hints = ready ? hintsOf(service, zone, nodeName) : undefined;
  return {
    addresses,
    conditions: { ready, serving, terminating },
    ...(hostname && { hostname }),
    targetRef: { kind: 'Pod', namespace, name, uid },
    ...(nodeName && { nodeName }),
    ...(zone && { zone }),
    ...(hints && { hints }),
  };
}

function groupsOf(service: Service, pods: readonly PodItem[], zoneOf: ZoneOf, addressType: IpFamily): SliceGroup[] {
  const groups = new Map<string, SliceGroup & { endpoints: Endpoint[] }>();
  for (const pod of pods) {
    const addresses = ipsOf(pod.address!, addressType);
    const zone = zoneOf(pod.nodeName);
    // A pod on a deleted node will soon be gone. Skip it unless the Service publishes unready addresses.
    const isLost = zone === undefined && !service.spec?.publishNotReadyAddresses;
    if (addresses.length === 0 || isLost) continue;
    const ports = targetPorts(service, pod.address!);
    const key = portsKey(ports);
    const group = groups.get(key) ?? { addressType, ports, endpoints: [] };
    group.endpoints.push(endpointOf(service, pod, addresses, zone ?? ''));
    groups.set(key, group);
  }
  return groups.size > 0 ? [...groups.values()] : [{ addressType, ports: [], endpoints: [] }];
}

/** `pods` are the selected pods that have an address. */
export const serviceGroups = (service: Service, pods: readonly PodItem[], zoneOf: ZoneOf): readonly SliceGroup[] =>
  familiesOf(service).flatMap((family) => groupsOf(service, pods, zoneOf, family));
