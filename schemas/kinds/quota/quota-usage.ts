/** Determines which objects a quota counts, and sums their usage. Pure. */
import type { IResourceQuota } from '../../api/core-v1.js';
import { isQuotaResource } from '../resource-names.js';
import type { KubeObject } from '../../meta/object.js';
import { excessOf, sumQuantities } from '../../meta/quantity.js';
import { DEVICE_CLAIMS, DEVICES } from './device-usage.js';
import { type Amounts, isInScopes, type ScopeRequirement, type Usage } from './usage.js';

export type ResourceQuota = Pick<IResourceQuota, 'spec' | 'status'> & KubeObject;

/** Object counts whose names predate `count/…`. */
const PLAIN = ['configmaps', 'resourcequotas', 'replicationcontrollers', 'secrets'];
const CLAIMS = 'persistentvolumeclaims';

/** Returns the type whose objects consume a quota resource, or undefined if the resource cannot be counted. */
export function typeOfResource(name: string): string | undefined {
  if (name.startsWith('count/')) return name.slice('count/'.length);
  if (PLAIN.includes(name)) return name;
  if (name.endsWith(DEVICES)) return DEVICE_CLAIMS;
  if (name === 'services' || name.startsWith('services.')) return 'services';
  const isOfClass = name.includes('.storageclass.storage.k8s.io/');
  if (name === CLAIMS || name === 'requests.storage' || isOfClass) return CLAIMS;
  return isQuotaResource(name) || name.startsWith('requests.') ? 'pods' : undefined;
}

export const hardOf = ({ spec }: ResourceQuota): Amounts => (spec?.hard ?? {}) as Amounts;

export const typesOf = (quota: ResourceQuota): ReadonlySet<string> =>
  new Set(Object.keys(hardOf(quota)).flatMap((name) => typeOfResource(name) ?? []));

export function requirementsOf({ spec }: ResourceQuota): readonly ScopeRequirement[] {
  const plain = (spec?.scopes ?? []).map((scopeName) => ({ scopeName, operator: 'Exists' }));
  return [...plain, ...(spec?.scopeSelector?.matchExpressions ?? [])];
}

/**
 * Returns the enforced limits. They are undefined, and nothing is limited, until the quota controller has first
 * counted.
 */
export const enforcedLimitsOf = ({ status }: ResourceQuota): Amounts | undefined =>
  status?.['hard'] as Amounts | undefined;

export const matchesQuotaScopes = (quota: ResourceQuota, usage: Usage): boolean =>
  isInScopes(usage, requirementsOf(quota));

export const amountsOf = ({ stored, live, endMs }: Usage): Amounts => (endMs > 0 ? { ...stored, ...live } : stored);

/** Returns an object's quota usage in excess of its usage `before`. Only positive amounts are included. */
export function additionalUsage(quota: ResourceQuota, type: string, now: Usage, before: Usage | undefined): Amounts {
  if (!matchesQuotaScopes(quota, now)) return {};
  const current = amountsOf(now);
  const previous = before && matchesQuotaScopes(quota, before) ? amountsOf(before) : {};
  const names = Object.keys(enforcedLimitsOf(quota) ?? {}).filter((name) => typeOfResource(name) === type);
  const more = names.map((name) => [name, excessOf(current[name] ?? '0', previous[name] ?? '0')] as const);
  return Object.fromEntries(more.filter(([, amount]) => amount !== '0'));
}

export interface UsageCount {
  readonly used: Amounts;
  /** The next time at which an object's usage expires; Infinity if none will. */
  readonly nextMs: number;
}

/**
 * `usages` has the usage of the quota's namespace by type. A type that cannot be listed is absent and keeps its last
 * counted value.
 */
export function usedOf(quota: ResourceQuota, usages: ReadonlyMap<string, readonly Usage[]>, nowMs: number): UsageCount {
  const requirements = requirementsOf(quota);
  const before = (quota.status?.['used'] ?? {}) as Amounts;
  const used: Record<string, string> = {};
  let nextMs = Number.POSITIVE_INFINITY;
  const inScope = new Map(
    [...usages].map(([type, all]) => [type, all.filter((item) => isInScopes(item, requirements))]),
  );
  for (const name of Object.keys(hardOf(quota))) {
    const counted = inScope.get(typeOfResource(name) ?? '');
    if (counted) used[name] = sumQuantities(amountsNow(counted, name, nowMs));
    else if (before[name] !== undefined) used[name] = before[name];
  }
  for (const { endMs } of [...inScope.values()].flat()) if (endMs > nowMs) nextMs = Math.min(nextMs, endMs);
  return { used, nextMs };
}

function* amountsNow(usages: readonly Usage[], name: string, nowMs: number): Iterable<string> {
  for (const { stored, live, endMs } of usages) {
    const amount = stored[name] ?? (endMs > nowMs ? live[name] : undefined);
    if (amount !== undefined) yield amount;
  }
}
