/** Converts the paths of Ingresses to the path matches of a routing table. */
import { canonicalPath, encodeNonAscii, escapeRegex } from '../proxy/canonical-path.js';
import type { PathMatch } from '../proxy/routing-table.js';
import { isToken } from '../proxy/safe-strings.js';

/** Longer than any real path, and short enough for one line of the proxy's configuration. */
const PATH_CHARS_MAX = 1_000;

export interface IngressPath {
  readonly path?: string;
  readonly pathType: string;
}

/** Returns an error message for an invalid path. */
export function toPathMatch({ path = '', pathType }: IngressPath, isRegex: boolean): PathMatch | string {
  const value = encodeNonAscii(path || '/');
  if (value.length > PATH_CHARS_MAX) return `has more than ${PATH_CHARS_MAX} characters`;
  if (!value.startsWith('/')) return 'does not begin with a slash';
  if (!isToken(value)) return 'contains control characters';
  if (pathType === 'Exact') return { kind: 'exact', value: canonicalPath(value) };
  if (isRegex && value !== '/') return { kind: 'regex', value, ignoresCase: true };
  return { kind: 'prefix', value: canonicalPath(value).replace(/(?<=.)\/$/, '') };
}

/**
 * Widens a guarded path to what ingress-nginx matches, so that migrating exposes nothing. In ingress-nginx, an
 * ImplementationSpecific `/admin` also matches `/admin.php`, and one Ingress with regular expressions turns every path
 * of its host into one.
 */
export function guardedPath(path: PathMatch, written: IngressPath, isRegexHost: boolean): PathMatch {
  if (path.kind === 'regex' || path.value === '/') return path;
  const source = encodeNonAscii(written.path ?? '');
  const literal = `${escapeRegex(path.value)}${path.kind === 'prefix' && source.endsWith('/') ? '(?:/|$)' : ''}`;
  if (isRegexHost) {
    const value = /[$(*+.?[\\^{|]/.test(source) && isRegex(source) ? `${literal}|${source}` : literal;
    return { kind: 'regex', value, ignoresCase: true };
  }
  const isStringPrefix = written.pathType === 'ImplementationSpecific' && !source.endsWith('/');
  return isStringPrefix ? { kind: 'regex', value: literal } : path;
}

function isRegex(source: string): boolean {
  try {
    return new RegExp(source) instanceof RegExp;
  } catch {
    return false;
  }
}
