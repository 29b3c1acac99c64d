/** Chooses the endpoints of a Service that receive new connections on one node, as kube-proxy does. */
import type { EndpointItem } from '../../schemas/messages/service-feeds.js';

/** The destination of a connection. */
export interface End {
  readonly address: string;
  readonly port: number;
}

/** An endpoint with the conditions and hints that decide whether it is chosen. */
export interface Candidate extends End, Pick<EndpointItem, 'ready' | 'serving' | 'terminating' | 'node'> {
  readonly forZones?: readonly string[] | undefined;
  readonly forNodes?: readonly string[] | undefined;
}

/** The node on which a connection originates or arrives. */
export interface Place {
  readonly node: string;
  readonly zone?: string | undefined;
}

export interface ChosenEnds {
  /** For the traffic policy `Cluster`: endpoints on any node, narrowed by topology hints. */
  readonly anywhere: readonly End[];
  /** For the traffic policy `Local`. */
  readonly here: readonly End[];
  /** The Service has a usable endpoint, though not necessarily on this node. */
  readonly isServed: boolean;
}

/** Terminating endpoints that are still serving are used only if there is no ready one. */
const isLeaving = ({ ready, serving = ready, terminating }: Candidate) => !ready && serving && terminating === true;

export function chosenEnds(candidates: readonly Candidate[], place: Place): ChosenEnds {
  const isHere = ({ node }: Candidate) => node === place.node;
  const ready = candidates.filter((end) => end.ready);
  const leaving = candidates.filter(isLeaving);
  const here = ready.some(isHere) ? ready : leaving;
  return {
    anywhere: (ready.length > 0 ? nearest(ready, place) : leaving).map(endOf),
    here: here.filter(isHere).map(endOf),
    isServed: ready.length + leaving.length > 0,
  };
}

/**
 * Hints apply only if every endpoint has one and at least one matches this node or zone. Otherwise nothing would be
 * left.
 */
function nearest(ready: readonly Candidate[], { node, zone = '' }: Place): readonly Candidate[] {
  const isForNode = ({ forNodes }: Candidate) => forNodes?.includes(node) === true;
  if (ready.every(({ forNodes }) => forNodes?.length) && ready.some(isForNode)) return ready.filter(isForNode);
  const isForZone = ({ forZones }: Candidate) => forZones?.includes(zone) === true;
  if (ready.every(({ forZones }) => forZones?.length) && ready.some(isForZone)) return ready.filter(isForZone);
  return ready;
}

const endOf = ({ address, port }: Candidate): End => ({ address, port });
