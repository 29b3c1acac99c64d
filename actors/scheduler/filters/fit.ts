/** The filters that depend on the other pods on a node: host ports and resources. */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { checkHostPorts } from './node-ports.js';
import { checkResources } from './node-resources-fit.js';
import type { NodeUse, FilterFailure } from './filter-failure.js';

/** Returns why the node has no capacity for one more such pod, or undefined if it has. */
export const checkCapacity = (node: NodeFacts, use: NodeUse, request: PodRequest): FilterFailure | undefined =>
  checkHostPorts(use, request) ?? checkResources(node, use, request);
