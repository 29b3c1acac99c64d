/** Finds the Services and NetworkPolicies that nodes do not implement as written. */
import { compilePolicy, type NetworkPolicy } from '../../../networking/policies/compile-policy.js';
import { ignoresPolicies } from '../../../networking/policies/enforcement.js';
import { portText } from '../../../networking/services/frontends.js';
import {
  contestedAddressesOf,
  lossTimeOf,
  lostAddressesOf,
  refusedEndpointsOf,
  undeliveredAddressesOf,
} from '../../../networking/services/node-network-condition.js';
import { findSizeProblem, isTooLargeWith } from '../../../networking/services/service-size.js';
import { ANNOUNCED } from '../../../schemas/addresses/balancer-pool.js';
import { endpointSliceFeed, type ServiceItem, serviceFeed } from '../../../schemas/messages/service-feeds.js';
import type { KubeObject, Node } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { conditionWith, type Finding, sinceOf, timeOr } from './finding.js';
import { readAnnouncerName } from '../../../migrations/readers/schemas/addresses/announcer-name.js';
import { isForMembers } from './member-workload-findings.js';

/** The endpoints of a Service that could have this many are not counted, so most searches read no EndpointSlices. */
const ENDPOINTS_MAX = 50_000;

export function findInNetworkPolicy(object: KubeObject): Finding[] {
  const { problem } = compilePolicy(object as NetworkPolicy, () => '');
  return [...(problem ? [tooLargePolicy(object, problem)] : []), unenforcedPolicy(object)];
}

function tooLargePolicy(policy: KubeObject, problem: string): Finding {
  const cause = `Its pods are isolated, and ${problem}.`;
  return { reason: 'NetworkPolicyTooLarge', sinceMs: timeOr(policy), cause, advice: 'Use fewer peers or ports.' };
}

const ignoringNodes = new WeakMap<CacheEntry, boolean>();

const isIgnoringNode = (node: CacheEntry): boolean =>
  ignoringNodes.getOrInsertComputed(node, () => ignoresPolicies(node.object));

function unenforcedPolicy(policy: KubeObject): Finding {
  return {
    reason: 'NetworkPolicyNotEnforced',
    sinceMs: timeOr(policy),
    cause: 'It has no effect on a node whose pod network is off.',
    advice:
      'Find those nodes and their reasons with the command. A node needs --network on, root, and a container engine that runs as root on the same machine.',
    command: 'troupe network',
    unless: async (lookup, list) => !(await list('nodes')).some(isIgnoringNode) || isForMembers(policy, lookup),
  };
}

export function findLostAddresses(node: KubeObject): Finding[] {
  const addresses = lostAddressesOf(node as Node);
  if (addresses.length === 0) return [];
  const cause = `A stack publishes ports on ${addresses.join(', ')}, which the node no longer has.`;
  const advice = "Restore the address, or change the Compose file's ports and deploy it again.";
  // A node's message is untrusted, and an unreadable time must not hide the problem.
  const sinceMs = parseTime(lossTimeOf(node as Node) ?? '') || timeOr(node);
  return [{ reason: 'PublishedAddressLost', sinceMs, cause, advice }];
}

export function findUnservedService(object: KubeObject): Finding[] {
  const service = serviceFeed.project(object);
  return [
    ...(service && isTooLargeWith(service, ENDPOINTS_MAX) ? [tooLarge(object, service)] : []),
    ...(service?.externalIPs ? [refusedExternalIp(object, service)] : []),
    ...(service?.announcer ? [undeliveredAddress(object, service), contestedAddress(object, service)] : []),
  ];
}

function tooLarge(object: KubeObject, service: ServiceItem): Finding {
  const { namespace, name } = object.metadata;
  return {
    reason: 'ServiceTooLarge',
    sinceMs: timeOr(object),
    cause: 'Nodes do not serve the Service: its ports times addresses times endpoints need too many rules.',
    advice: 'Split the Service.',
    async unless(_, list) {
      const slices = (await list(endpointSliceFeed.type, namespace))
        .filter(({ labels }) => labels?.['kubernetes.io/service-name'] === name)
        .flatMap((slice) => endpointSliceFeed.project(slice.object) ?? []);
      return !findSizeProblem(service, slices);
    },
  };
}

const announcedMsOf = (service: KubeObject): number => sinceOf(service, conditionWith(service, ANNOUNCED, 'True'));

function undeliveredAddress(object: KubeObject, { announcer = '', gatewayIP, balancerIPs }: ServiceItem): Finding {
  const holder = readAnnouncerName(announcer);
  const address = gatewayIP ?? balancerIPs?.[0] ?? '';
  return {
    reason: 'LoadBalancerUnreachable',
    sinceMs: announcedMsOf(object),
    cause: `Node ${holder} holds the address ${address}, but the network does not deliver packets for it.`,
    advice:
      "Most clouds deliver only addresses that they have assigned. Unset --load-balancer-pool to use the nodes' own addresses.",
    async unless(_, list) {
      const node = (await list('nodes')).find(({ key }) => key === holder);
      return !node || !undeliveredAddressesOf(node.object as Node).includes(address);
    },
  };
}

function contestedAddress(object: KubeObject, { announcer = '', gatewayIP, balancerIPs }: ServiceItem): Finding {
  const holder = readAnnouncerName(announcer);
  const address = gatewayIP ?? balancerIPs?.[0] ?? '';
  return {
    reason: 'LoadBalancerAddressInUse',
    sinceMs: announcedMsOf(object),
    cause: `Another device on the network also has the address ${address}, so clients may reach either.`,
    advice: `Change that device's address, or remove it from --load-balancer-pool. The conditions of node ${holder} name the device.`,
    async unless(_, list) {
      const node = (await list('nodes')).find(({ key }) => key === holder);
      return !node || !contestedAddressesOf(node.object as Node).includes(address);
    },
  };
}

const refusedByNode = new WeakMap<CacheEntry, ReturnType<typeof refusedEndpointsOf>>();

function refusedBy(node: CacheEntry): ReturnType<typeof refusedEndpointsOf> {
  if (!refusedByNode.has(node)) refusedByNode.set(node, refusedEndpointsOf(node.object as Node));
  return refusedByNode.get(node)!;
}

function refusedExternalIp(object: KubeObject, service: ServiceItem): Finding {
  const [addresses, ports] = [new Set(service.externalIPs), new Set(service.ports.map(portText))];
  return {
    reason: 'ExternalIPRefused',
    sinceMs: timeOr(object),
    cause:
      'Nodes do not route one of its ports at an external IP, because the control plane uses that address and port.',
    advice: 'Choose another port or address.',
    unless: async (_, list) =>
      !(await list('nodes')).flatMap(refusedBy).some(({ address, port }) => addresses.has(address) && ports.has(port)),
  };
}
