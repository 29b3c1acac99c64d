/**
 * Generates the HAProxy conditions for a rule, apart from its host. User patterns are hex-encoded, or enclosed in a
 * group if they are regular expressions.
 */
import type { ProxyValueMatch } from '../../../networking/proxy/proxy-filters.js';
import type { PathMatch, ProxyRule } from '../../../networking/proxy/routing-table.js';
import { hexOf, quoted } from './config-text.js';

const NEVER = '{ always_false }';

/** All conditions must hold. */
export function ruleConditions({ path, method, headers = [], query = [], cookies = [] }: ProxyRule): string {
  return [
    pathCondition(path),
    ...(method === undefined ? [] : [/^[A-Z]+$/.test(method) ? `{ method ${method} }` : NEVER]),
    ...headers.map((match) => valueCondition('req.fhdr', match)),
    ...query.map((match) => valueCondition('url_param', match, ',url_dec(1)')),
    ...cookies.map((match) => valueCondition('req.cook', match)),
  ].join(' ');
}

/** `path`: the expression that yields the request's path. */
export function pathCondition({ kind, value, ignoresCase }: PathMatch, path = 'var(txn.path)'): string {
  const flag = ignoresCase ? '-i ' : '';
  if (kind === 'regex') return `{ ${path} -m reg ${flag}-- ${quoted(`^(?:${value})`)} }`;
  const lower = ignoresCase ? ',lower' : '';
  const text = ignoresCase ? value.toLowerCase() : value;
  if (kind === 'exact') return `{ ${path}${lower},hex -m str ${hexOf(text)} }`;
  return `{ ${path},concat(/)${lower},hex -m beg ${hexOf(text.endsWith('/') ? text : `${text}/`)} }`;
}

/** Printable ASCII that needs no escape inside the double quotes of an argument. */
const isFetchable = (name: string): boolean => /^[!#-[\]-~]+$/.test(name);

function valueCondition(fetch: string, { name, kind, value }: ProxyValueMatch, converters = ''): string {
  if (!isFetchable(name)) return NEVER;
  const found = quoted(`${fetch}("${name}")${converters}`);
  if (kind === 'regex') return `{ ${found} -m reg -- ${quoted(`(?:${value})`)} }`;
  return value === '' ? `{ ${found} -m len 0 }` : `{ ${found},hex -m str ${hexOf(value)} }`;
}
