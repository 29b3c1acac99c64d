/**
 * Merges the offers of several bidders under topology rules. Each winner is counted before the next is chosen, so the
 * winners cannot violate a rule among themselves.
 */
import type { Offer } from '../../../schemas/messages/auction.js';
import type { Labels } from '../../../schemas/meta/label-selector.js';
import { DomainBlocks, type Ranked } from '../topology/domain-blocks.js';
import type { TopologyRules } from '../topology/topology-rules.js';
import type { Win } from './merge-offers.js';

interface Candidate extends Ranked, Win {}

/**
 * Picks at most `count` offers. Offers for a node are skipped if `labelsOf` returns undefined for it. `award` must add
 * the i-th win to the rules' counts before it returns. An offer that the rules forbid at first may still be taken after
 * other offers have won.
 */
export function mergeByRules(
  offers: readonly (readonly Offer[])[],
  count: number,
  rules: TopologyRules,
  labelsOf: (node: string) => Labels | undefined,
  random: () => number,
  award: (win: Win, i: number) => void,
): Win[] {
  const blocks = new DomainBlocks<Candidate>(rules);
  for (const [bidder, list] of offers.entries()) {
    for (const { node, score } of list) {
      const labels = labelsOf(node);
      if (labels) blocks.add(labels, { bidder, node, score, tieBreak: random() });
    }
  }
  blocks.build();
  const wins: Win[] = [];
  while (wins.length < count) {
    const block = blocks.best();
    if (!block) break;
    const { bidder, node } = block.first;
    const win = { bidder, node };
    block.dropFirst();
    award(win, wins.length);
    wins.push(win);
    blocks.handlePlacement(block);
  }
  return wins;
}
