/** The NodeDeclaredFeatures filter: the node must declare every feature that the pod requires. */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { unresolvable, type FilterFailure } from './filter-failure.js';

const MISSING_FEATURES = unresolvable("node(s) didn't match Pod's required features");

export const checkDeclaredFeatures = (node: NodeFacts, { features }: PodRequest): FilterFailure | undefined =>
  features?.every((feature) => node.features.includes(feature)) === false ? MISSING_FEATURES : undefined;
