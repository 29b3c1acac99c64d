/**
 * Compiles a NetworkPolicy to allow rules for each direction. A connection must match one rule of any policy that
 * selects the pod.
 */
import type { INetworkPolicy } from '../../schemas/api/networking-v1.js';
import type { Protocol } from '../../schemas/messages/service-feeds.js';
import type { LabelSelector } from '../../schemas/meta/label-selector.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { type IpBlock, rangesOf } from './address-ranges.js';
import type { PodSet } from './pod-sets.js';

export type NetworkPolicy = Omit<INetworkPolicy, 'metadata'> & KubeObject;
type Spec = NonNullable<INetworkPolicy['spec']>;
type Port = NonNullable<NonNullable<Spec['ingress']>[number]['ports']>[number];
type Peer = NonNullable<NonNullable<Spec['ingress']>[number]['from']>[number];

/** A connection must satisfy every field that is present. */
export interface AllowRule {
  /** The peer is in this pod set. */
  readonly pods?: string;
  /** The peer is in one of these address ranges. */
  readonly ranges?: readonly string[];
  /** The destination port is in one of these ranges. */
  readonly ports?: { readonly protocol: Protocol; readonly ranges: readonly string[] };
  /** The destination is in this set of endpoints, which resolves a named port. */
  readonly ends?: string;
}

export interface CompiledPolicy {
  readonly namespace: string;
  readonly selector: LabelSelector;
  /** Absent if the policy does not restrict ingress. An empty list denies all. */
  readonly in?: readonly AllowRule[];
  readonly out?: readonly AllowRule[];
  /** Keyed by the names that the allow rules use. */
  readonly sets: ReadonlyMap<string, PodSet>;
  /** Why the rules could not be compiled. The policy then isolates its pods and allows nothing. */
  readonly problem?: string;
}

/** Rules grow with the product of peers and ports, and each node loads those of all namespaces together. */
const RULES_MAX = 5_000;
/** Address and port ranges in all rules. They must fit into one message to a node. */
const RANGES_MAX = 100_000;

/** `setName` must give different sets different names. Nodes need the one in set-name.ts. */
export function compilePolicy({ metadata, spec }: NetworkPolicy, setName: NameOf): CompiledPolicy {
  const { podSelector = {}, ingress = [], egress = [], policyTypes } = spec ?? {};
  const namespace = metadata.namespace ?? '';
  const selector = podSelector as LabelSelector;
  const types = policyTypes?.length ? policyTypes : ['Ingress', ...(egress.length > 0 ? ['Egress'] : [])];
  const sets = new Map<string, PodSet>();
  const nameOf = (set: PodSet): string => {
    const name = setName(set);
    sets.set(name, set);
    return name;
  };
  const selected = { namespace, pods: selector };
  let [rules, ranges] = [0, 0];
  const sidesOf = (peers: readonly Peer[] | undefined, ports: readonly Port[] | undefined): readonly Side[] => {
    const [sides, groups] = [peersOf(peers, namespace), portsOf(ports).length];
    rules += sides.length * groups;
    for (const side of sides)
      ranges += (ports?.length ?? 0) + (side !== 'anybody' && 'ranges' in side ? side.ranges.length * groups : 0);
    if (rules > RULES_MAX || ranges > RANGES_MAX)
      throw new RangeError(`its peers and ports need more than ${RULES_MAX} rules or ${RANGES_MAX} ranges`);
    return sides;
  };
  const comingIn = () =>
    ingress.flatMap(({ from, ports }) => ingressRules(sidesOf(from, ports), ports, selected, nameOf));
  const goingOut = () => egress.flatMap(({ to, ports }) => egressRules(sidesOf(to, ports), ports, nameOf));
  const [hasIn, hasOut] = [types.includes('Ingress'), types.includes('Egress')];
  try {
    return { namespace, selector, ...(hasIn && { in: comingIn() }), ...(hasOut && { out: goingOut() }), sets };
  } catch (error) {
    const problem = `the policy allows nothing, because ${(error as Error).message}`;
    return { namespace, selector, ...(hasIn && { in: [] }), ...(hasOut && { out: [] }), sets: new Map(), problem };
  }
}

