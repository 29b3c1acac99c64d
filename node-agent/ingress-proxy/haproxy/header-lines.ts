/** Generates header modifications and CORS rules. Response rules also apply to the proxy's own responses. */
import { escapeRegex } from '../../../networking/proxy/canonical-path.js';
import type { CorsPolicy, HeaderChanges } from '../../../networking/proxy/proxy-filters.js';
import { hexOf, isSet, literalFormat, quoted } from './config-text.js';

export function headerLines(of: 'request' | 'response', changes: HeaderChanges = {}): string[] {
  const { set = [], add = [], remove = [] } = changes;
  const rule = of === 'request' ? 'http-request' : 'http-after-response';
  return [
    ...(of === 'request' ? [...set.map(({ name }) => name), ...remove].map(removeAliasesLine) : []),
    ...set.map(({ name, value }) => `${rule} set-header ${quoted(name)} ${literalFormat(value)}`),
    ...add.map(({ name, value }) => `${rule} add-header ${quoted(name)} ${literalFormat(value)}`),
    ...remove.map((name) => `${rule} del-header ${quoted(name)}`),
  ];
}

/** Removes `X_User` for `X-User`. The frontend sets txn.valid_names only for requests that have such names. */
export const removeAliasesLine = (name: string): string =>
  `http-request lua.remove_aliases ${hexOf(name.toLowerCase())} if ${isSet('valid_names')}`;

const IS_PREFLIGHT = '{ method OPTIONS } { req.hdr(access-control-request-method) -m found }';

/** These precede every check, so that a page can read why its request was rejected. */
export function corsLines({ origins, labels, exposed = [], allowsCredentials }: CorsPolicy): string[] {
  const headers = [
    'Access-Control-Allow-Origin %[var(txn.origin)]',
    ...(allowsCredentials ? ['Access-Control-Allow-Credentials true'] : []),
    ...(exposed.length > 0 ? [`Access-Control-Expose-Headers ${literalFormat(exposed.join(', '))}`] : []),
  ];
  return [
    ...origins.map((origin) => `http-request set-var(txn.origin) req.fhdr(origin) if ${isOrigin(origin, labels)}`),
    ...headers.map((header) => `http-after-response set-header ${header} if ${isSet('origin')}`),
    `http-after-response add-header Vary Origin if ${isSet('origin')}`,
  ];
}

/** A scheme, the longest host name and a port. Each of thousands of wildcards would otherwise scan a whole header. */
const ORIGIN_CHARS_MAX = 300;

function isOrigin(origin: string, labels: CorsPolicy['labels']): string {
  if (origin === '*') return '{ req.fhdr(origin) -m found }';
  const pattern = origin
    .split('*')
    .map(escapeRegex)
    .join(labels === 'one' ? '[a-z0-9-]+' : '[a-z0-9.-]+');
  return `{ req.fhdr(origin,-1),length le ${ORIGIN_CHARS_MAX} } { req.fhdr(origin,-1) -m reg -i -- ${quoted(`^${pattern}$`)} }`;
}

/** Preflight requests carry no credentials, so the proxy answers them all, and none reaches an endpoint. */
export function preflightLines({ methods, headers, maxAgeSeconds }: CorsPolicy): string[] {
  // Browsers accept no `*` for requests with credentials, so the response repeats what was requested.
  const allowed = (names: readonly string[], requestedName: string) =>
    names.includes('*') ? `%[req.fhdr(access-control-request-${requestedName})]` : literalFormat(names.join(', '));
  const response = [
    `hdr Access-Control-Allow-Methods ${allowed(methods, 'method')}`,
    ...(headers.length > 0 ? [`hdr Access-Control-Allow-Headers ${allowed(headers, 'headers')}`] : []),
    ...(maxAgeSeconds === undefined ? [] : [`hdr Access-Control-Max-Age ${maxAgeSeconds}`]),
  ];
  return [
    `http-request return status 204 ${response.join(' ')} if ${IS_PREFLIGHT} ${isSet('origin')}`,
    `http-request return status 204 if ${IS_PREFLIGHT}`,
  ];
}
