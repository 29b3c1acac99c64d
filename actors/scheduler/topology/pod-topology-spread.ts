/** The PodTopologySpread filter, for DoNotSchedule constraints. */
import { resolvable, unresolvable, type FilterFailure } from '../filters/filter-failure.js';
import type { Domains, TopologyRules } from './topology-rules.js';

const SKEWED = resolvable("node(s) didn't match pod topology spread constraints");
const UNLABELLED = unresolvable("node(s) didn't match pod topology spread constraints (missing required label)");

export function checkSpread({ spread }: Pick<TopologyRules, 'spread'>, domains: Domains): FilterFailure | undefined {
  for (const rule of spread) {
    const domain = domains[rule.key];
    if (domain === undefined) return UNLABELLED;
    if (rule.of(domain) + rule.self - rule.min() > rule.maxSkew) return SKEWED;
  }
  return undefined;
}
