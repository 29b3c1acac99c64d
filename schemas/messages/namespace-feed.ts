/**
 * Node feed of existing namespaces. DNS needs it to distinguish a name that does not exist (NXDOMAIN) from one that
 * only has no address.
 */
import type { NodeFeed } from './node-link-feeds.js';

export const namespaceFeed: NodeFeed<true> = { name: 'namespaces', type: 'namespaces', project: () => true };
