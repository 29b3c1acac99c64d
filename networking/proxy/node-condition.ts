/**
 * Encodes the state of a node's ingress proxy in a Node condition. Users see it in `kubectl describe node`, and the
 * Ingress controller parses it to find the serving addresses. A node with nothing to serve has no such condition.
 */
import type { Node } from '../../schemas/meta/object.js';

/** A port, used only by Gateways, that the node could not bind. */
export interface UnavailableListener {
  /** The listener's id in the routing table. */
  readonly listener: string;
  readonly place: string;
  readonly why: string;
}

/** Either the addresses at which clients reach the proxy, or the reason why it is not serving. */
export type NodeIngressProxy = ({ readonly addresses: readonly string[] } | { readonly problem: string }) & {
  readonly taken?: readonly UnavailableListener[];
};

export const INGRESS_PROXY_CONDITION = 'EdgeReady';
// 0.3.0 parses the condition's message too, so its wording must not change.
const SERVED = 'HTTP from outside is served at ';
const ADDRESSES_MAX = 10;
const TAKEN = '; listener ';
const TAKEN_MAX = 20;

export interface IngressProxyCondition {
  readonly status: 'True' | 'False';
  readonly reason: string;
  readonly message: string;
}

export function toIngressProxyCondition(proxy: NodeIngressProxy): IngressProxyCondition {
  const taken = (proxy.taken ?? []).slice(0, TAKEN_MAX);
  const rest = taken.map(({ listener, place, why }) => `${TAKEN}${listener} is not at ${place}: ${why}`).join('');
  if ('problem' in proxy) return { status: 'False', reason: 'EdgeUnserved', message: proxy.problem + rest };
  const addresses = proxy.addresses.slice(0, ADDRESSES_MAX).join(', ');
  return { status: 'True', reason: 'EdgeServes', message: SERVED + addresses + rest };
}

/**
 * The inverse of `toIngressProxyCondition`. Returns undefined if the node has no such condition, as when its agent has
 * just started.
 */
export function ingressProxyOf({ status }: Node): NodeIngressProxy | undefined {
  const condition = status?.conditions?.find(({ type }) => type === INGRESS_PROXY_CONDITION);
  if (!condition) return undefined;
  const [first = '', ...clauses] = (condition.message ?? '').split(TAKEN);
  const rest = clauses.length > 0 && { taken: clauses.flatMap(parseUnavailable) };
  if (condition.status !== 'True') return { problem: first, ...rest };
  return { addresses: first.slice(SERVED.length).split(', ').filter(Boolean), ...rest };
}

function parseUnavailable(clause: string): UnavailableListener[] {
  const [, listener, place, why] = /^(\S+) is not at (\S+): (.+)$/.exec(clause) ?? [];
  return listener && place && why ? [{ listener, place, why }] : [];
}
