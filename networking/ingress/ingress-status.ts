/** Where clients reach an Ingress, as its status has it. Pure. */
import type { IIngress } from 'kubernetes-models/networking.k8s.io/v1';
import type { Node } from '../../schemas/meta/object.js';
import { edgeOf, type TakenListener } from '../proxy/node-edge-condition.js';

/** A status that names more is of no use to anybody. */
const ADDRESSES_MAX = 100;

type Address = NonNullable<NonNullable<NonNullable<IIngress['status']>['loadBalancer']>['ingress']>[number];

/** A node that may serve Ingresses. */
export interface EdgeNode {
  readonly name: string;
  readonly serves: readonly string[];
  /** Its own, while its agent has said nothing yet: what is said of them stays. */
  readonly undecided: readonly string[];
  readonly problem?: string;
  readonly taken?: readonly TakenListener[];
}

/** Undefined for one that is away: what it serves, nobody reaches. */
export function edgeNode(node: Node): EdgeNode | undefined {
  const { metadata, status } = node;
  const isReady = status?.conditions?.some(({ type, status: state }) => type === 'Ready' && state === 'True');
  if (!isReady || metadata.deletionTimestamp) return undefined;
  const edge = edgeOf(node);
  const own = (status?.addresses ?? []).map(({ address }) => address);
  return {
    name: metadata.name,
    serves: edge && 'addresses' in edge ? edge.addresses : [],
    undecided: edge ? [] : [...own, '127.0.0.1'],
    ...(edge && 'problem' in edge && { problem: edge.problem }),
    ...(edge?.taken && { taken: edge.taken }),
  };
}

/** By its ports: other controllers leave them out. So an Ingress that goes to one of them is given up without taking what that says. */
const PORTS: Address['ports'] = [
  { port: 80, protocol: 'TCP' },
  { port: 443, protocol: 'TCP' },
];

export const isOwnStatus = (addresses: readonly Address[]): boolean =>
  addresses.length > 0 && addresses.every(({ ports }) => ports?.map(({ port }) => port).join() === '80,443');

/** Where clients reach the nodes. `known`: what was said of it before. */
export function servedAt(nodes: Iterable<EdgeNode>, known: Iterable<string>): string[] {
  const before = [...new Set(known)];
  const all = Array.from(nodes, ({ serves, undecided }) => [
    ...serves,
    ...before.filter((ip) => undecided.includes(ip)),
  ]);
  return [...new Set(all.flat())].sort();
}

/** `before`: what the status has now. */
export function addressesAt(nodes: Iterable<EdgeNode>, before: readonly Address[]): Address[] {
  const known = before.flatMap(({ ip }) => ip ?? []);
  return servedAt(nodes, known)
    .slice(0, ADDRESSES_MAX)
    .map((ip) => ({ ip, ports: PORTS }));
}
