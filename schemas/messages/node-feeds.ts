/** The list of all node feeds. node-link-feeds.ts describes how feeds work. */
import { aliasFeed, sharedNetworkFeed } from './alias-feeds.js';
import { ingressClassFeed, ingressFeed } from './ingress-feeds.js';
import { ingressProxyNodeFeed } from './ingress-proxy-node-feed.js';
import {
  backendPolicyFeed,
  gatewayClassFeed,
  gatewayFeed,
  grantFeed,
  listenerSetFeed,
  namespaceLabelFeed,
  routeFeeds,
} from './gateway-feeds.js';
import { namespaceFeed } from './namespace-feed.js';
import { peerFeed } from './peer-feed.js';
import { podRangesFeed } from './pod-ranges-feed.js';
import { endpointSliceFeed, serviceFeed } from './service-feeds.js';
import { serviceRangeFeed } from './service-range-feed.js';
import { zoneFeed } from './zone-feed.js';
import type { NodeFeed } from './node-link-feeds.js';
import { neighborFeed } from '../sites/neighbors.js';

/** Maps each RuntimeClass to its container runtime handler. */
export const runtimeHandlers: NodeFeed<string> = {
  name: 'runtime-handlers',
  type: 'runtimeclasses.node.k8s.io',
  project: ({ handler }) => (typeof handler === 'string' ? handler : undefined),
};

export const nodeFeeds: readonly NodeFeed<unknown>[] = [
  runtimeHandlers,
  serviceFeed,
  endpointSliceFeed,
  namespaceFeed,
  aliasFeed,
  sharedNetworkFeed,
  zoneFeed,
  neighborFeed,
  peerFeed,
  podRangesFeed,
  serviceRangeFeed,
  ingressFeed,
  ingressClassFeed,
  ingressProxyNodeFeed,
  gatewayClassFeed,
  gatewayFeed,
  listenerSetFeed,
  backendPolicyFeed,
  ...routeFeeds,
  grantFeed,
  namespaceLabelFeed,
];
