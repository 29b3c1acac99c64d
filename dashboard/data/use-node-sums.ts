/** Each node with the number, the health and the requests of its pods, summed by the server. */
import {
  applyNodeSumsChange,
  NODE_SUMS_PATH,
  type NodeSums,
  type NodeSumsChange,
} from '../../schemas/windows/node-sums.js';
import { withQuery } from '../api/request.js';
import type { Live } from './live.js';
import { useStream } from './use-stream.js';
import { scopeParameters } from './use-window.js';

export interface NodeSumsQuery {
  /** The namespaces whose pods are counted. Empty for all that the user may list. */
  readonly namespaces?: readonly string[];
  /** The node labels to include, at most 16. */
  readonly labels?: readonly string[];
}

const reduce = (sums: NodeSums | undefined, line: NodeSums | NodeSumsChange): NodeSums =>
  line.kind === 'NodeSums' ? line : applyNodeSumsChange(sums!, line);

export function useNodeSums({ namespaces, labels }: NodeSumsQuery = {}): Live<NodeSums> {
  return useStream(withQuery(NODE_SUMS_PATH, { ...scopeParameters(namespaces), label: labels, watch: true }), reduce);
}
