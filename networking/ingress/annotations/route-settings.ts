/** The annotations that rewrite or redirect requests. */
import type { EdgePathRewrite } from '../../proxy/edge-filters.js';
import type { EdgeRedirect } from '../../proxy/edge-table.js';
import { isRequestVariable, variablesOf } from '../../proxy/edge-template.js';
import type { AnnotationValues } from './annotation-values.js';

export interface RouteSettings {
  /** Paths are regular expressions as in ingress-nginx: case-insensitive, and anchored only at the start. */
  readonly isRegex: boolean;
  readonly rewrite?: EdgePathRewrite;
  /** The value of the request header X-Forwarded-Prefix. */
  readonly forwardedPrefix?: string;
  /** Applies to all requests. */
  readonly redirect?: EdgeRedirect;
  /** Applies to `/` only. */
  readonly appRoot?: EdgeRedirect;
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
  return values.flaw('rewrite-target', 'must be a URL, or a path that begins with "/" or a variable and has no "#"');
}

const rewriteRedirect = (target: string): EdgeRedirect =>
  target.endsWith('?')
    ? { kind: 'redirect', status: 302, location: target.slice(0, -1) }
    : { kind: 'redirect', status: 302, location: target, keepsQuery: true };

function forwardedPrefixOf(values: AnnotationValues): string | undefined {
  const prefix = values.token('x-forwarded-prefix');
  return prefix?.includes('$') ? values.flaw('x-forwarded-prefix', 'cannot contain variables') : prefix;
}

function appRootOf(values: AnnotationValues): EdgeRedirect | undefined {
  const path = values.template('app-root');
  if (path === undefined || path === '/') return undefined;
  if (!path.startsWith('/')) return values.flaw('app-root', 'must begin with "/"');
  if (variablesOf(path).some((name) => !isRequestVariable(name)))
    return values.flaw('app-root', 'may use only variables of the request, such as $args');
  return redirectTo(`${ORIGIN}${path}`, 302);
}

function redirectOf(values: AnnotationValues): EdgeRedirect | undefined {
  const isRelative = values.flag('relative-redirects');
  const read = (name: string, usual: number, highest: number): EdgeRedirect | undefined => {
    const code = `${name}-code`;
    values.requireFor(name, [code]);
    const url = values.template(name);
    if (url === undefined) return undefined;
    if (!ABSOLUTE_URL.test(url) && !url.startsWith('/')) return values.flaw(name, 'must be an http(s) URL or a path');
    const asked = values.number(code, 999) ?? usual;
    const status = asked >= 300 && asked <= highest ? asked : values.flaw(code, `must be between 300 and ${highest}`);
    return redirectTo(url.startsWith('/') && !isRelative ? `${ORIGIN}${url}` : url, status ?? usual);
  };
  const [temporary, permanent] = [read('temporal-redirect', 302, 307), read('permanent-redirect', 301, 308)];
  return temporary ?? permanent;
}

/** Keeps the client's query unless the location has its own, or inserts the client's through a variable. */
function redirectTo(location: string, status: number): EdgeRedirect {
  const hasQuery = location.includes('?') || variablesOf(location).some((name) => /args$|request_uri$/.test(name));
  return { kind: 'redirect', status, location, ...(!hasQuery && { keepsQuery: true }) };
}
