/** Whether there is room for a pod: the filters about what else runs on the node. */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { checkHostPorts } from './node-ports.js';
import { checkResources } from './node-resources-fit.js';
import type { NodeUse, FilterFailure } from './filter-failure.js';

/** What is left of the node, for one more such pod. Undefined where that is enough. */
export const checkCapacity = (node: NodeFacts, use: NodeUse, request: PodRequest): FilterFailure | undefined =>
  checkHostPorts(use, request) ?? checkResources(node, use, request);
