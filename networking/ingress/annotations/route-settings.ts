/** The annotations that rewrite or redirect requests. */
import type { PathRewrite } from '../../proxy/proxy-filters.js';
import type { RedirectAction } from '../../proxy/routing-table.js';
import { isRequestVariable, variablesOf } from '../../proxy/template.js';
import type { AnnotationValues } from './annotation-values.js';

export interface RouteSettings {
  /** Paths are regular expressions as in ingress-nginx: case-insensitive, and anchored only at the start. */
  readonly isRegex: boolean;
  readonly rewrite?: PathRewrite;
  /** The value of the request header X-Forwarded-Prefix. */
  readonly forwardedPrefix?: string;
  /** Applies to all requests. */
  readonly redirect?: RedirectAction;
  /** Applies to `/` only. */
  readonly appRoot?: RedirectAction;
  readonly joinsWww: boolean;
  /** `force`: HTTP is redirected even if the host has no certificate. */
  readonly tls: 'wanted' | 'optional' | 'force';
  readonly passesTls: boolean;
  /** Template: the Host header that endpoints receive. */
  readonly host?: string;
}

export const routeAnnotations = [
  'use-regex',
  'rewrite-target',
  'x-forwarded-prefix',
  'permanent-redirect',
  'permanent-redirect-code',
  'temporal-redirect',
  'temporal-redirect-code',
  'relative-redirects',
  'app-root',
  'from-to-www-redirect',
  'ssl-redirect',
  'force-ssl-redirect',
  'ssl-passthrough',
  'upstream-vhost',
];

const ABSOLUTE_URL = /^(?:https?|\$\{scheme\}):\/\/[^/?#]/i;
const ORIGIN = '${scheme}://${http_host}';

export function routeSettings(values: AnnotationValues): RouteSettings {
  const [target, host] = [rewriteTargetOf(values), values.template('upstream-vhost')];
  // nginx redirects when a rewrite yields a URL.
  const redirectsByRewrite = target !== undefined && ABSOLUTE_URL.test(target);
  const redirect = redirectOf(values) ?? (redirectsByRewrite ? rewriteRedirect(target) : undefined);
  const [appRoot, forwardedPrefix] = [appRootOf(values), forwardedPrefixOf(values)];
  const [isForced, isWanted] = [values.flag('force-ssl-redirect'), values.flag('ssl-redirect') !== false];
  return {
    isRegex: values.flag('use-regex') === true || target !== undefined,
    ...(target && !redirect && { rewrite: { kind: 'regex', value: target } }),
    ...(forwardedPrefix && { forwardedPrefix }),
    ...(redirect && { redirect }),
    ...(appRoot && { appRoot }),
    joinsWww: values.flag('from-to-www-redirect') === true,
    tls: isForced ? 'force' : isWanted ? 'wanted' : 'optional',
    passesTls: values.flag('ssl-passthrough') === true,
    ...(host && { host }),
  };
}

function rewriteTargetOf(values: AnnotationValues): string | undefined {
  const target = values.template('rewrite-target');
  if (target === undefined || ABSOLUTE_URL.test(target) || /^[/$][^#]*$/.test(target)) return target;
  return values.reject('rewrite-target', 'must be a URL, or a path that begins with "/" or a variable and has no "#"');
}

const rewriteRedirect = (target: string): RedirectAction =>
  target.endsWith('?')
    ? { kind: 'redirect', status: 302, location: target.slice(0, -1) }
    : { kind: 'redirect', status: 302, location: target, keepsQuery: true };

function forwardedPrefixOf(values: AnnotationValues): string | undefined {
  const prefix = values.token('x-forwarded-prefix');
  return prefix?.includes('$') ? values.reject('x-forwarded-prefix', 'cannot contain variables') : prefix;
}

function appRootOf(values: AnnotationValues): RedirectAction | undefined {
  const path = values.template('app-root');
  if (path === undefined || path === '/') return undefined;
  if (!path.startsWith('/')) return values.reject('app-root', 'must begin with "/"');
  if (variablesOf(path).some((name) => !isRequestVariable(name)))
    return values.reject('app-root', 'may use only variables of the request, such as $args');
  return redirectTo(`${ORIGIN}${path}`, 302);
}

function redirectOf(values: AnnotationValues): RedirectAction | undefined {
  const isRelative = values.flag('relative-redirects');
  const read = (name: string, defaultCode: number, highest: number): RedirectAction | undefined => {
    const code = `${name}-code`;
    values.requireFor(name, [code]);
    const url = values.template(name);
    if (url === undefined) return undefined;
    if (!ABSOLUTE_URL.test(url) && !url.startsWith('/')) return values.reject(name, 'must be an http(s) URL or a path');
    const requested = values.number(code, 999) ?? defaultCode;
    const status =
      requested >= 300 && requested <= highest ? requested : values.reject(code, `must be between 300 and ${highest}`);
    return redirectTo(url.startsWith('/') && !isRelative ? `${ORIGIN}${url}` : url, status ?? defaultCode);
  };
  const [temporary, permanent] = [read('temporal-redirect', 302, 307), read('permanent-redirect', 301, 308)];
  return temporary ?? permanent;
}

/** Keeps the client's query unless the location has its own, or inserts the client's through a variable. */
function redirectTo(location: string, status: number): RedirectAction {
  const hasQuery = location.includes('?') || variablesOf(location).some((name) => /args$|request_uri$/.test(name));
  return { kind: 'redirect', status, location, ...(!hasQuery && { keepsQuery: true }) };
}
