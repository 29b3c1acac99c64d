/**
 * Checks `limitedResources`: resources that an administrator allows to be consumed only under a covering quota. Pure.
 */
import { excessOf } from '../../meta/quantity.js';
import {
  amountsOf,
  matchesQuotaScopes,
  enforcedLimitsOf,
  requirementsOf,
  type ResourceQuota,
  typeOfResource,
} from './quota-usage.js';
import { isInScopes, type ScopeRequirement, type Usage } from './usage.js';

interface UsageChange {
  readonly type: string;
  readonly now: Usage;
  readonly before: Usage | undefined;
}

/** Whether the objects of a type may require a covering quota. Scopes apply only to pods. */
export const mayNeedQuota = (limited: readonly LimitedResource[], type: string): boolean =>
  limited.some((entry) => entry.type === type || (type === 'pods' && entry.matchScopes.length > 0));

/**
 * Returns Kubernetes' message if a limited resource has no covering quota, otherwise undefined. `quotas` are those of
 * the namespace.
 */
export function findUncoveredUsage(
  limited: readonly LimitedResource[],
  quotas: readonly ResourceQuota[],
  { type, now, before }: UsageChange,
): string | undefined {
  const previous = before ? amountsOf(before) : {};
  const taken = Object.entries(amountsOf(now)).flatMap(([name, amount]) =>
    excessOf(amount, previous[name] ?? '0') === '0' ? [] : [name],
  );
  if (taken.length === 0) return undefined;
  const parts = limited.flatMap((entry) => (entry.type === type ? entry.matchContains : []));
  const covered = quotas
    .filter((quota) => matchesQuotaScopes(quota, now))
    .flatMap((quota) => Object.keys(enforcedLimitsOf(quota) ?? {}));
  const isOpen = (name: string) => parts.some((part) => name.includes(part)) && !covered.includes(name);
  const open = taken.filter((name) => typeOfResource(name) === type && isOpen(name)).toSorted();
  if (open.length > 0) return `insufficient quota to consume: ${open.join(',')}`;
  const isMet = (scope: ScopeRequirement) => isInScopes(now, [scope]);
  const known = new Set(
    quotas
      .flatMap(requirementsOf)
      .filter(isMet)
      .map(({ scopeName }) => scopeName),
  );
  const scopes = limited
    .flatMap(({ matchScopes }) => matchScopes)
    .filter((scope) => isMet(scope) && !known.has(scope.scopeName));
  return scopes.length > 0 ? `insufficient quota to match these scopes: [${scopes.map(shown).join(' ')}]` : undefined;
}

/** Formats a requirement as Go prints the struct. */
const shown = ({ scopeName, operator, values = [] }: ScopeRequirement): string =>
  `{${scopeName} ${operator} [${values.join(' ')}]}`;

export interface LimitedResource {
  /** The resource type, spelled as in quotas: `pods`, `deployments.apps`. */
  readonly type: string;
  /** Substrings of quota resource names. */
  readonly matchContains: readonly string[];
  readonly matchScopes: readonly ScopeRequirement[];
}
