/** Chooses the endpoints of a Service that receive new connections on one node, as kube-proxy does. */
import type { EndpointItem } from '../../schemas/messages/service-feeds.js';

/** The destination of a connection. */
export interface ServiceEndpoint {
  readonly address: string;
  readonly port: number;
}

/** An endpoint with the conditions and hints that decide whether it is chosen. */
export interface CandidateEndpoint
  extends ServiceEndpoint,
    Pick<EndpointItem, 'ready' | 'serving' | 'terminating' | 'node'> {
  readonly forZones?: readonly string[] | undefined;
  readonly forNodes?: readonly string[] | undefined;
}

/** The node on which a connection originates or arrives. */
export interface NodeLocation {
  readonly node: string;
  readonly zone?: string | undefined;
}

export interface ChosenEndpoints {
  /** For the traffic policy `Cluster`: endpoints on any node, narrowed by topology hints. */
  readonly anywhere: readonly ServiceEndpoint[];
  /** For the traffic policy `Local`. */
  readonly local: readonly ServiceEndpoint[];
  /** The Service has a usable endpoint, though not necessarily on this node. */
  readonly isServed: boolean;
}

/** Terminating endpoints that are still serving are used only if there is no ready one. */
const isLeaving = ({ ready, serving = ready, terminating }: CandidateEndpoint) =>
  !ready && serving && terminating === true;

export function chooseEndpoints(candidates: readonly CandidateEndpoint[], location: NodeLocation): ChosenEndpoints {
  const isLocal = ({ node }: CandidateEndpoint) => node === location.node;
  const ready = candidates.filter((endpoint) => endpoint.ready);
  const leaving = candidates.filter(isLeaving);
  const here = ready.some(isLocal) ? ready : leaving;
  return {
    anywhere: (ready.length > 0 ? nearest(ready, location) : leaving).map(endpointOf),
    local: here.filter(isLocal).map(endpointOf),
    isServed: ready.length + leaving.length > 0,
  };
}

/**
 * Hints apply only if every endpoint has one and at least one matches this node or zone. Otherwise nothing would be
 * left.
 */
function nearest(ready: readonly CandidateEndpoint[], { node, zone = '' }: NodeLocation): readonly CandidateEndpoint[] {
  const isForNode = ({ forNodes }: CandidateEndpoint) => forNodes?.includes(node) === true;
  if (ready.every(({ forNodes }) => forNodes?.length) && ready.some(isForNode)) return ready.filter(isForNode);
  const isForZone = ({ forZones }: CandidateEndpoint) => forZones?.includes(zone) === true;
  if (ready.every(({ forZones }) => forZones?.length) && ready.some(isForZone)) return ready.filter(isForZone);
  return ready;
}

const endpointOf = ({ address, port }: CandidateEndpoint): ServiceEndpoint => ({ address, port });
