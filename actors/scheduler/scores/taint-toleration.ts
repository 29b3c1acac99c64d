/** The TaintToleration score: favours nodes with fewer untolerated PreferNoSchedule taints. */
import type { Toleration } from '../../../schemas/meta/object.js';
import { isTolerated } from '../../../schemas/meta/tolerations.js';
import type { NodeFacts } from '../facts/node-facts.js';

/**
 * Returns 100, 25, 11, 6, … for 0, 1, 2, 3, … such taints. Kubernetes normalizes by the node with the most, which a
 * bidder cannot know, so all bidders use this fixed scale.
 */
export function taintToleration({ taints }: NodeFacts, tolerations: readonly Toleration[]): number {
  if (taints.length === 0) return 100;
  let unwanted = 0;
  for (const taint of taints) {
    if (taint.effect === 'PreferNoSchedule' && !isTolerated(taint, tolerations)) unwanted++;
  }
  return 100 / (1 + unwanted) ** 2;
}
