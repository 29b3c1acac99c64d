/** The NodeAffinity filter: `nodeSelector` and required node affinity terms. */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import { type LabeledNode, matchesTerm } from '../../../schemas/meta/node-terms.js';
import { unresolvable, type FilterFailure } from './filter-failure.js';

const NO_AFFINITY = unresolvable("node(s) didn't match Pod's node affinity/selector");

export function checkRequiredNodeAffinity(
  node: LabeledNode,
  { nodeSelector, requiredTerms }: Pick<PodRequest, 'nodeSelector' | 'requiredTerms'>,
): FilterFailure | undefined {
  for (const label in nodeSelector) if (node.labels[label] !== nodeSelector[label]) return NO_AFFINITY;
  if (requiredTerms && !requiredTerms.some((term) => matchesTerm(term, node))) return NO_AFFINITY;
  return undefined;
}

/**
 * Returns the only nodes that the pod can run on if every required term names nodes, as for DaemonSet pods. Returns
 * undefined otherwise.
 */
export function namedNodes({ requiredTerms }: Pick<PodRequest, 'requiredTerms'>): ReadonlySet<string> | undefined {
  if (!requiredTerms) return undefined;
  const names = new Set<string>();
  for (const { matchFields = [] } of requiredTerms) {
    const named = matchFields.find(({ key, operator }) => key === 'metadata.name' && operator === 'In');
    if (!named) return undefined;
    for (const name of named.values ?? []) names.add(name);
  }
  return names;
}
