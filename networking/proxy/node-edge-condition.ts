/**
 * Encodes the state of a node's ingress proxy in a Node condition. Users see it in `kubectl describe node`, and the
 * Ingress controller parses it to find the serving addresses. A node with nothing to serve has no such condition.
 */
import type { Node } from '../../schemas/meta/object.js';

/** A port, used only by Gateways, that the node could not bind. */
export interface TakenListener {
  /** The listener's id in the routing table. */
  readonly listener: string;
  readonly place: string;
  readonly why: string;
}

/** Either the addresses at which clients reach the proxy, or the reason why it is not serving. */
export type NodeEdge = ({ readonly addresses: readonly string[] } | { readonly problem: string }) & {
  readonly taken?: readonly TakenListener[];
};

export const EDGE_CONDITION = 'EdgeReady';
// Released versions parse the condition's message, so its wording must not change.
const SERVED = 'HTTP from outside is served at ';
const ADDRESSES_MAX = 10;
const TAKEN = '; listener ';
const TAKEN_MAX = 20;

export interface NodeEdgeSaid {
  readonly status: 'True' | 'False';
  readonly reason: string;
  readonly message: string;
}

export function edgeSaid(edge: NodeEdge): NodeEdgeSaid {
  const taken = (edge.taken ?? []).slice(0, TAKEN_MAX);
  const rest = taken.map(({ listener, place, why }) => `${TAKEN}${listener} is not at ${place}: ${why}`).join('');
  if ('problem' in edge) return { status: 'False', reason: 'EdgeUnserved', message: edge.problem + rest };
  const addresses = edge.addresses.slice(0, ADDRESSES_MAX).join(', ');
  return { status: 'True', reason: 'EdgeServes', message: SERVED + addresses + rest };
}

/**
 * The inverse of `toIngressProxyCondition`. Returns undefined if the node has no such condition, as when its agent has
 * just started.
 */
export function edgeOf({ status }: Node): NodeEdge | undefined {
  const said = status?.conditions?.find(({ type }) => type === EDGE_CONDITION);
  if (!said) return undefined;
  const [first = '', ...clauses] = (said.message ?? '').split(TAKEN);
  const rest = clauses.length > 0 && { taken: clauses.flatMap(takenIn) };
  if (said.status !== 'True') return { problem: first, ...rest };
  return { addresses: first.slice(SERVED.length).split(', ').filter(Boolean), ...rest };
}

function takenIn(clause: string): TakenListener[] {
  const [, listener, place, why] = /^(\S+) is not at (\S+): (.+)$/.exec(clause) ?? [];
  return listener && place && why ? [{ listener, place, why }] : [];
}
