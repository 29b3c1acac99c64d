/** Computes the addresses in an Ingress's status. */
import type { IIngress } from '../../schemas/api/networking-v1.js';
import { externalAddressOf } from '../../schemas/addresses/external-address.js';
import type { Node } from '../../schemas/meta/object.js';
import { ingressProxyOf, type UnavailableListener } from '../proxy/node-condition.js';

/** More addresses than this would not be useful. */
const ADDRESSES_MAX = 100;

type Address = NonNullable<NonNullable<NonNullable<IIngress['status']>['loadBalancer']>['ingress']>[number];

/** A node that may serve Ingresses. */
export interface IngressNode {
  readonly name: string;
  readonly serves: readonly string[];
  /** The node's addresses, until its agent has reported. Those that are already in a status are kept. */
  readonly undecided: readonly string[];
  /** Published instead of the addresses in `serves`. */
  readonly externalAddress?: string;
  readonly problem?: string;
  readonly taken?: readonly UnavailableListener[];
}

/** Returns undefined for a node that is not ready or is being deleted, since clients cannot reach it. */
export function toIngressNode(node: Node): IngressNode | undefined {
  const { metadata, status } = node;
  const isReady = status?.conditions?.some(({ type, status: state }) => type === 'Ready' && state === 'True');
  if (!isReady || metadata.deletionTimestamp) return undefined;
  const ingressProxy = ingressProxyOf(node);
  const own = (status?.addresses ?? []).map(({ address }) => address);
  const externalAddress = externalAddressOf(node);
  return {
    name: metadata.name,
    ...(externalAddress && { externalAddress }),
    serves: ingressProxy && 'addresses' in ingressProxy ? ingressProxy.addresses : [],
    undecided: ingressProxy ? [] : [...own, '127.0.0.1'],
    ...(ingressProxy && 'problem' in ingressProxy && { problem: ingressProxy.problem }),
    ...(ingressProxy?.taken && { taken: ingressProxy.taken }),
  };
}

/**
 * Troupe recognizes its own status entries by these ports, which other controllers omit. When an Ingress moves to
 * another controller, Troupe can thus clear its own entries without erasing that controller's.
 */
const PORTS: Address['ports'] = [
  { port: 80, protocol: 'TCP' },
  { port: 443, protocol: 'TCP' },
];

export const isOwnStatus = (addresses: readonly Address[]): boolean =>
  addresses.length > 0 && addresses.every(({ ports }) => ports?.map(({ port }) => port).join() === '80,443');

/** The addresses at which clients reach the nodes. `known` lists the addresses that were reported before. */
export function servedAt(nodes: Iterable<IngressNode>, known: Iterable<string>): string[] {
  const before = [...new Set(known)];
  const all = Array.from(nodes, ({ serves, undecided }) => [
    ...serves,
    ...before.filter((ip) => undecided.includes(ip)),
  ]);
  return [...new Set(all.flat())].sort();
}

/** Like `servedAt`, with the external address of each node that has one. */
export function publishedAt(nodes: Iterable<IngressNode>, known: Iterable<string>): string[] {
  const published = (node: IngressNode): IngressNode =>
    node.externalAddress && node.serves.length > 0 ? { ...node, serves: [node.externalAddress] } : node;
  return servedAt(Array.from(nodes, published), known);
}

/** `before` is the current status. */
export function addressesAt(nodes: Iterable<IngressNode>, before: readonly Address[]): Address[] {
  const known = before.flatMap(({ ip }) => ip ?? []);
  return publishedAt(nodes, known)
    .slice(0, ADDRESSES_MAX)
    .map((ip) => ({ ip, ports: PORTS }));
}
