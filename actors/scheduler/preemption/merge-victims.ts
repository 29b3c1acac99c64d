/** Merges the preemption offers of several bidders. */
import type { VictimOffer, VictimsBid } from '../../../schemas/messages/auction.js';
import { comparePrices } from './price.js';

type Bid = Extract<VictimsBid, { kind: 'victims' }>;

/** Picks the cheapest `count` offers. A bidder's offers are taken in order, since each assumes the previous ones. */
export function cheapest(bids: readonly Bid[], count: number): VictimOffer[] {
  const heads = bids.map(() => 0);
  const chosen: VictimOffer[] = [];
  while (chosen.length < count) {
    let best = -1;
    let offer: VictimOffer | undefined;
    for (const [i, { offers }] of bids.entries()) {
      const head = offers[heads[i]!];
      if (!head || (offer && comparePrices(head.price, offer.price) >= 0)) continue;
      [best, offer] = [i, head];
    }
    if (!offer) break;
    chosen.push(offer);
    heads[best]!++;
  }
  return chosen;
}

/** Sums up why there are no more offers: the number of nodes examined, and the number of nodes for each reason. */
export function outcomesOf(bids: readonly Bid[]): { nodes: number; outcomes: Record<string, number> } {
  const outcomes: Record<string, number> = {};
  let nodes = 0;
  for (const bid of bids) {
    nodes += bid.nodes;
    for (const reason in bid.outcomes) outcomes[reason] = (outcomes[reason] ?? 0) + (bid.outcomes[reason] ?? 0);
  }
  return { nodes, outcomes };
}
