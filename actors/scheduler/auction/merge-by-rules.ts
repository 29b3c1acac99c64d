/** Places out of several bidders' offers where other pods matter: each winner counts before the next is chosen, so no two break a rule against each other. */
import type { Offer } from '../../../schemas/messages/auction.js';
import type { Labels } from '../../../schemas/meta/label-selector.js';
import { DomainBlocks, type Ranked } from '../topology/domain-blocks.js';
import type { TopologyRules } from '../topology/topology-rules.js';
import type { Win } from './merge-offers.js';

interface Candidate extends Ranked, Win {}

/**
 * At most `count`. `labelsOf` a node that isn't known leaves its offers out. `award` must make the i-th win count in the rules before it returns. An offer that
 * the rules forbid at its turn may still be taken later, when others have won.
 */
export function mergeByRules(
  offers: readonly (readonly Offer[])[],
  count: number,
  rules: TopologyRules,
  labelsOf: (node: string) => Labels | undefined,
  chance: () => number,
  award: (win: Win, i: number) => void,
): Win[] {
  const blocks = new DomainBlocks<Candidate>(rules);
  for (const [bidder, list] of offers.entries()) {
    for (const { node, score } of list) {
      const labels = labelsOf(node);
      if (labels) blocks.add(labels, { bidder, node, score, tieBreak: chance() });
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
    blocks.placed(block);
  }
  return wins;
}
