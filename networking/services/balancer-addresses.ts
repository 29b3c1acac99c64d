/**
 * Which nodes serve a Service of type LoadBalancer at their own addresses, where nobody else balances its load: each node whose port is free, as k3s does. A load balancer of its
 * own is chosen by `spec.loadBalancerClass`. Pure.
 */
import type { Node, Service } from '../../schemas/meta/object.js';
import { announcerIn } from '../../schemas/addresses/balancer-pool.js';
import { portText } from './fronts.js';
import { takenPortsOf } from './node-network-condition.js';

/** A status that names more is of no use to anybody. */
const ADDRESSES_MAX = 100;
const EXCLUDED = 'node.kubernetes.io/exclude-from-external-load-balancers';
const SIMULATED = 'node.troupe.dev/simulated';

/** A node that can serve. */
export interface BalancerNode {
  readonly name: string;
  readonly address: string;
  readonly taken: readonly string[];
}

/** A Service that wants ports there, or has them. */
export interface BalancedService {
  readonly key: string;
  readonly uid: string;
  /** `80/TCP` */
  readonly ports: readonly string[];
  readonly isLocal: boolean;
  /** Where it is served now. */
  readonly addresses: readonly string[];
}

export const internalAddressOf = ({ status }: Node): string | undefined =>
  status?.addresses?.find(({ type }) => type === 'InternalIP')?.address;

/** Undefined for one that isn't ready, has no service network, or is to be passed over. */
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
  return { name: metadata.name, address, taken };
}

/** Undefined for one that somebody else serves: one of a class, or with an address that isn't a node's, as MetalLB gives it. One of a pool that is no more gets those of nodes. */
export function balancedService(key: string, service: Service): BalancedService | undefined {
  const { metadata, spec, status } = service;
  if (spec?.type !== 'LoadBalancer' || spec.loadBalancerClass || metadata.deletionTimestamp) return undefined;
  const ingress = status?.loadBalancer?.ingress ?? [];
  if (ingress.some(({ ipMode }) => ipMode !== 'Proxy') && announcerIn(service) === undefined) return undefined;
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
  /** In the order of the nodes' names. */
  readonly addresses: readonly string[];
  /** Why it isn't served on others: one line for each reason. */
  readonly hurdles: readonly string[];
}

/**
 * `others` want some of the same ports; whoever has them keeps them. `served`: the nodes that have ready ends, for a Service that takes outside connections only there.
 */
export function planBalancer(
  service: BalancedService,
  nodes: readonly BalancerNode[],
  others: readonly BalancedService[],
  served: ReadonlySet<string> | undefined,
): BalancerPlan {
  const hurdles = new Set<string>();
  const isFree = ({ name, address, taken }: BalancerNode): boolean => {
    const own = service.ports.filter((port) => taken.includes(port));
    if (own.length > 0) hurdles.add(`a program of node ${name} listens at port ${own.join(', ')}`);
    const rival = others.find(({ addresses }) => addresses.includes(address));
    const port = rival?.ports.find((one) => service.ports.includes(one));
    if (rival && port) hurdles.add(`port ${port} of the nodes is already used by Service ${rival.key}`);
    return own.length === 0 && port === undefined;
  };
  const chosen = nodes.filter(({ name }) => served?.has(name) !== false).filter(isFree);
  const sorted = chosen.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return { addresses: sorted.slice(0, ADDRESSES_MAX).map(({ address }) => address), hurdles: [...hurdles] };
}
