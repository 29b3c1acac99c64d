/** Which ends of a Service get new connections on one node, as kube-proxy chooses them. Pure. */
import type { EndItem } from '../../schemas/messages/service-feeds.js';

/** Where a connection can lead. */
export interface End {
  readonly address: string;
  readonly port: number;
}

/** An end, and what decides whether it is chosen. */
export interface Candidate extends End, Pick<EndItem, 'ready' | 'serving' | 'terminating' | 'node'> {
  readonly forZones?: readonly string[] | undefined;
  readonly forNodes?: readonly string[] | undefined;
}

/** The node that a connection begins on, or arrives at. */
export interface Place {
  readonly node: string;
  readonly zone?: string | undefined;
}

export interface ChosenEnds {
  /** For the policy `Cluster`: wherever they are, but near ones if the Service prefers them. */
  readonly anywhere: readonly End[];
  /** For the policy `Local`. */
  readonly here: readonly End[];
  /** Somebody serves, though perhaps not here. */
  readonly isServed: boolean;
}

/** Those that are about to leave still answer: they are taken while there is nobody else. */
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

/** Hints count only if all ends have one, and one of them is for this place: otherwise nobody would serve it. */
function nearest(ready: readonly Candidate[], { node, zone = '' }: Place): readonly Candidate[] {
  const isForNode = ({ forNodes }: Candidate) => forNodes?.includes(node) === true;
  if (ready.every(({ forNodes }) => forNodes?.length) && ready.some(isForNode)) return ready.filter(isForNode);
  const isForZone = ({ forZones }: Candidate) => forZones?.includes(zone) === true;
  if (ready.every(({ forZones }) => forZones?.length) && ready.some(isForZone)) return ready.filter(isForZone);
  return ready;
}

const endOf = ({ address, port }: Candidate): End => ({ address, port });
