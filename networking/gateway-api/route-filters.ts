/** Compiles the filters of routes. A filter is either applied completely or reported as unsupported, never skipped. */
import type { CorsPolicy, ProxyFilters, HeaderChanges, PathRewrite } from '../proxy/proxy-filters.js';
import type { RedirectAction } from '../proxy/routing-table.js';
import { isFieldName, isHostName, isLine } from '../proxy/safe-strings.js';
import type { CorsFilter, HeaderModifier, PathModifier, RouteFilter } from '../../schemas/messages/gateway-objects.js';
import { firstByName } from './route-matches.js';

export interface CompiledFilters {
  readonly filters: ProxyFilters;
  readonly redirect?: RedirectAction;
}

const REDIRECT_CODES: readonly number[] = [301, 302, 303, 307, 308];

/** Returns why the filters cannot be applied together. */
export function validateFilters(filters: readonly RouteFilter[]): string | undefined {
  const problem = filters.map(validateFilter).find(Boolean);
  if (problem) return problem;
  const types = filters.map(({ type }) => type);
  const repeated = types.find((type, index) => types.indexOf(type) < index);
  if (repeated) return `filter ${repeated} is specified more than once`;
  const isIncompatible = types.includes('URLRewrite') && types.includes('RequestRedirect');
  return isIncompatible ? 'filters URLRewrite and RequestRedirect cannot be combined' : undefined;
}

function validateFilter(filter: RouteFilter): string | undefined {
  const { type, requestHeaderModifier, responseHeaderModifier, requestRedirect, urlRewrite, cors } = filter;
  const headers = requestHeaderModifier ?? responseHeaderModifier;
  const target = requestRedirect ?? urlRewrite;
  if (!headers && !target && !cors) return `filter ${type} is not supported`;
  const problem = (headers && validateHeaders(headers)) ?? (target && validateTarget(target));
  return problem && `filter ${type}: ${problem}`;
}

function validateHeaders(modifier: HeaderModifier): string | undefined {
  const { set = [], add = [], remove = [] } = compileHeaders(modifier);
  const names = [...[...set, ...add].map(({ name }) => name), ...remove];
  const misnamed = names.find((name) => !isFieldName(name));
  if (misnamed !== undefined) return `${JSON.stringify(misnamed)} is not a valid header name`;
  const unprintable = [...set, ...add].find(({ value }) => !isLine(value));
  if (unprintable) return `the value of header ${unprintable.name} must be printable ASCII`;
  const repeated = names.map(lowerCase).find((name, index, all) => all.indexOf(name) < index);
  return repeated && `only one of set, add and remove may name header ${repeated}`;
}

function validateTarget(target: NonNullable<RouteFilter['requestRedirect']>): string | undefined {
  const { scheme, hostname, path, statusCode = 302 } = target;
  if (scheme && scheme !== 'http' && scheme !== 'https') return `scheme ${scheme} is not supported`;
  if (hostname && !isHostName(hostname)) return `${JSON.stringify(hostname)} is not a valid hostname`;
  if (!REDIRECT_CODES.includes(statusCode)) return `status code ${statusCode} is not supported`;
  if (!path) return undefined;
  if (path.type !== 'ReplaceFullPath' && path.type !== 'ReplacePrefixMatch')
    return `path type ${path.type} is not supported`;
  return compilePath(path).value.startsWith('/') ? undefined : 'the new path must begin with "/"';
}

/** The filters must have passed `validateFilters`. */
export function compileFilters(all: readonly RouteFilter[]): CompiledFilters {
  const filters: ProxyFilters = Object.assign({}, ...all.map(compileFilter));
  const redirect = all.find((filter) => filter.requestRedirect)?.requestRedirect;
  return { filters, ...(redirect && { redirect: compileRedirect(redirect) }) };
}

const compileFilter = ({ requestHeaderModifier, responseHeaderModifier, urlRewrite, cors }: RouteFilter) => ({
  ...(requestHeaderModifier && { requestHeaders: compileHeaders(requestHeaderModifier) }),
  ...(responseHeaderModifier && { responseHeaders: compileHeaders(responseHeaderModifier) }),
  ...(cors && { cors: compileCors(cors) }),
  ...(urlRewrite?.hostname && { host: urlRewrite.hostname }),
  ...(urlRewrite?.path && { path: compilePath(urlRewrite.path) }),
});

function compileCors({ maxAge = 5, allowCredentials, ...cors }: CorsFilter): CorsPolicy {
  const { allowOrigins = [], allowMethods = [], allowHeaders = [], exposeHeaders = [] } = cors;
  return {
    // Browsers leave the scheme's default port out of the Origin header.
    origins: allowOrigins.map((origin) => origin.replace(/^(http:.*):80$|^(https:.*):443$/, '$1$2')),
    // The CORS-safelisted methods are always allowed.
    methods: allowMethods.length > 0 ? allowMethods : ['GET', 'HEAD', 'POST'],
    headers: allowHeaders,
    // The specification forbids the wildcard together with credentials.
    exposed: exposeHeaders.filter((name) => !(allowCredentials && name === '*')),
    maxAgeSeconds: maxAge,
    ...(allowCredentials && { allowsCredentials: true }),
  };
}

const lowerCase = (name: string): string => name.toLowerCase();

const compileHeaders = ({ set = [], add = [], remove = [] }: HeaderModifier): HeaderChanges => ({
  set: firstByName(set, lowerCase),
  add: firstByName(add, lowerCase),
  remove: [...new Map(remove.map((name) => [lowerCase(name), name])).values()],
});

/** An empty path means `/`. Characters that a request line cannot hold are percent-encoded. */
function compilePath({ type, replaceFullPath, replacePrefixMatch }: PathModifier): PathRewrite {
  const isFull = type === 'ReplaceFullPath';
  const path = (isFull ? replaceFullPath : replacePrefixMatch) || '/';
  const encode = (text: string) => Buffer.from(text).toString('hex').toUpperCase().replaceAll(/../g, '%$&');
  return { kind: isFull ? 'full' : 'prefix', value: path.replaceAll(/[^!-~]+/g, encode) };
}

function compileRedirect(redirect: NonNullable<RouteFilter['requestRedirect']>): RedirectAction {
  const { scheme, hostname, port, path, statusCode = 302 } = redirect;
  return {
    kind: 'redirect',
    status: statusCode,
    ...((scheme === 'http' || scheme === 'https') && { scheme }),
    ...(hostname && { host: hostname }),
    ...(port && { port }),
    ...(path && { path: compilePath(path) }),
  };
}
