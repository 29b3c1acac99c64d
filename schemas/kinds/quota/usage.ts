/** An object's usage of the quotas in its namespace. */
import { type Labels, matchesSelector } from '../../meta/label-selector.js';

/** Quantities by quota resource name. */
export type Amounts = Readonly<Record<string, string>>;

export interface Usage {
  readonly namespace: string;
  readonly uid: string;
  /** Consumed for as long as the object is stored. */
  readonly stored: Amounts;
  /** Consumed until `endMs`. */
  readonly live: Amounts;
  readonly endMs: number;
  /**
   * The object's scopes with their values, such as its priority class. There are several entries if a scope has several
   * values, and none for kinds without scopes.
   */
  readonly scopes: readonly Labels[];
}

export interface ScopeRequirement {
  readonly scopeName: string;
  readonly operator: string;
  readonly values?: readonly string[];
}

export function isInScopes({ scopes }: Usage, requirements: readonly ScopeRequirement[]): boolean {
  return requirements.every(({ scopeName: key, operator, values = [] }) => {
    const selector = { matchExpressions: [{ key, operator, values }] };
    return scopes.some((labels) => matchesSelector(selector, labels));
  });
}
