/**
 * The built-in load balancer without an address pool. As in k3s, a LoadBalancer Service is exposed on the address of
 * every node on which its ports are free. Another implementation is selected with `spec.loadBalancerClass`.
 */
import { internalAddressOf } from '../../schemas/kinds/core/node-address.js';
import type { Node, Service } from '../../schemas/meta/object.js';
import { announcerOf } from '../../schemas/addresses/balancer-pool.js';
import { externalAddressOf } from '../../schemas/addresses/external-address.js';
import { portText } from './frontends.js';
import { takenPortsOf } from './node-network-condition.js';
import { ownerOnEveryNode } from './reserved-ports.js';

/** More addresses than this in a status would not be useful. */
const ADDRESSES_MAX = 100;
const EXCLUDED = 'node.kubernetes.io/exclude-from-external-load-balancers';
const SIMULATED = 'node.troupe.dev/simulated';

/** A node that can expose LoadBalancer Services. */
export interface BalancerNode {
  readonly name: string;
  readonly address: string;
  /** Published instead of `address`. */
  readonly externalAddress?: string;
  readonly taken: readonly string[];
}

/** A Service that requests or holds ports on the nodes. */
export interface BalancedService {
  readonly key: string;
  readonly uid: string;
  /** `80/TCP` */
  readonly ports: readonly string[];
  readonly isLocal: boolean;
  /** The addresses currently in its status. */
  readonly addresses: readonly string[];
}

/** Returns undefined for a node that is not ready, has no service network, or is excluded from load balancers. */
export const balancerNode = (node: Node): BalancerNode | undefined => eligibleNode(node, takenPortsOf(node));

export const isSimulatedNode = ({ metadata }: Node): boolean => metadata.labels?.[SIMULATED] === 'true';

/** Like `balancerNode`, for a simulated node: it has no service network, and no ports that could be in use. */
export const simulatedBalancerNode = (node: Node): BalancerNode | undefined => eligibleNode(node, []);

function eligibleNode(node: Node, taken: readonly string[] | undefined): BalancerNode | undefined {
  const { metadata, status } = node;
  const isReady = status?.conditions?.some(({ type, status: state }) => type === 'Ready' && state === 'True');
  const address = internalAddressOf(node);
  if (!taken || !isReady || !address || address.startsWith('127.')) return undefined;
  if (metadata.deletionTimestamp || metadata.labels?.[EXCLUDED] !== undefined) return undefined;
  const externalAddress = externalAddressOf(node);
  return { name: metadata.name, address, ...(externalAddress && { externalAddress }), taken };
}

/**
 * Returns undefined if another implementation handles the Service: it has a loadBalancerClass, or an address that is
 * not a node's, such as one from MetalLB. A Service whose address pool was removed falls back to the nodes' addresses.
 */
export function balancedService(key: string, service: Service): BalancedService | undefined {
  const { metadata, spec, status } = service;
  if (spec?.type !== 'LoadBalancer' || spec.loadBalancerClass || metadata.deletionTimestamp) return undefined;
  const ingress = status?.loadBalancer?.ingress ?? [];
  if (ingress.some(({ ipMode }) => ipMode !== 'Proxy') && announcerOf(service) === undefined) return undefined;
  return {
    key,
    uid: metadata.uid,
    ports: (spec.ports ?? []).map(({ port, protocol = 'TCP' }) =>
      portText({ port, protocol: protocol as Parameters<typeof portText>[0]['protocol'] }),
    ),
    isLocal: spec.externalTrafficPolicy === 'Local',
    addresses: ingress.flatMap(({ ip }) => ip ?? []),
  };
}

export interface BalancerPlan {
  /** Sorted by node name. */
  readonly addresses: readonly string[];
  /** Why other nodes do not expose the Service, one line per reason. */
  readonly obstacles: readonly string[];
}

function describeTakenPorts(node: string, ports: readonly string[]): string {
  const reserved = ports.find(ownerOnEveryNode);
  if (reserved) return `Troupe reserves port ${reserved} of the nodes for ${ownerOnEveryNode(reserved)}`;
  return `a process on node ${node} is already listening on port ${ports.join(', ')}`;
}

/**
 * `others` are the Services that request some of the same ports; a current holder keeps them. `served` lists the nodes
 * with ready endpoints if externalTrafficPolicy is Local.
 */
export function planBalancer(
  service: BalancedService,
  nodes: readonly BalancerNode[],
  others: readonly BalancedService[],
  served: ReadonlySet<string> | undefined,
): BalancerPlan {
  const obstacles = new Set<string>();
  // When a node's address has changed, a holder keeps its ports until its own status has been updated.
  const known = new Set(nodes.map(({ address, externalAddress }) => externalAddress ?? address));
  const isMoving = ({ addresses }: BalancedService): boolean =>
    service.addresses.length === 0 && addresses.some((address) => !known.has(address));
  const isFree = ({ name, address, externalAddress = address, taken }: BalancerNode): boolean => {
    const own = service.ports.filter((port) => taken.includes(port));
    if (own.length > 0) obstacles.add(describeTakenPorts(name, own));
    const rival = others.find(
      (other) => isMoving(other) || [address, externalAddress].some((one) => other.addresses.includes(one)),
    );
    const port = rival?.ports.find((rivalPort) => service.ports.includes(rivalPort));
    if (rival && port) obstacles.add(`port ${port} of the nodes is already used by Service ${rival.key}`);
    return own.length === 0 && port === undefined;
  };
  const chosen = nodes.filter(({ name }) => served?.has(name) !== false).filter(isFree);
  const sorted = chosen.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const addresses = new Set(sorted.map(({ address, externalAddress }) => externalAddress ?? address));
  return { addresses: [...addresses].slice(0, ADDRESSES_MAX), obstacles: [...obstacles] };
}