/** One peer: a pod set, address ranges, or any address. */
type Side = { readonly set: PodSet } | { readonly ranges: readonly string[] } | 'anybody';
type NameOf = (set: PodSet) => string;

function peersOf(peers: readonly Peer[] | undefined, namespace: string): readonly Side[] {
  if (!peers?.length) return ['anybody'];
  const ranges = rangesOf(peers.flatMap(({ ipBlock }) => (ipBlock ? [ipBlock as IpBlock] : [])));
  const sets = peers.filter(({ ipBlock }) => !ipBlock).map((peer) => ({ set: podsOf(peer, namespace) }));
  return ranges.length > 0 ? [...sets, { ranges }] : sets;
}

const podsOf = ({ podSelector, namespaceSelector }: Peer, namespace: string): PodSet => ({
  ...(namespaceSelector ? { namespaces: namespaceSelector as LabelSelector } : { namespace }),
  ...(podSelector && { pods: podSelector as LabelSelector }),
});

/** For ingress, a named port is resolved on the selected pods. */
const ingressRules = (sides: readonly Side[], ports: readonly Port[] | undefined, selected: PodSet, nameOf: NameOf) =>
  sides.flatMap((side) =>
    portsOf(ports).map((port): AllowRule => {
      if (!port || 'ranges' in port) return { ...peerRuleOf(side, nameOf), ...(port && { ports: port }) };
      return { ...peerRuleOf(side, nameOf), ends: nameOf({ ...selected, port }) };
    }),
  );

/** For egress, a named port is resolved on each peer, so it can only match pods. */
const egressRules = (sides: readonly Side[], ports: readonly Port[] | undefined, nameOf: NameOf) =>
  sides.flatMap((side) =>
    portsOf(ports).map((port): AllowRule => {
      if (!port || 'ranges' in port) return { ...peerRuleOf(side, nameOf), ...(port && { ports: port }) };
      if (side !== 'anybody' && 'set' in side) return { ends: nameOf({ ...side.set, port }) };
      return { ...peerRuleOf(side, nameOf), ends: nameOf({ port }) };
    }),
  );

function peerRuleOf(side: Side, nameOf: NameOf): AllowRule {
  if (side === 'anybody') return {};
  return 'set' in side ? { pods: nameOf(side.set) } : { ranges: side.ranges };
}

type NamedPort = NonNullable<PodSet['port']>;

/** Groups numeric ports by protocol. Undefined stands for any port. */
function portsOf(
  ports: readonly Port[] | undefined,
): readonly (NonNullable<AllowRule['ports']> | NamedPort | undefined)[] {
  if (!ports?.length) return [undefined];
  const named = ports.flatMap(({ port, protocol = 'TCP' }) =>
    typeof port === 'string' ? [{ name: port, protocol: protocol as Protocol }] : [],
  );
  const numbers = Map.groupBy(
    ports.filter(({ port }) => typeof port !== 'string'),
    ({ protocol = 'TCP' }) => protocol as Protocol,
  );
  return [...[...numbers].map(([protocol, list]) => ({ protocol, ranges: portRanges(list) })), ...named];
}

const PORT_MAX = 65_535;

/** Merges adjacent and overlapping ranges, because the kernel rejects overlaps. */
function portRanges(ports: readonly Port[]): readonly string[] {
  const spans = ports
    .map(({ port, endPort }) => ({
      first: Number(port ?? 0),
      last: port === undefined ? PORT_MAX : (endPort ?? Number(port)),
    }))
    .toSorted((a, b) => a.first - b.first);
  const result: { first: number; last: number }[] = [];
  for (const span of spans) {
    const before = result.at(-1);
    if (before && span.first <= before.last + 1) before.last = Math.max(before.last, span.last);
    else result.push(span);
  }
  return result.map(({ first, last }) => (first === last ? String(first) : `${first}-${last}`));
}
