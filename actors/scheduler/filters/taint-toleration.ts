/** The TaintToleration filter: the pod must tolerate all NoSchedule and NoExecute taints. */
import { isTolerated } from '../../../schemas/meta/tolerations.js';
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { unresolvable, type FilterFailure } from './filter-failure.js';

const TAINTED = unresolvable('node(s) had untolerated taint(s)');

export function checkTaints(
  { taints }: NodeFacts,
  { tolerations }: Pick<PodRequest, 'tolerations'>,
): FilterFailure | undefined {
  for (const taint of taints) {
    if (taint.effect !== 'PreferNoSchedule' && !isTolerated(taint, tolerations)) return TAINTED;
  }
  return undefined;
}
