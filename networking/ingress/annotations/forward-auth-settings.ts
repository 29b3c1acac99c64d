/** `auth-url` and related annotations: external authentication, as used by oauth2-proxy, Authelia and authentik. */
import type { ForwardAuthFilter, HttpHeader } from '../../proxy/proxy-filters.js';
import { isFieldName, isLine } from '../../proxy/safe-strings.js';
import type { AnnotationValues } from './annotation-values.js';
import { parseSnippet } from './snippets.js';
import { readTemplate } from './template-variables.js';

export interface ForwardAuthSettings extends Omit<ForwardAuthFilter, 'server'> {
  readonly isTls: boolean;
  /** Template. */
  readonly host: string;
  readonly port: number;
}

const DETAILS = [
  'auth-method',
  'auth-signin',
  'auth-signin-redirect-param',
  'auth-response-headers',
  'auth-request-redirect',
  'auth-always-set-cookie',
  'auth-snippet',
];
export const forwardAuthAnnotations = ['auth-url', ...DETAILS];

const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS', 'TRACE'];
const HEADERS_MAX = 50;
const PORT_MAX = 65_535;
const URL_PARTS = /^(https?):\/\/(\[[\d.:a-f]+\]|(?:[\w.-]|\$\{(?!request_uri|uri)\w+\})+)(?::(\d+))?([/?$][^#]*)?$/i;

export function forwardAuthSettings(values: AnnotationValues): ForwardAuthSettings | undefined {
  values.requireFor('auth-url', DETAILS);
  const url = values.template('auth-url');
  if (url === undefined) return undefined;
  const [, scheme, host, portText, target = '/'] = URL_PARTS.exec(url) ?? [];
  const isTls = scheme?.toLowerCase() === 'https';
  const port = Number(portText ?? (isTls ? 443 : 80));
  if (!host || port < 1 || port > PORT_MAX)
    return values.reject('auth-url', 'must be an http or https URL without a user name');
  const [signIn, responseHeaders = []] = [signInOf(values), values.fieldNames('auth-response-headers')];
  if (responseHeaders.length > HEADERS_MAX)
    values.reject('auth-response-headers', `has more than ${HEADERS_MAX} names`);
  return {
    isTls,
    host: host.toLowerCase(),
    port,
    method: values.oneOf('auth-method', METHODS) ?? 'GET',
    target: target.startsWith('?') ? `/${target}` : target,
    headers: headersOf(values, host),
    responseHeaders,
    ...(signIn && { signIn }),
    ...(values.flag('auth-always-set-cookie') && { alwaysSetsCookies: true }),
  };
}

/** Appends the return URL as a query parameter, unless the sign-in URL already has it. */
function signInOf(values: AnnotationValues): string | undefined {
  const url = values.template('auth-signin');
  const parameter = encodeURIComponent(values.token('auth-signin-redirect-param') ?? 'rd');
  if (url === undefined) return undefined;
  if (!/^(?:https?:\/\/|\$\{scheme\}:\/\/|\/)/.test(url))
    return values.reject('auth-signin', 'must be a URL or a path');
  const [address = '', fragment] = url.split(/#(.*)/);
  const query = address.split(/\?(.*)/)[1];
  if (new URLSearchParams(query).get(parameter)) return url;
  const back = `${parameter}=\${scheme}://\${http_host}\${escaped_request_uri}`;
  return `${address}${query === undefined ? '?' : '&'}${back}${fragment === undefined ? '' : `#${fragment}`}`;
}

function headersOf(values: AnnotationValues, host: string): HttpHeader[] {
  const headers = {
    host,
    'x-original-url': '${scheme}://${http_host}${request_uri}',
    'x-original-uri': '${request_uri}',
    'x-original-method': '${request_method}',
    'x-sent-from': 'nginx-ingress-controller',
    'x-auth-request-redirect': values.template('auth-request-redirect') ?? '${request_uri}',
    // Authentication servers exempt routes based on these two headers, so a client must not supply them.
    'x-forwarded-uri': '',
    'x-forwarded-method': '',
    ...snippetHeaders(values),
  };
  return Object.entries(headers).map(([name, value]) => ({ name, value }));
}

/** The Authelia and authentik manuals use `auth-snippet` only to set headers, so that is supported. */
function snippetHeaders(values: AnnotationValues): Record<string, string> | undefined {
  const statements = parseSnippet(values.text('auth-snippet') ?? '');
  const headers = new Map<string, string>();
  for (const [directive, name = '', value, ...rest] of statements) {
    const isHeader = directive === 'proxy_set_header' && isFieldName(name) && rest.length === 0;
    if (!isHeader || value === undefined || !isLine(value) || statements.length > HEADERS_MAX)
      return values.reject('auth-snippet', 'may contain only proxy_set_header directives');
    const template = readTemplate(value);
    if (typeof template !== 'string') return values.reject('auth-snippet', template.problem);
    headers.set(name.toLowerCase(), template);
  }
  return Object.fromEntries(headers);
}
