/** The NodeDeclaredFeatures filter: the node must declare every feature that the pod requires. */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { runtimeFeature } from '../facts/runtime-features.js';
import { unresolvable, type FilterFailure } from './filter-failure.js';

const MISSING_FEATURES = unresolvable("node(s) didn't match Pod's required features");
const NO_USER_NAMESPACES = unresolvable('node(s) had a container runtime without user namespaces');
const RUNTIME_FAILURES: Readonly<Record<string, FilterFailure>> = {
  [runtimeFeature.userNamespaces]: NO_USER_NAMESPACES,
  [runtimeFeature.userNamespacesInAnyHandler]: NO_USER_NAMESPACES,
  [runtimeFeature.strictGroups]: unresolvable('node(s) had a container runtime without supplementalGroupsPolicy'),
};

export function checkDeclaredFeatures(node: NodeFacts, { features }: PodRequest): FilterFailure | undefined {
  const missing = features?.find((feature) => !node.features.includes(feature));
  return missing === undefined ? undefined : (RUNTIME_FAILURES[missing] ?? MISSING_FEATURES);
}
