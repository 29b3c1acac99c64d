/** Node feed of each node's zone label, for Services that prefer endpoints in the same zone. */
import type { NodeFeed } from './node-link-feeds.js';

export const zoneFeed: NodeFeed<string> = {
  name: 'zones',
  type: 'nodes',
  project: ({ metadata }) => metadata.labels?.['topology.kubernetes.io/zone'] || undefined,
};
