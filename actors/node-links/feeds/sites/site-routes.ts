/** Selects a site's Gateway API routes, and the rules of other routes that redirect or reject requests to its hosts. */
import { namespaceOf } from '../../../../networking/gateway-api/gateway-sources.js';
import { intersectHostnames } from '../../../../networking/proxy/hostnames.js';
import { routeFeeds } from '../../../../schemas/messages/gateway-feeds.js';
import type { ObjectReference, RouteItem, RouteRule } from '../../../../schemas/messages/gateway-objects.js';
import type { NodeFeed } from '../../../../schemas/messages/node-link-feeds.js';
import { groups, type TableQuery } from './site-tables.js';

export interface SiteRoute {
  readonly feed: NodeFeed<RouteItem>;
  readonly key: string;
  readonly item: RouteItem;
}

/** Filters that never reject a request. */
const OPEN_FILTERS: ReadonlySet<string> = new Set([
  'RequestHeaderModifier',
  'ResponseHeaderModifier',
  'RequestMirror',
  'URLRewrite',
  'CORS',
]);

/** The key of the object that the object with the key `from` refers to. */
export const referencedKey = (from: string, { name, namespace = namespaceOf(from) }: ObjectReference): string =>
  `${namespace}/${name}`;

/** Identifies a Gateway or ListenerSet. */
export const parentId = (kind: string, key: string): string => `${kind}/${key}`;

export const parentIdOf = (route: string, reference: ObjectReference): string =>
  parentId(reference.kind ?? 'Gateway', referencedKey(route, reference));

export const backendsOf = (key: string, { rules }: RouteItem): string[] =>
  rules.flatMap(({ backendRefs = [] }) => backendRefs.map((backend) => referencedKey(key, backend)));

export const routeGroups = (item: RouteItem, key: string): string[] => [
  ...backendsOf(key, item).map(groups.backend),
  ...(item.rules.some(isGuard) ? item.parentRefs.map((parent) => groups.guards(parentIdOf(key, parent))) : []),
];

/** `services` are the site's own. */
export function selectRoutes(query: TableQuery, site: string, services: Iterable<string>): SiteRoute[] {
  const backends = Array.from(services, groups.backend);
  return routeFeeds.flatMap((feed) => {
    const labelled = [...query.labelled(feed, groups.shared), ...query.labelled(feed, groups.site(site))];
    return Array.from(new Map([...labelled, ...query.readAll(feed, backends)]), ([key, item]) => ({ feed, key, item }));
  });
}

/**
 * Returns the other routes at these parents, reduced to the rules that redirect or may reject requests for the hosts of
 * the site's own routes. A rule is left out if an own route has the same one, as a site's copy of a manifest does.
 */
export function selectRouteGuards(
  query: TableQuery,
  own: readonly SiteRoute[],
  parents: Iterable<string>,
): SiteRoute[] {
  const hosts = [...new Set(own.flatMap(({ item }) => hostsOf(item)))];
  const ownGuards = new Set(
    own.flatMap((route) => route.item.rules.filter(isGuard).map((rule) => ruleId(route, rule))),
  );
  const all = Array.from(parents, groups.guards);
  return routeFeeds.flatMap((feed) =>
    [...query.readAll(feed, all)].flatMap(([key, item]) => {
      if (own.some((route) => route.feed === feed && route.key === key)) return [];
      if (!hostsOf(item).some((host) => hosts.some((other) => intersectHostnames(host, other) !== undefined)))
        return [];
      const rules = item.rules.filter((rule) => isGuard(rule) && !ownGuards.has(ruleId({ key, item }, rule)));
      return rules.length > 0 ? [{ feed, key, item: { ...item, rules } }] : [];
    }),
  );
}

export const hostsOf = ({ hostnames }: RouteItem): readonly string[] => (hostnames.length > 0 ? hostnames : ['']);

const isGuard = ({ backendRefs = [], filters = [] }: RouteRule): boolean =>
  backendRefs.every(({ weight }) => weight === 0) ||
  [...filters, ...backendRefs.flatMap((backend) => backend.filters ?? [])].some(({ type }) => !OPEN_FILTERS.has(type));

const ruleId = ({ key, item }: Omit<SiteRoute, 'feed'>, { matches }: RouteRule): string => {
  const parents = item.parentRefs.map((parent) => [parentIdOf(key, parent), parent.sectionName, parent.port]);
  return JSON.stringify([item.kind, parents, item.hostnames, matches]);
};
