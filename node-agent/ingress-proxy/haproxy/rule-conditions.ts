/** Generates the HAProxy conditions for a rule, apart from its host. */
import type { ProxyValueMatch } from '../../../networking/proxy/proxy-filters.js';
import type { PathMatch, ProxyRule } from '../../../networking/proxy/routing-table.js';
import { hexOf, quoted } from './config-text.js';
import { patternCondition } from './pattern-conditions.js';
import { requiredPrefixOf } from './pattern-cost.js';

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
  if (kind === 'regex') {
    // Spares most rules the much slower call to Lua.
    const prefix = requiredPrefixOf(value);
    const matches = patternCondition(path, ignoresCase ? 'start_any_case' : 'start', value);
    return prefix ? `{ ${path} -m beg -i -- ${prefix} } ${matches}` : matches;
  }
  // A path begins with a slash, so it needs no hex form, which would be slow for long paths and many rules.
  const flag = ignoresCase ? '-i ' : '';
  if (kind === 'exact') return `{ ${path} -m str ${flag}-- ${quoted(value)} }`;
  return `{ ${path},concat(/) -m beg ${flag}-- ${quoted(value.endsWith('/') ? value : `${value}/`)} }`;
}

/** Printable ASCII that needs no escape inside the double quotes of an argument. */
const isFetchable = (name: string): boolean => /^[!#-[\]-~]+$/.test(name);

function valueCondition(fetch: string, { name, kind, value }: ProxyValueMatch, converters = ''): string {
  if (!isFetchable(name)) return NEVER;
  const sample = `${fetch}("${name}")${converters}`;
  if (kind === 'regex') return patternCondition(sample, 'search', value);
  const found = quoted(sample);
  return value === '' ? `{ ${found} -m len 0 }` : `{ ${found},hex -m str ${hexOf(value)} }`;
}
