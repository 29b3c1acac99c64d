/**
 * Determines which rule of a routing table handles a request. Used for diagnostics and tests; the proxy does its own
 * matching.
 */
import { canonicalPath, canonicalPathMatch } from './canonical-path.js';
import type { ProxyAction, VirtualHost, HostPattern, PathMatch, ProxyRule, RoutingTable } from './routing-table.js';
import type { ProxyValueMatch } from './proxy-filters.js';
import { testRoutePattern } from './test-route-pattern.js';

export interface RouteQuery {
  readonly port: number;
  /** Absent: the nodes' own addresses. */
  readonly address?: string;
  /** Case-insensitive, with or without a port. */
  readonly host: string;
  /** Without the query. */
  readonly path: string;
  readonly method?: string;
  /** Names in lower case. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly query?: Readonly<Record<string, string>>;
  readonly cookies?: Readonly<Record<string, string>>;
}

export interface MatchedRoute {
  readonly host?: VirtualHost;
  readonly rule?: ProxyRule;
  readonly action: ProxyAction;
}

const NOT_FOUND: ProxyAction = { kind: 'answer', status: 404, reason: 'no-route' };

/** Returns undefined if there is no HTTP or TLS listener at the request's address and port. */
export function findRoute({ listeners }: RoutingTable, request: RouteQuery): MatchedRoute | undefined {
  const serves = listeners.find(({ port, address }) => port === request.port && address === request.address)?.serves;
  if (!serves || serves.protocol === 'TCP') return undefined;
  const host = bestName(serves.hosts, request.host.toLowerCase().replace(/\.?(?::\d+)?$/, ''));
  if (!host) return { action: NOT_FOUND };
  const path = canonicalPath(request.path);
  const rule = host.rules.find((candidate) => matchesRule(candidate, { ...request, path }));
  if (!rule) return { host, action: host.otherwise ?? NOT_FOUND };
  const isSecure = serves.protocol === 'TLS' || path.startsWith('/.well-known/acme-challenge/');
  if (rule.toHttps && !isSecure) return { host, rule, action: toHttps(rule.toHttps) };
  return { host, rule, action: rule.action };
}

const toHttps = ({ status, port }: NonNullable<ProxyRule['toHttps']>): ProxyAction => ({
  kind: 'redirect',
  scheme: 'https',
  status,
  port,
});

/** Exact names first, then the longest wildcard. */
function bestName<Name extends HostPattern>(names: readonly Name[], host: string): Name | undefined {
  const matching = names.filter(
    ({ name, labels }) => name === host || matchesWildcard(host, name, labels) || name === '',
  );
  return matching.toSorted((a, b) => rankOf(b, host) - rankOf(a, host))[0];
}

const rankOf = ({ name }: HostPattern, host: string): number =>
  name === host ? Number.POSITIVE_INFINITY : name.length;

function matchesWildcard(host: string, name: string, labels: HostPattern['labels']): boolean {
  if (!name.startsWith('*.') || !host.endsWith(name.slice(1))) return false;
  const rest = host.slice(0, 1 - name.length);
  return rest !== '' && (labels !== 'one' || !rest.includes('.'));
}

function matchesRule(
  { path, method, headers = [], query = [], cookies = [] }: ProxyRule,
  request: RouteQuery,
): boolean {
  return (
    matchesPath(canonicalPathMatch(path), request.path) &&
    (method === undefined || method === request.method) &&
    headers.every((matcher) => matchesValue(matcher, request.headers?.[matcher.name.toLowerCase()])) &&
    query.every((matcher) => matchesValue(matcher, request.query?.[matcher.name])) &&
    cookies.every((matcher) => matchesValue(matcher, request.cookies?.[matcher.name]))
  );
}

function matchesPath({ kind, value, ignoresCase }: PathMatch, path: string): boolean {
  if (kind === 'regex') return testRoutePattern(`^(?:${value})`, path, ignoresCase);
  return path === value || (kind === 'prefix' && (value === '/' || path.startsWith(`${value}/`)));
}

const matchesValue = ({ kind, value }: ProxyValueMatch, text: string | undefined): boolean =>
  text !== undefined && (kind === 'exact' ? text === value : testRoutePattern(value, text));
