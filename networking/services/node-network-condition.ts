/**
 * Encodes the state of a node's service network in the Node condition that network plugins use. Users see it in
 * `kubectl describe node`, and the load balancer controller parses it.
 */
import { hasExternalNetwork } from '../../schemas/addresses/pod-ranges.js';
import type { Node } from '../../schemas/meta/object.js';
import { formatTime } from '../../schemas/meta/time.js';

/** False when healthy. Kubernetes taints a node on which it is True. */
export const NETWORK_CONDITION = 'NetworkUnavailable';
/** Takes its place on a node with an external network plug-in, because that writes NetworkUnavailable itself. */
const SERVICES_CONDITION = 'ServicesRouted';

const SERVED = 'ServicesAreServed';
const UNSERVED = 'OnlyPodsAreConnected';
// 0.3.0 parses this part of the message too, so its wording must not change.
const TAKEN = 'programs of this machine have ports that Services want at its address: ';
const REFUSED = '; external IPs are not routed where the control plane listens: ';
const WITHHELD = '; Services do not get these ports, which Troupe reserves: ';
const UNDELIVERED = '; the network does not deliver these load balancer addresses: ';
const CONTESTED = '; other devices have these load balancer addresses: ';
const LOST = '; stacks publish ports on addresses that the node no longer has: ';
const LOST_SINCE = '; addresses have been missing since ';
const AT = ' at ';

/** An entry of `taken` for an external IP, such as `6443/TCP at 192.0.2.1`. */
export const refusedEndpointText = (port: string, address: string): string => `${port}${AT}${address}`;

/** The entries of `taken` for a reserved port, such as `6443/TCP on localhost`. */
export const onLocalhost = (port: string): string => `${port} on localhost`;
export const asNodePort = (port: string): string => `${port} as a node port`;

function kindOfEntry(entry: string): 'refused' | 'withheld' | 'ports' {
  if (entry.includes(AT)) return 'refused';
  return entry.includes(' ') ? 'withheld' : 'ports';
}

/** The addresses of stacks' ports that a node lacks. */
export interface LostAddresses {
  readonly addresses: readonly string[];
  /** When its agent noticed the earliest loss. The condition's own time does not change with its message. */
  readonly sinceMs: number;
}

export interface NetworkCondition {
  /** They default to NetworkUnavailable and False. */
  readonly type?: string;
  readonly status?: 'True' | 'False';
  readonly reason: string;
  readonly message: string;
}

/**
 * `taken` lists the ports, such as `80/TCP`, that Services cannot use on the node's own address. It is undefined if the
 * node does not route Service addresses. `undelivered` lists load balancer addresses that the node holds in vain, and
 * `conflicts` has the hardware addresses of other devices that hold one too.
 */
export function toNetworkCondition(
  taken: readonly string[] | undefined,
  undelivered: readonly string[] = [],
  lost?: LostAddresses,
  conflicts: ReadonlyMap<string, string> = new Map(),
): NetworkCondition {
  if (!taken) return { reason: UNSERVED, message: 'Service addresses are not routed on this node' };
  const { refused, withheld, ports } = Object.groupBy(taken, kindOfEntry);
  const exceptions =
    (undelivered.length > 0 ? UNDELIVERED + undelivered.join(', ') : '') +
    (conflicts.size > 0 ? CONTESTED + Array.from(conflicts, (entry) => entry.join(AT)).join(', ') : '') +
    (lost ? LOST + lost.addresses.join(', ') + LOST_SINCE + formatTime(lost.sinceMs) : '') +
    (refused ? REFUSED + refused.join(', ') : '') +
    (withheld ? WITHHELD + withheld.join(', ') : '') +
    (ports ? `; ${TAKEN}${ports.join(', ')}` : '');
  return { reason: SERVED, message: `Service addresses are routed to their pods${exceptions}` };
}

/** The same for a node with an external network plug-in. */
export const toServicesCondition = (
  taken: readonly string[] | undefined,
  undelivered?: readonly string[],
  lost?: LostAddresses,
  conflicts?: ReadonlyMap<string, string>,
): NetworkCondition => ({
  ...toNetworkCondition(taken, undelivered, lost, conflicts),
  type: SERVICES_CONDITION,
  status: taken ? 'True' : 'False',
  ...(!taken && { message: 'Troupe does not route Service addresses on this node' }),
});

function servedMessageOf(node: Node): string | undefined {
  const wanted = hasExternalNetwork(node) ? SERVICES_CONDITION : NETWORK_CONDITION;
  const condition = node.status?.conditions?.find(({ type }) => type === wanted);
  return condition?.reason === SERVED ? (condition.message ?? '') : undefined;
}

/** Reads back the ports that were passed to `toNetworkCondition`. */
export function takenPortsOf(node: Node): readonly string[] | undefined {
  const message = servedMessageOf(node);
  return message === undefined ? undefined : (message.split(TAKEN)[1]?.split(', ') ?? []);
}

/** Reads back its entries for external IPs. */
export function refusedEndpointsOf(node: Node): readonly { readonly port: string; readonly address: string }[] {
  return listAfter(REFUSED, node)
    .map((entry) => entry.split(AT))
    .map(([port = '', address = '']) => ({ port, address }));
}

/** Reads back its entries for reserved ports. */
export const withheldPortsOf = (node: Node): readonly string[] => listAfter(WITHHELD, node);

export const undeliveredAddressesOf = (node: Node): readonly string[] => listAfter(UNDELIVERED, node);

export const contestedAddressesOf = (node: Node): readonly string[] =>
  listAfter(CONTESTED, node).map((entry) => entry.split(AT)[0]!);

export const lostAddressesOf = (node: Node): readonly string[] => listAfter(LOST, node);

/** Undefined if the condition names no loss. */
export const lossTimeOf = (node: Node): string | undefined => listAfter(LOST_SINCE, node)[0];

const listAfter = (words: string, node: Node): readonly string[] =>
  servedMessageOf(node)?.split(words)[1]?.split(';')[0]?.split(', ') ?? [];
