/** Computes what the nodes of one site receive. docs/edge/sites.md#services-in-a-site states the rules. */
import { namespaceOf } from '../../../../networking/gateway-api/gateway-sources.js';
import { aliasFeed, sharedNetworkFeed } from '../../../../schemas/messages/alias-feeds.js';
import { ingressFeed } from '../../../../schemas/messages/ingress-feeds.js';
import { ingressProxyNodeFeed } from '../../../../schemas/messages/ingress-proxy-node-feed.js';
import { namespaceFeed } from '../../../../schemas/messages/namespace-feed.js';
import { peerFeed } from '../../../../schemas/messages/peer-feed.js';
import { podRangesFeed } from '../../../../schemas/messages/pod-ranges-feed.js';
import {
  type EndpointSliceItem,
  endpointSliceFeed,
  type ServiceItem,
  serviceFeed,
} from '../../../../schemas/messages/service-feeds.js';
import { zoneFeed } from '../../../../schemas/messages/zone-feed.js';
import { unfilteredFeeds } from './filings.js';
import { selectGateways } from './site-gateways.js';
import { selectIngresses } from './site-ingresses.js';
import { groups, type NodeRow, type TableQuery } from './site-tables.js';
import { neighborFeed } from '../../../../schemas/sites/neighbors.js';

export interface SiteContent {
  /** The items of each feed, by its name. A feed that is missing here is empty. */
  readonly feeds: ReadonlyMap<string, ReadonlyMap<string, unknown>>;
  /** The Secrets and ConfigMaps that the site's ingress proxies may read. */
  readonly secrets: ReadonlySet<string>;
  readonly caBundles: ReadonlySet<string>;
  /** The nodes whose pods can exchange traffic with the site's pods, including its own. */
  readonly peers: ReadonlySet<string>;
}

/** Returns the Services that belong to the site because of the pods and endpoints on its nodes. */
export function servicesInUse(query: TableQuery, site: string): Set<string> {
  const { tables, reader } = query;
  const pods = [...tables.pods.read(groups.site(site), reader).values()];
  const namespaces = new Set(pods.map(({ namespace }) => namespace));
  return new Set([
    ...pods.flatMap(({ services }) => services),
    ...Array.from(tables.slices.read(groups.site(site), reader).values(), ({ service }) => service),
    ...query.readAll(serviceFeed, Array.from(namespaces, groups.selectorless)).keys(),
  ]);
}

/**
 * Returns the nodes outside all sites that exchange pod traffic with them: those with an endpoint of a shared Service,
 * and the hubs that relay for these.
 */
export function sharedPeers(query: TableQuery): Set<string> {
  const { tables, reader } = query;
  const services = [...query.labelled(serviceFeed, groups.shared).keys()];
  const slices = services.flatMap((service) => [...tables.slices.read(groups.outside(service), reader).values()]);
  const nodes = slices.flatMap(({ ends }) => ends.flatMap(({ node }) => node ?? []));
  return new Set(nodes.length > 0 ? [...nodes, ...tables.nodes.read(groups.hubs, reader).keys()] : []);
}

/** `inUse` is the result of `servicesInUse`, and any Services that were in it recently. */
export function computeSiteContent(query: TableQuery, site: string, inUse: Iterable<string>): SiteContent {
  const { tables, reader } = query;
  const own = new Set([...inUse, ...query.labelled(serviceFeed, groups.site(site)).keys()]);
  const shared = query.labelled(serviceFeed, groups.shared);
  const [ingresses, gateways] = [selectIngresses(query, site, own), selectGateways(query, site, own)];
  const services = query.pick(serviceFeed, [...own, ...shared.keys(), ...ingresses.authServices, ...gateways.services]);
  const namespaces = new Set(Array.from(services.keys(), namespaceOf));
  const nodes = tables.nodes.read(groups.site(site), reader);
  const others = [...sharedPeers(query)].flatMap((node) => [...tables.nodes.read(groups.key(node), reader)]);
  const addresses = new Set([...nodes.values()].flatMap((node) => node.addresses));
  return {
    feeds: new Map<string, ReadonlyMap<string, unknown>>([
      ...unfilteredFeeds.map((feed) => [feed.name, query.read(feed, groups.all)] as const),
      [serviceFeed.name, new Map(Array.from(services, ([key, item]) => [key, withOwnNodeIPs(item, addresses)]))],
      [endpointSliceFeed.name, selectSlices(query, site, services.keys(), shared)],
      [namespaceFeed.name, query.pick(namespaceFeed, namespaces)],
      [aliasFeed.name, query.pick(aliasFeed, services.keys())],
      [sharedNetworkFeed.name, query.pick(sharedNetworkFeed, namespaces)],
      [podRangesFeed.name, columnOf([...Array.from(nodes, markAsOwn), ...others], 'range')],
      [neighborFeed.name, columnOf([...nodes], 'neighbor')],
      [peerFeed.name, columnOf([...nodes], 'peer')],
      [zoneFeed.name, columnOf([...nodes], 'zone')],
      [ingressProxyNodeFeed.name, columnOf([...nodes], 'isProxy')],
      [ingressFeed.name, ingresses.items],
      ...gateways.feeds,
    ]),
    secrets: new Set([...ingresses.secrets, ...gateways.secrets]),
    caBundles: new Set(gateways.caBundles),
    peers: new Set([...nodes.keys(), ...others.map(([name]) => name)]),
  };
}

function selectSlices(
  { tables, reader }: TableQuery,
  site: string,
  services: Iterable<string>,
  shared: ReadonlyMap<string, unknown>,
): Map<string, EndpointSliceItem> {
  const slices = new Map(tables.slices.read(groups.site(site), reader));
  for (const service of services) {
    const group = shared.has(service) ? groups.outside(service) : groups.nodeless(service);
    for (const [key, slice] of tables.slices.read(group, reader)) {
      const own = slices.get(key);
      slices.set(key, own ? { ...own, ends: [...own.ends, ...slice.ends] } : slice);
    }
  }
  return slices;
}

/** A LoadBalancer Service may list the address of every node, and each node uses only its own. */
function withOwnNodeIPs(item: ServiceItem, addresses: ReadonlySet<string>): ServiceItem {
  if (!item.nodeIPs) return item;
  const { nodeIPs: all, ...rest } = item;
  const nodeIPs = all.filter((address) => addresses.has(address));
  return nodeIPs.length > 0 ? { ...rest, nodeIPs } : rest;
}

const markAsOwn = ([name, row]: readonly [string, NodeRow]): readonly [string, NodeRow] => [
  name,
  { ...row, range: row.range && { ...row.range, isInOwnSite: true } },
];

const columnOf = (nodes: readonly (readonly [string, NodeRow])[], column: keyof NodeRow) =>
  new Map(nodes.flatMap(([name, row]) => (row[column] === undefined ? [] : [[name, row[column]] as const])));
