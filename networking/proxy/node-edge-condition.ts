/**
 * What a node tells of its edge, in a condition of its own: people read it with `kubectl describe node`, and the controller of Ingresses finds there where they are served.
 * A node that has nothing to serve says nothing. Pure.
 */
import type { Node } from '../../schemas/meta/object.js';

/** A port of Gateways alone that the node can't have. */
export interface TakenListener {
  /** Its id in the edge table. */
  readonly listener: string;
  readonly place: string;
  readonly why: string;
}

/** `addresses`: where clients reach it. Or why it doesn't serve, in a clause. */
export type NodeEdge = ({ readonly addresses: readonly string[] } | { readonly problem: string }) & {
  readonly taken?: readonly TakenListener[];
};

export const EDGE_CONDITION = 'EdgeReady';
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

/** What `edgeSaid` was told. Undefined where the node has said nothing, as in the first moments of its agent. */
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
