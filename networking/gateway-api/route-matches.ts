/** Compiles the matches of HTTPRoutes and GRPCRoutes to the conditions of proxy rules. */
import { findPatternError } from '../../schemas/cel/regex/pattern.js';
import type { ProxyValueMatch } from '../proxy/proxy-filters.js';
import type { PathMatch, ProxyRule } from '../proxy/routing-table.js';
import { isFieldName, isLine, isToken } from '../proxy/safe-strings.js';
import type { RouteMatch, ValueMatch } from '../../schemas/messages/gateway-objects.js';
import type { Rank } from './precedence.js';

type MethodMatch = Exclude<RouteMatch['method'], string | undefined>;

export type CompiledMatch = Pick<ProxyRule, 'path' | 'method' | 'headers' | 'query'> & { readonly rank: Rank };

const PATH_RANKS = { prefix: 0, regex: 1, exact: 2 } as const;
const GRPC_METHOD_RANK = 3;

/**
 * Returns why the match is invalid, if it is. An invalid match selects no request, rather than losing one of its
 * conditions.
 */
export function validateMatch({ path, method, headers = [], queryParams = [] }: RouteMatch): string | undefined {
  const { type = 'PathPrefix', value = '/' } = path ?? {};
  const isLiteral = type === 'Exact' || type === 'PathPrefix';
  if (isLiteral && !(isToken(value) && value.startsWith('/'))) return `${JSON.stringify(value)} is not a valid path`;
  const values = [...headers, ...queryParams];
  const misnamed = values.find(({ name }) => !isFieldName(name));
  if (misnamed) return `${JSON.stringify(misnamed.name)} is not a valid name`;
  const grpc =
    typeof method === 'object' ? [method.service, method.method].map((matcher) => [method.type, matcher]) : [];
  const comparisons = [
    ...(isLiteral ? [] : [[type, value]]),
    ...grpc,
    ...values.map((matcher) => [matcher.type, matcher.value]),
  ];
  return comparisons.map(([kind, text]) => validateComparison(kind, text)).find(Boolean);
}

function validateComparison(type = 'Exact', value = ''): string | undefined {
  if (type === 'Exact') return undefined;
  if (type !== 'RegularExpression') return `match type ${type} is not supported`;
  return isExtendedRegex(value) ? undefined : findPatternError(value);
}

/** The proxy uses PCRE. JavaScript's parser accepts what PCRE commonly adds to RE2: lookarounds and backreferences. */
function isExtendedRegex(pattern: string): boolean {
  try {
    return Boolean(new RegExp(pattern));
  } catch {
    return false;
  }
}

/** The match must have passed `validateMatch`. */
export function compileMatch({ path, method, headers = [], queryParams = [] }: RouteMatch): CompiledMatch {
  const grpc = typeof method === 'object' && (method.service || method.method) ? method : undefined;
  const compiled = grpc ? grpcPath(grpc) : httpPath(path);
  const byHeader = firstByName(headers, (name) => name.toLowerCase()).map(compileValue);
  const byQuery = firstByName(queryParams, (name) => name).map(compileValue);
  const hasMethod = typeof method === 'string';
  return {
    path: compiled,
    ...(hasMethod && { method }),
    ...(byHeader.length > 0 && { headers: byHeader }),
    ...(byQuery.length > 0 && { query: byQuery }),
    rank: grpc
      ? [GRPC_METHOD_RANK, grpc.service?.length ?? 0, grpc.method?.length ?? 0, byHeader.length, 0]
      : [PATH_RANKS[compiled.kind], compiled.value.length, Number(hasMethod), byHeader.length, byQuery.length],
  };
}

function httpPath({ type = 'PathPrefix', value = '/' }: RouteMatch['path'] = {}): PathMatch {
  if (type === 'Exact') return { kind: 'exact', value };
  if (type === 'RegularExpression') return { kind: 'regex', value: `(?:${escapeBytes(value)})$` };
  return { kind: 'prefix', value: value.replace(/(?<=.)\/$/, '') };
}

/** An empty service or method matches any, as an omitted one does. */
function grpcPath({ type = 'Exact', service, method }: MethodMatch): PathMatch {
  if (type === 'Exact' && service)
    return method ? { kind: 'exact', value: `/${service}/${method}` } : { kind: 'prefix', value: `/${service}` };
  const segment = (text: string | undefined) => {
    if (!text) return '[^/]+';
    // Each pattern is anchored by the slashes around it, where its own anchors could never match.
    return `(?:${escapeBytes(type === 'Exact' ? escapeRegex(text) : text.replaceAll(/^\^|(?<!\\)\$$/g, ''))})`;
  };
  return { kind: 'regex', value: `/${segment(service)}/${segment(method)}$` };
}

/** Of several entries with equivalent names, only the first counts. */
export const firstByName = <Entry extends { readonly name: string }>(
  entries: readonly Entry[],
  normalize: (name: string) => string,
): Entry[] => Array.from(Map.groupBy(entries, ({ name }) => normalize(name)).values(), ([first]) => first!);

/** The proxy's table holds only printable ASCII, so other values are compared by a pattern of their bytes. */
function compileValue({ type, name, value }: ValueMatch): ProxyValueMatch {
  if (type === 'RegularExpression') return { name, kind: 'regex', value: escapeBytes(value) };
  if (isLine(value)) return { name, kind: 'exact', value };
  return { name, kind: 'regex', value: `^${escapeBytes(escapeRegex(value))}$` };
}

const escapeRegex = (text: string): string => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&');

/** Rewrites spaces, control characters and non-ASCII characters of a pattern as `\xHH`, whether escaped or not. */
const escapeBytes = (pattern: string): string =>
  pattern.replaceAll(/\\[!-~]|\\?([^!-~])/gu, (whole, character: string | undefined) =>
    character === undefined ? whole : Buffer.from(character).toString('hex').replaceAll(/../g, '\\x$&'),
  );
