/** The groups under which the items of each feed are filed, apart from nodes, Services and endpoints. */
import { namespaceOf } from '../../../../networking/gateway-api/gateway-sources.js';
import type { CacheEntry } from '../../../../runtime/views/resource-cache.js';
import {
  backendPolicyFeed,
  gatewayClassFeed,
  gatewayFeed,
  grantFeed,
  listenerSetFeed,
  namespaceLabelFeed,
  routeFeeds,
} from '../../../../schemas/messages/gateway-feeds.js';
import { ingressClassFeed, ingressFeed } from '../../../../schemas/messages/ingress-feeds.js';
import { aliasFeed, sharedNetworkFeed } from '../../../../schemas/messages/alias-feeds.js';
import { namespaceFeed } from '../../../../schemas/messages/namespace-feed.js';
import { runtimeHandlers } from '../../../../schemas/messages/node-feeds.js';
import type { NodeFeed } from '../../../../schemas/messages/node-link-feeds.js';
import { serviceRangeFeed } from '../../../../schemas/messages/service-range-feed.js';
import { SHARED_LABEL, SITE_LABEL } from '../../../../schemas/sites/site.js';
import { ingressGroups } from './site-ingresses.js';
import { routeGroups } from './site-routes.js';
import { groups } from './site-tables.js';

export interface Filing<Item> {
  readonly feed: NodeFeed<Item>;
  groupsOf(this: void, item: Item, key: string): readonly string[];
}

const filing = <Item>(feed: NodeFeed<Item>, groupsOf: Filing<Item>['groupsOf'] = () => []): Filing<unknown> => ({
  feed,
  groupsOf,
});

/** Every site receives these feeds whole. */
export const unfilteredFeeds: readonly NodeFeed<unknown>[] = [
  runtimeHandlers,
  serviceRangeFeed,
  ingressClassFeed,
  gatewayClassFeed,
];

export const filings: readonly Filing<unknown>[] = [
  ...unfilteredFeeds.map((feed) => filing(feed, () => [groups.all])),
  filing(namespaceFeed),
  filing(aliasFeed),
  filing(sharedNetworkFeed),
  filing(namespaceLabelFeed),
  filing(ingressFeed, ingressGroups),
  filing(gatewayFeed),
  filing(listenerSetFeed),
  filing(grantFeed),
  ...routeFeeds.map((feed) => filing(feed, routeGroups)),
  filing(backendPolicyFeed, ({ targetRefs }, key) =>
    targetRefs.map(({ name }) => groups.backend(`${namespaceOf(key)}/${name}`)),
  ),
];

/** The groups that follow from an object's labels and namespace. */
export function labelGroups({ labels = {}, namespace }: CacheEntry): string[] {
  const site = labels[SITE_LABEL];
  return [
    ...(labels[SHARED_LABEL] === 'true' ? [groups.shared] : []),
    ...(site === undefined ? [] : [groups.site(site)]),
    ...(namespace ? [groups.namespace(namespace)] : []),
  ];
}
