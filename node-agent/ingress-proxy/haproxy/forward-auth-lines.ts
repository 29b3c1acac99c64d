/** Generates the rules for external authentication. See lua/forward-auth.lua. */
import type { ForwardAuthFilter } from '../../../networking/proxy/proxy-filters.js';
import { isSet, literalFormat, quoted, errorResponseRule } from './config-text.js';
import { removeAliasesLine } from './header-lines.js';
import { templateFormat } from './template-format.js';

/** The name of the listening socket by which authentication requests enter the Ingress rules. */
export const SUBREQUEST_SOCKET = 'subrequest';
export const IS_SUBREQUEST = `{ so_name -m str ${SUBREQUEST_SOCKET} }`;
export const IS_AUTHENTICATED = '{ var(txn.auth_status) -m int 200:299 }';

/** oauth2-proxy splits a large session over several cookies. */
const COOKIES_MAX = 8;

export const templatesOf = ({ target, headers, signIn = '' }: ForwardAuthFilter): string[] => [
  target,
  signIn,
  ...headers.map(({ value }) => value),
];

/** Sends the request to the server at `socket` if `condition` holds. */
export function subrequestLines(auth: ForwardAuthFilter, socket: string, condition: string): string[] {
  const words = (variable: string, names: readonly string[]) =>
    names.length > 0
      ? [`http-request set-var-fmt(txn.${variable}) ${literalFormat(names.join(' ').toLowerCase())}`]
      : [];
  const names = auth.headers.map(({ name }) => name);
  return [
    `${errorResponseRule(500, 'auth-loop', 'The authentication URL requires authentication itself.')} if ${IS_SUBREQUEST}`,
    `http-request set-var-fmt(txn.auth_method) ${literalFormat(auth.method)}`,
    `http-request set-var-fmt(txn.auth_target) ${templateFormat(auth.target)}`,
    ...words('auth_names', names),
    ...auth.headers.flatMap(({ value }, index) =>
      value === '' ? [] : [`http-request set-var-fmt(txn.auth_value${index}) ${templateFormat(value)}`],
    ),
    ...words('auth_wanted', auth.responseHeaders),
    `http-request lua.forward_auth ${socket} if ${condition}`,
    ...cookieLines(auth),
  ];
}

function cookieLines({ alwaysSetsCookies }: ForwardAuthFilter): string[] {
  return Array.from({ length: COOKIES_MAX }, (_, index) => {
    const cookie = `auth_cookie${index + 1}`;
    const isSuccess = alwaysSetsCookies ? '' : ' { status lt 400 }';
    return `http-after-response add-header Set-Cookie %[var(txn.${cookie})] if ${isSet(cookie)}${isSuccess}`;
  });
}

/** The responses for a client that the server did not admit. `isRefused` is the HAProxy condition for that case. */
export function authDenialLines({ signIn }: ForwardAuthFilter, isRefused: string): string[] {
  const hasStatus = (status: number) => `${isRefused} { var(txn.auth_status) -m int ${status} }`;
  const unauthorized = errorResponseRule(401, 'unauthorized', 'Authentication is required.');
  return [
    ...(signIn
      ? [`http-request return status 302 hdr location ${templateFormat(signIn)} if ${hasStatus(401)}`]
      : [`${unauthorized} hdr www-authenticate %[var(txn.auth_challenge)] if ${hasStatus(401)}`]),
    `${errorResponseRule(403, 'forbidden', 'Access is denied.')} if ${hasStatus(403)}`,
    `${errorResponseRule(500, 'auth-failed', 'The authentication server is unavailable or returned an unexpected status.')} if ${isRefused}`,
  ];
}

/** Endpoints trust these headers, so the client's own are removed even if the server sent none. */
export const authHeaderLines = ({ responseHeaders }: ForwardAuthFilter): string[] =>
  responseHeaders.flatMap((name, index) => [
    removeAliasesLine(name),
    `http-request del-header ${quoted(name)}`,
    `http-request set-header ${quoted(name)} %[var(txn.auth_header${index})] if ${IS_AUTHENTICATED} ${isSet(`auth_header${index}`)}`,
  ]);
