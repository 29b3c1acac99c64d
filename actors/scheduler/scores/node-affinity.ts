/** The NodeAffinity score, from the weights of the preferred terms that a node matches. */
import type { NodeTerm } from '../../../schemas/messages/auction.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { matchesTerm } from '../../../schemas/meta/node-terms.js';

export type PreferredTerms = readonly { readonly weight: number; readonly term: NodeTerm }[];

const NONE: PreferredTerms = [];

/**
 * Returns a score from 0 to 100. Kubernetes gives 100 to the best feasible node, but a bidder knows only its own nodes.
 * So all bidders normalize by the total weight of the terms, and only a node that matches every term scores 100.
 */
export function nodeAffinity(node: NodeFacts, own: PreferredTerms = NONE, added: PreferredTerms = NONE): number {
  let [matched, all] = [0, 0];
  for (let i = 0; i < own.length + added.length; i++) {
    const { weight, term } = i < own.length ? own[i]! : added[i - own.length]!;
    all += weight;
    if (matchesTerm(term, node)) matched += weight;
  }
  return all === 0 ? 0 : (100 * matched) / all;
}
