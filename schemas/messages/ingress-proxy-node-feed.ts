/** Node feed that determines which nodes run the ingress proxy: those with the label, or all nodes if none has it. */
import type { NodeFeed } from './node-link-feeds.js';

const INGRESS_PROXY_LABEL = 'troupe.dev/edge';

export const ingressProxyNodeFeed: NodeFeed<true> = {
  name: 'edge-nodes',
  type: 'nodes',
  project: ({ metadata }) => (metadata.labels?.[INGRESS_PROXY_LABEL] === undefined ? undefined : true),
};

export const isIngressProxyNode = (labelled: ReadonlyMap<string, unknown>, node: string): boolean =>
  labelled.size === 0 || labelled.has(node);
