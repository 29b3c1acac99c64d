/** Collects what the features add to a process's nodes. */
import type { NodeContext, NodeParts } from '../../features/feature.js';
import { features } from '../features.js';

export const openNodeParts = async (context: NodeContext): Promise<NodeParts> =>
  Object.assign({}, ...(await Promise.all(features.flatMap((feature) => feature.node?.(context) ?? []))));
