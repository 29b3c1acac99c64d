/** Selects a site's Gateway API objects: its routes, the listeners that they attach to, and what those refer to. */
import {
  gatewayCaConfigMaps,
  gatewaySecrets,
  policyCaConfigMaps,
} from '../../../../networking/gateway-api/gateway-secrets.js';
import { gatewayServiceKey } from '../../../../networking/gateway-api/gateway-service.js';
import { isAllowed, namespaceOf } from '../../../../networking/gateway-api/gateway-sources.js';
import { intersectHostnames } from '../../../../networking/proxy/hostnames.js';
import {
  backendPolicyFeed,
  gatewayFeed,
  grantFeed,
  labelsOfNamespace,
  listenerSetFeed,
  namespaceLabelFeed,
  routeFeeds,
} from '../../../../schemas/messages/gateway-feeds.js';
import type { GatewayItem, GatewayListener, ListenerSetItem } from '../../../../schemas/messages/gateway-objects.js';
import type { NodeFeed } from '../../../../schemas/messages/node-link-feeds.js';
import {
  backendsOf,
  hostsOf,
  parentId,
  parentIdOf,
  referencedKey,
  type SiteRoute,
  selectRouteGuards,
  selectRoutes,
} from './site-routes.js';
import { groups, type TableQuery } from './site-tables.js';

export interface SiteGateways {
  readonly feeds: readonly (readonly [feed: string, items: ReadonlyMap<string, unknown>])[];
  readonly secrets: readonly string[];
  readonly caBundles: readonly string[];
  /** The Services that hold the Gateways' addresses. */
  readonly services: readonly string[];
}

/** `services` are the site's own. */
export function selectGateways(query: TableQuery, site: string, services: Iterable<string>): SiteGateways {
  const own = selectRoutes(query, site, services);
  const parentsOf = (kind: string) =>
    own.flatMap(({ key, item }) =>
      item.parentRefs.flatMap((parent) => ((parent.kind ?? 'Gateway') === kind ? [referencedKey(key, parent)] : [])),
    );
  const allSets = parentsIn(query, site, listenerSetFeed, parentsOf('ListenerSet'));
  const ofSets = [...allSets].map(([key, { item }]) => referencedKey(key, item.parentRef));
  const allGateways = parentsIn(query, site, gatewayFeed, [...parentsOf('Gateway'), ...ofSets]);
  const parents = [
    ...Array.from(allSets.keys(), (key) => parentId('ListenerSet', key)),
    ...Array.from(allGateways.keys(), (key) => parentId('Gateway', key)),
  ];
  const guards = selectRouteGuards(query, own, parents);
  const sets = withUsedListeners(query, 'ListenerSet', allSets, own, guards);
  const gateways = withUsedListeners(query, 'Gateway', allGateways, own, guards);
  for (const [key, item] of gateways) gateways.set(key, withoutNodeAddresses(item));
  const routes = [...own, ...guards];
  const backends = routes.flatMap(({ key, item }) => backendsOf(key, item));
  const policies = query.readAll(backendPolicyFeed, backends.map(groups.backend));
  const secrets = [...gateways, ...sets].flatMap(([key, item]) => gatewaySecrets(key, item));
  const caBundles = [
    ...[...gateways].flatMap(([key, item]) => gatewayCaConfigMaps(key, item)),
    ...[...policies].flatMap(([key, item]) => policyCaConfigMaps(key, item)),
  ];
  const keys = [...routes.map(({ key }) => key), ...gateways.keys(), ...sets.keys(), ...policies.keys()];
  const namespaces = new Set(keys.map(namespaceOf));
  const itemsOf = (feed: unknown) => new Map(routes.filter((r) => r.feed === feed).map((r) => [r.key, r.item]));
  return {
    feeds: [
      ...routeFeeds.map((feed) => [feed.name, itemsOf(feed)] as const),
      [gatewayFeed.name, gateways],
      [listenerSetFeed.name, sets],
      [backendPolicyFeed.name, policies],
      [grantFeed.name, selectGrants(query, namespaces, [...backends, ...secrets, ...caBundles])],
      [namespaceLabelFeed.name, query.pick(namespaceLabelFeed, namespaces)],
    ],
    secrets,
    caBundles,
    services: Array.from(gateways.keys(), gatewayServiceKey),
  };
}

type Parents<Item> = ReadonlyMap<string, { readonly item: Item; readonly isLabelled: boolean }>;

function parentsIn<Item>(query: TableQuery, site: string, feed: NodeFeed<Item>, keys: string[]): Parents<Item> {
  const labelled = new Map([...query.labelled(feed, groups.shared), ...query.labelled(feed, groups.site(site))]);
  const all = [...query.pick(feed, keys), ...labelled];
  return new Map(all.map(([key, item]) => [key, { item, isLabelled: labelled.has(key) }]));
}

/**
 * Unless a parent is labelled for the site, keeps only the listeners that the site's routes attach to, so that the site
 * cannot read the certificates of the others. The generation is reset, because it changes with the other listeners.
 */
function withUsedListeners<Item extends GatewayItem | ListenerSetItem>(
  query: TableQuery,
  kind: string,
  parents: Parents<Item>,
  own: readonly SiteRoute[],
  guards: readonly SiteRoute[],
): Map<string, Item> {
  const labelsOf = (name: string) => labelsOfNamespace(query.pick(namespaceLabelFeed, [name]), name);
  const attaches = ({ key, item }: SiteRoute, parent: string, listener: GatewayListener) =>
    item.parentRefs.some(
      (reference) =>
        parentIdOf(key, reference) === parentId(kind, parent) &&
        (reference.sectionName ?? listener.name) === listener.name &&
        (reference.port ?? listener.port) === listener.port,
    ) &&
    hostsOf(item).some((host) => intersectHostnames(host, listener.hostname ?? '') !== undefined) &&
    isAllowed({ from: 'Same', ...listener.allowedRoutes?.namespaces }, namespaceOf(parent), namespaceOf(key), labelsOf);
  // A redirect to HTTPS needs its plain listener, but another site's route must not bring a certificate along.
  const isUsed = (parent: string, listener: GatewayListener) =>
    (listener.tls ? own : [...own, ...guards]).some((route) => attaches(route, parent, listener));
  return new Map(
    Array.from(parents, ([key, { item, isLabelled }]) => {
      const listeners = item.listeners.filter((listener) => isLabelled || isUsed(key, listener));
      return [key, { ...item, generation: 1, listeners }];
    }),
  );
}

/** The status lists the addresses of all nodes. Agents use it only to keep a Gateway's loopback address. */
function withoutNodeAddresses({ addresses, ...item }: GatewayItem): GatewayItem {
  return addresses?.[0]?.startsWith('127.') ? { ...item, addresses: [addresses[0]] } : item;
}

/** Returns the grants that may permit references from these namespaces to these objects. */
function selectGrants(query: TableQuery, from: ReadonlySet<string>, targets: readonly string[]) {
  const grants = query.readAll(grantFeed, new Set(targets.map((key) => groups.namespace(namespaceOf(key)))));
  return new Map(
    [...grants].flatMap(([key, grant]) => {
      const own = grant.from.filter(({ namespace }) => from.has(namespace));
      return own.length > 0 ? [[key, { ...grant, from: own }] as const] : [];
    }),
  );
}
