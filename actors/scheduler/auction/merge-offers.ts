/** Merges the offers of several bidders into one ranking. */
import type { Offer } from '../../../schemas/messages/auction.js';

export interface Win {
  readonly bidder: number;
  readonly node: string;
}

/**
 * Picks the best `count` offers. Each bidder's offers are taken in order, the highest score first, and ties are broken
 * at random. Stops early when a bidder for which `hasMore` is true runs out of offers, since its next might be the
 * best.
 */
export function mergeOffers(
  offers: readonly (readonly Offer[])[],
  count: number,
  random: () => number,
  hasMore: (bidder: number) => boolean = () => false,
): Win[] {
  const heads = offers.map(() => 0);
  const wins: Win[] = [];
  while (wins.length < count) {
    let best = -1;
    let equals = 0;
    let score = Number.NEGATIVE_INFINITY;
    for (let i = 0; i < offers.length; i++) {
      const offer = offers[i]![heads[i]!];
      if (!offer || offer.score < score) continue;
      equals = offer.score === score ? equals + 1 : 1;
      if (equals === 1 || random() * equals < 1) best = i;
      score = offer.score;
    }
    if (best < 0) break;
    wins.push({ bidder: best, node: offers[best]![heads[best]!]!.node });
    heads[best] = heads[best]! + 1;
    if (heads[best] === offers[best]!.length && hasMore(best)) break;
  }
  return wins;
}
