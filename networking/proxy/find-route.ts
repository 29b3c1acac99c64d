/**
 * Determines which rule of a routing table handles a request. Used for diagnostics and tests; the proxy does its own
 * matching.
 */
import { canonicalPath, routedPath } from './canonical-path.js';
import type { EdgeAction, EdgeHost, EdgeName, EdgePath, EdgeRule, EdgeTable } from './edge-table.js';
import type { EdgeValueMatch } from './edge-filters.js';

export interface EdgeRequest {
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

export interface EdgeRoute {
  readonly host?: EdgeHost;
  readonly rule?: EdgeRule;
  readonly action: EdgeAction;
}

const NOT_FOUND: EdgeAction = { kind: 'answer', status: 404, reason: 'no-route' };

/** Returns undefined if there is no HTTP or TLS listener at the request's address and port. */
export function routeOf({ listeners }: EdgeTable, request: EdgeRequest): EdgeRoute | undefined {
  const serves = listeners.find(({ port, address }) => port === request.port && address === request.address)?.serves;
  if (!serves || serves.protocol === 'TCP') return undefined;
  const host = bestName(serves.hosts, request.host.toLowerCase().replace(/\.?(?::\d+)?$/, ''));
  if (!host) return { action: NOT_FOUND };
  const path = canonicalPath(request.path);
  const rule = host.rules.find((one) => isTaken(one, { ...request, path }));
  if (!rule) return { host, action: host.otherwise ?? NOT_FOUND };
  const isSecure = serves.protocol === 'TLS' || path.startsWith('/.well-known/acme-challenge/');
  if (rule.toHttps && !isSecure) return { host, rule, action: toHttps(rule.toHttps) };
  return { host, rule, action: rule.action };
}

const toHttps = ({ status, port }: NonNullable<EdgeRule['toHttps']>): EdgeAction => ({
  kind: 'redirect',
  scheme: 'https',
  status,
  port,
});

/** Exact names first, then the longest wildcard. */
function bestName<Name extends EdgeName>(names: readonly Name[], host: string): Name | undefined {
  const fitting = names.filter(({ name, labels }) => name === host || isBelow(host, name, labels) || name === '');
  return fitting.toSorted((a, b) => rankOf(b, host) - rankOf(a, host))[0];
}

const rankOf = ({ name }: EdgeName, host: string): number => (name === host ? Number.POSITIVE_INFINITY : name.length);

function isBelow(host: string, name: string, labels: EdgeName['labels']): boolean {
  if (!name.startsWith('*.') || !host.endsWith(name.slice(1))) return false;
  const rest = host.slice(0, 1 - name.length);
  return rest !== '' && (labels !== 'one' || !rest.includes('.'));
}

function isTaken({ path, method, headers = [], query = [], cookies = [] }: EdgeRule, request: EdgeRequest): boolean {
  return (
    isPathTaken(routedPath(path), request.path) &&
    (method === undefined || method === request.method) &&
    headers.every((one) => isValueTaken(one, request.headers?.[one.name.toLowerCase()])) &&
    query.every((one) => isValueTaken(one, request.query?.[one.name])) &&
    cookies.every((one) => isValueTaken(one, request.cookies?.[one.name]))
  );
}

function isPathTaken({ kind, value, ignoresCase }: EdgePath, path: string): boolean {
  if (kind === 'regex') return new RegExp(`^(?:${value})`, ignoresCase ? 'i' : '').test(path);
  return path === value || (kind === 'prefix' && (value === '/' || path.startsWith(`${value}/`)));
}

const isValueTaken = ({ kind, value }: EdgeValueMatch, text: string | undefined): boolean =>
  text !== undefined && (kind === 'exact' ? text === value : new RegExp(value).test(text));
