/**
 * The InterPodAffinity filter: the pod's required affinity and anti-affinity, and the anti-affinity of existing pods.
 */
import { resolvable, unresolvable, type FilterFailure } from '../filters/filter-failure.js';
import type { DomainCounts, Domains, TopologyRules } from './topology-rules.js';

const AFFINITY_MISMATCH = unresolvable("node(s) didn't match pod affinity rules");
const ANTI_AFFINITY_MISMATCH = resolvable("node(s) didn't match pod anti-affinity rules");
const EXISTING_ANTI_AFFINITY_MISMATCH = resolvable("node(s) didn't satisfy existing pods anti-affinity rules");

function hasMatchInDomain(rules: readonly DomainCounts[], domains: Domains): boolean {
  for (const rule of rules) {
    const domain = domains[rule.key];
    if (domain !== undefined && rule.of(domain) > 0) return true;
  }
  return false;
}

function satisfiesAffinity({ affinity, isFirst }: AffinityRules, domains: Domains): boolean {
  let isPresent = true;
  for (const rule of affinity) {
    const domain = domains[rule.key];
    if (domain === undefined) return false;
    if (rule.of(domain) <= 0) isPresent = false;
  }
  return isPresent || isFirst();
}

type AffinityRules = Pick<TopologyRules, 'affinity' | 'isFirst'>;

export function checkInterPodAffinity(
  rules: Omit<TopologyRules, 'keys' | 'points' | 'spread'>,
  domains: Domains,
): FilterFailure | undefined {
  if (rules.affinity.length > 0 && !satisfiesAffinity(rules, domains)) return AFFINITY_MISMATCH;
  if (hasMatchInDomain(rules.antiAffinity, domains)) return ANTI_AFFINITY_MISMATCH;
  return hasMatchInDomain(rules.existing, domains) ? EXISTING_ANTI_AFFINITY_MISMATCH : undefined;
}
