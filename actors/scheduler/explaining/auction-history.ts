/** Recent auctions, kept to explain placements. Bounded by the number of auctions and of pods; the oldest go first. */
import type { PastAuction, PoolResponse } from '../../../schemas/messages/placement.js';
import { formatTime } from '../../../schemas/meta/time.js';
import type { PoolBid } from '../auction/bid-round.js';
import type { Pool } from '../auction/pools.js';
import type { Placement } from '../auction/awards.js';
import type { UnboundPod } from '../facts/scheduling-views.js';

const AUCTIONS_MAX = 2_048;
const PODS_MAX = 16_384;

interface CallResults {
  readonly pools: number;
  readonly poolBids: readonly PoolBid[];
  readonly silent: readonly Pool[];
}

interface AuctionRecord {
  readonly atMs: number;
  readonly pods: number;
  readonly pools: number;
  readonly asked: readonly PoolResponse[];
  readonly awarded: number;
  /** Pod UID → the node that it won, or undefined if it won none. */
  readonly places: ReadonlyMap<string, string | undefined>;
}

export const silentPool = ({ name, nodes }: Pool): PoolResponse => ({
  pool: name,
  nodes: nodes.size,
  said: 'silent',
  offers: 0,
});

function summarizeBid({ pool, bid: { offers, decline } }: PoolBid): PoolResponse {
  const [best] = offers;
  return {
    pool: pool.name,
    nodes: pool.nodes.size,
    said: best ? 'offers' : 'declines',
    offers: offers.length,
    ...(best ? { best: best.score } : {}),
    ...(decline ? { reasons: decline.reasons } : {}),
  };
}

export class AuctionHistory {
  /** Oldest first. */
  readonly #records: AuctionRecord[] = [];
  #pods = 0;

  record(
    atMs: number,
    { pools, poolBids, silent }: CallResults,
    won: readonly Placement[],
    rest: readonly UnboundPod[],
  ): void {
    const places = new Map<string, string | undefined>();
    for (const { pod, node } of won) places.set(pod.uid, node);
    for (const { uid } of rest) places.set(uid, undefined);
    const asked = [...poolBids.map(summarizeBid), ...silent.map(silentPool)];
    this.#records.push({ atMs, pods: won.length + rest.length, pools, asked, awarded: won.length, places });
    this.#pods += places.size;
    while (this.#records.length > AUCTIONS_MAX || (this.#pods > PODS_MAX && this.#records.length > 1)) {
      this.#pods -= this.#records.shift()!.places.size;
    }
  }

  /** Returns the latest auction that included the pod. */
  of(uid: string): PastAuction | undefined {
    const held = this.#records.findLast(({ places }) => places.has(uid));
    if (!held) return undefined;
    const { atMs, places, ...summary } = held;
    const node = places.get(uid);
    return { at: formatTime(atMs), ...summary, ...(node === undefined ? {} : { node }) };
  }
}
