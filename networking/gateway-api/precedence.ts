/** Orders rules by the Gateway API's matching precedence. */
import type { PathMatch, ProxyRule } from '../proxy/routing-table.js';

/** The specification's criteria for a match, the most significant first. Higher values win. */
export type Rank = readonly [number, number, number, number, number];

export type RankedRule = ProxyRule & { readonly rank: Rank };

/** Rules of equal rank keep their order, which is oldest first. */
export const sortByPrecedence = (rules: readonly RankedRule[]): ProxyRule[] =>
  rules.toSorted(compareRanks).map(withoutRank);

function withoutRank(ranked: RankedRule): ProxyRule {
  const { rank: _, ...rule } = ranked;
  return rule;
}

function compareRanks({ rank: a }: RankedRule, { rank: b }: RankedRule): number {
  const index = a.findIndex((value, i) => value !== b[i]);
  return index < 0 ? 0 : b[index]! - a[index]!;
}

/**
 * Drops rules that can never match because an earlier rule covers them. The rest can be looked up by path in any order.
 */
export function dropShadowedRules(rules: readonly ProxyRule[]): ProxyRule[] {
  const kept: ProxyRule[] = [];
  const open: PathMatch[] = [];
  for (const rule of rules) {
    if (open.some((path) => covers(path, rule.path))) continue;
    kept.push(rule);
    if (!rule.method && !rule.headers && !rule.query) open.push(rule.path);
  }
  return kept;
}

function covers(a: PathMatch, b: PathMatch): boolean {
  if (a.kind === 'prefix' && b.kind !== 'regex')
    return a.value === '/' || a.value === b.value || b.value.startsWith(`${a.value}/`);
  return a.kind === b.kind && a.value === b.value;
}
