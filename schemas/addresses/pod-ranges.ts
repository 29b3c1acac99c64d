/** The ranges of addresses that nodes have for their pods, all of them out of one of the cluster's. Pure. */
import { type IpRange, ipRangeText, ipText, parseIpRange, sizeOf } from '../meta/ip-address.js';

/** Agents name the networks that their machines have: a node gets no range that would be two places there. Whoever has this annotation needs a range. */
export const NETWORKS_ANNOTATION = 'node.troupe.dev/networks';
/** The machine's address of IPv6. It is none of the Node's own, since pods of the machine's network would have it, too. */
export const MACHINE6_ANNOTATION = 'node.troupe.dev/ipv6';
/** By which other machines' WireGuard knows this one's; absent where it has none. */
export const WIREGUARD_ANNOTATION = 'node.troupe.dev/wireguard-key';
/** More say too little about what is in use. */
export const NETWORKS_MAX = 64;

export interface PodRanges {
  readonly cluster: IpRange;
  /** The length of each node's prefix. */
  readonly nodeBits: number;
  /** Also for nodes that don't ask, as Kubernetes has it. */
  readonly isForAll: boolean;
}

/** From the first address to the last, as numbers. */
export interface Span {
  readonly first: number;
  readonly last: number;
}

/** Apart from what single machines choose for themselves (node-agent/network/pod-range.ts). */
const USUAL_CLUSTER = '10.208.0.0/12';
const USUAL_NODE_BITS = 24;
/** Agents must have room for an address of their own, and for pods. */
const NODE_BITS_MAX = 28;
/** As in Kubernetes: more ranges would be slow to look through. */
const RANGES_BITS_MAX = 16;

export function spanOf(text: string): Span | undefined {
  const range = parseIpRange(text);
  if (range?.family !== 'IPv4') return undefined;
  return { first: Number(range.base), last: Number(range.base + sizeOf(range)) - 1 };
}

export const networksIn = (annotation: string | undefined): readonly Span[] =>
  (annotation ?? '').split(',', NETWORKS_MAX).flatMap((text) => spanOf(text) ?? []);

/** What users have said, or the usual; a text says what is wrong with it. */
export function podRangesOf(clusterCidr?: string, nodeBits?: number): PodRanges | string {
  const cluster = parseIpRange(clusterCidr ?? USUAL_CLUSTER);
  const bits = nodeBits ?? USUAL_NODE_BITS;
  if (cluster?.family !== 'IPv4')
    return `--cluster-cidr ${JSON.stringify(clusterCidr)} is no range of IPv4 addresses: write 10.208.0.0/12`;
  const [min, max] = [cluster.bits, Math.min(NODE_BITS_MAX, cluster.bits + RANGES_BITS_MAX)];
  if (!(bits >= min && bits <= max))
    return `--node-cidr-mask-size ${bits} does not fit ${ipRangeText(cluster)}: it is from ${min} to ${max}`;
  return { cluster, nodeBits: bits, isForAll: clusterCidr !== undefined };
}

export const usualPodRanges: PodRanges = {
  cluster: parseIpRange(USUAL_CLUSTER)!,
  nodeBits: USUAL_NODE_BITS,
  isForAll: false,
};

/** Whether pods must stay out of a network that a machine has. Who chose addresses for pods knows of a network that has them all. */
export function isInTheWay({ first, last }: Span, { cluster, isForAll }: PodRanges): boolean {
  const [from, to] = [Number(cluster.base), Number(cluster.base + sizeOf(cluster)) - 1];
  return !isForAll || first > from || last < to;
}

/** The first one from the `start`th on that touches nothing; then those before it. Undefined where all is taken. */
export function freeRange({ cluster, nodeBits }: PodRanges, taken: Iterable<Span>, start: number) {
  const size = 2 ** (32 - nodeBits);
  const count = 2 ** (nodeBits - cluster.bits);
  const base = Number(cluster.base);
  const used = new Set<number>();
  for (const { first, last } of taken) {
    const [from, to] = [Math.floor((first - base) / size), Math.floor((last - base) / size)];
    for (let i = Math.max(0, from); i <= Math.min(to, count - 1); i++) used.add(i);
  }
  for (let tries = 0; tries < count; tries++) {
    const index = (start + tries) % count;
    if (!used.has(index))
      return { index, text: `${ipText({ family: 'IPv4', value: BigInt(base + index * size) })}/${nodeBits}` };
  }
  return undefined;
}
