/** Whom WireGuard leads to, and who passes on what is for machines that no way leads to: two that only dial out reach each other by a control machine. Pure. */
import { ipRangeText } from '../../../schemas/go/ip-address.js';
import type { Hop, Peer, Ways } from './peer-lines.js';
import type { SealedPeers } from './wireguard-peers.js';

export interface KnownPeer {
  readonly peer: Peer;
  readonly choice: { readonly ways: Ways };
}

/** Machine → by whom it is reached. Both sides find the same hub, since either one takes what is the other's from there alone. A hub sends nobody to another: it might come back. */
export function hopsTo(all: readonly KnownPeer[], isHub: boolean): ReadonlyMap<Peer, Hop> {
  const lost = isHub ? [] : all.filter(({ choice }) => choice.ways.isLost);
  const hubs = all.filter(({ peer, choice }) => peer.isHub && !choice.ways.isLost);
  const [first] = hubs.sort((a, b) => Number(a.peer.range.base - b.peer.range.base));
  return new Map(first && lost.map(({ peer }) => [peer, { peer: first.peer, way: first.choice.ways.way }]));
}

export function sealedPeers(all: readonly KnownPeer[], hops: ReadonlyMap<Peer, Hop>): SealedPeers {
  const sealed = all.flatMap(({ peer, choice }) => (choice.ways.setUp.has('wireguard') ? [peer] : []));
  const behind = Map.groupBy(sealed, (peer) => hops.get(peer)?.peer ?? peer);
  const rangesAt = (peer: Peer) => (behind.get(peer) ?? []).map(({ range }) => ipRangeText(range));
  return new Map(sealed.map((peer) => [peer.key!, { machine: peer.machine, ranges: rangesAt(peer) }]));
}
