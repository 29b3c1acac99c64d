/** Generates the rules that an HTTP frontend applies to every request, before and after the route lookup. */
import type { VirtualHost } from '../../../networking/proxy/routing-table.js';
import { isSet, literalFormat, errorResponseRule } from './config-text.js';
import { IS_SUBREQUEST } from './forward-auth-lines.js';
import { DEFAULT_HSTS, type ProxySettings } from './proxy-settings.js';
import { REQUESTED_HOST, hasFlag } from './request-rules.js';

export interface Frontend {
  readonly isTls: boolean;
  /** The actual port on this node. */
  readonly port: number;
  readonly hosts: readonly VirtualHost[];
  readonly settings: ProxySettings;
  /** Authentication requests enter here too. */
  readonly hasSubrequests: boolean;
}

const ACME_PATH = '/.well-known/acme-challenge/';
/** How many proxies may stand between the client and the node. */
const HOPS_MAX = 5;
const IS_ABSOLUTE = '!{ url -m beg / } !{ fc_http_major 2 }';
const BAD_REQUEST = errorResponseRule(400, 'bad-request', 'The request is malformed.');

/** Formatting an address costs a fiftieth of a request, so it is done once per connection where that is possible. */
export const clientFormat = ({ trustedProxies }: ProxySettings): string =>
  trustedProxies?.length ? '%[src]' : '%[var(sess.client)]';

/** Lines for every frontend that accepts connections from the network. The ranges are validated flags. */
export const proxyProtocolLines = ({ proxyProtocol = [] }: ProxySettings): string[] =>
  proxyProtocol.map((range) => `tcp-request connection expect-proxy layer4 if { src ${range} }`);

export const openingLines = (frontend: Frontend): string[] => [
  'tcp-request session set-var-fmt(sess.client) %[src]',
  ...validationLines(),
  ...forwardedLines(frontend),
  'http-request set-header X-Request-ID %[uuid,regsub(-,,g)] unless { req.fhdr(x-request-id),length gt 0 }',
  'http-request del-header Proxy', // CGI programs would read it as HTTP_PROXY.
  // After an upgrade to HTTP/2, the client would bypass all rules.
  'http-request del-header Upgrade if { req.hdr(upgrade) -m str -i h2c h2 }',
  // Routing uses the normalized path. Endpoints receive the original one.
  'http-request set-var(txn.path) path',
  "http-request lua.normalize_path if { path -m reg '[^a-zA-Z0-9/_~.-]|/[/.]' }",
  `${BAD_REQUEST} unless ${isSet('path')}`,
];

/**
 * HAProxy's parser is relaxed to accept UTF-8 in URLs, as nginx does. These lines reject everything else that it then
 * lets through, and hostnames that HAProxy and a backend could interpret differently.
 */
const validationLines = (): string[] => [
  `${BAD_REQUEST} unless { req.ver -m str 1.1 2.0 1.0 } { url -m reg -i '^(https?://[^/?#@]+)?/[^#[:cntrl:] ]*$' }`,
  `http-request set-header Host %[url,field(3,/)] if ${IS_ABSOLUTE}`, // RFC 9112, section 3.2.2.
  `${BAD_REQUEST} unless { req.fhdr(host) -m reg -i '^([a-z0-9_-]++(\\.[a-z0-9_-]++)*+\\.?|\\[[0-9a-f:.]+\\])(:[0-9]{1,5})?$' } || { req.ver -m str 1.0 } !{ req.fhdr(host) -m found }`,
  `http-request set-uri %[pathq] if ${IS_ABSOLUTE}`,
];

/** Overwrites the client's forwarding headers, unless the client is a trusted proxy. */
function forwardedLines({ isTls, port, hosts, settings, hasSubrequests }: Frontend): string[] {
  const { trustedProxies = [] } = settings;
  const canBeTrusted = trustedProxies.length > 0 || hasSubrequests;
  const untrusted = canBeTrusted ? ` if !${isSet('trusted')}` : '';
  const orAbsent = (header: string) => untrusted && `${untrusted} || !{ req.hdr(${header}) -m found }`;
  const ownPort = port !== (isTls ? 443 : 80) && hasRedirects(hosts);
  return [
    `http-request set-var(txn.scheme) str(${isTls ? 'https' : 'http'})`,
    ...(hasSubrequests ? [`http-request set-var(txn.trusted) bool(1) if ${IS_SUBREQUEST}`] : []),
    ...trustedProxyLines(trustedProxies),
    ...(canBeTrusted
      ? [
          `http-request set-var(txn.scheme) req.hdr(x-forwarded-proto),lower if ${isSet('trusted')} { req.hdr(x-forwarded-proto,-1) -m str -i http https }`,
        ]
      : []),
    ...(ownPort ? [`http-request set-var(txn.port) str(:${port})${untrusted}`] : []),
    'http-request del-header X-Original-Forwarded- -m beg',
    ...['for', 'host'].map(
      (name) =>
        `http-request set-header x-original-forwarded-${name} %[req.fhdr(x-forwarded-${name})] if { req.fhdr(x-forwarded-${name}) -m found }`,
    ),
    ...['X-Forwarded-For', 'X-Real-IP'].map((name) => `http-request set-header ${name} ${clientFormat(settings)}`),
    ...['X-Forwarded-Proto', 'X-Forwarded-Scheme', 'X-Scheme'].map(
      (name) => `http-request set-header ${name} %[var(txn.scheme)]`,
    ),
    `http-request set-header X-Forwarded-Host %[req.fhdr(host)]${orAbsent('x-forwarded-host')}`,
    ...(canBeTrusted
      ? [
          `http-request set-header X-Forwarded-Port 443 if ${isSet('trusted')} { var(txn.scheme) -m str https } !{ req.hdr(x-forwarded-port) -m found }`,
        ]
      : []),
    `http-request set-header X-Forwarded-Port ${port}${orAbsent('x-forwarded-port')}`,
    `http-request del-header Forwarded${untrusted}`,
    `http-request del-header ssl-client- -m beg${untrusted}`,
  ];
}

/** The client is the last address in X-Forwarded-For that is not a trusted proxy's. */
function trustedProxyLines(ranges: readonly string[]): string[] {
  if (ranges.length === 0) return [];
  const hop = (count: number) => `req.hdr_ip(x-forwarded-for,-${count})`;
  const hops = Array.from({ length: HOPS_MAX }, (_, index) => index + 1);
  return [
    ...ranges.map((range) => `acl from_proxy src ${range}`),
    ...hops.slice(0, -1).flatMap((count) => ranges.map((range) => `acl hop${count} ${hop(count)} ${range}`)),
    'http-request set-var(txn.trusted) bool(1) if from_proxy',
    ...hops.map((count) => {
      const later = hops.slice(0, count - 1).map((one) => ` hop${one}`);
      return `http-request set-src ${hop(count)} if from_proxy${later.join('')}`;
    }),
  ];
}

const hasRedirects = (hosts: readonly VirtualHost[]): boolean =>
  hosts.some(({ rules, otherwise }) =>
    [otherwise, ...rules.map(({ action }) => action)].some((action) => action?.kind === 'redirect'),
  );

/** These lines follow the route lookup. */
export function closingLines(frontend: Frontend, portOf: (port: number) => number): string[] {
  const { hsts = DEFAULT_HSTS, allowsUnderscores } = frontend.settings;
  const hasUnusualNames = "{ req.hdr_names(:) -m reg '[^a-zA-Z0-9:-]' }";
  return [
    `http-request set-var(txn.unusual_names) bool(1) if ${hasUnusualNames}`,
    ...(allowsUnderscores
      ? []
      : [`http-request set-var(txn.plain_names_only) bool(1) if ${isSet('unusual_names')} ${hasFlag('ingress')}`]),
    `http-request lua.check_header_names if ${isSet('unusual_names')}`,
    `${BAD_REQUEST} if ${isSet('unusual_names')} !${isSet('valid_names')}`,
    ...httpsRedirectLines(frontend, portOf),
    ...guardLines(frontend),
    'http-request disable-l7-retry unless { method GET HEAD OPTIONS PUT DELETE }', // Only these are idempotent (RFC 9110).
    ...(hsts === 'off'
      ? []
      : [
          `http-after-response set-header Strict-Transport-Security ${literalFormat(hsts)} if ${hasFlag('hsts')} { var(txn.scheme) -m str https } !{ res.hdr(strict-transport-security) -m found }`,
        ]),
  ];
}

const guardLines = ({ hasSubrequests }: Frontend): string[] => [
  `http-request lua.check_readings if ${hasFlag('mixedGuards')}`,
  `${errorResponseRule(400, 'ambiguous-path', 'The backend could read this path as another one that has access rules.')} if ${hasFlag('mixedGuards')} !${isSet('unambiguous')}`,
  // Symfony, Laminas and IIS route by these headers instead of the path.
  ...['X-Original-URL', 'X-Rewrite-URL'].map(
    (name) => `http-request del-header ${name} if ${isSet('unambiguous')}${hasSubrequests ? ` !${IS_SUBREQUEST}` : ''}`,
  ),
];

function httpsRedirectLines(
  { isTls, hosts, settings, hasSubrequests }: Frontend,
  portOf: (port: number) => number,
): string[] {
  if (isTls && !settings.trustedProxies?.length) return [];
  const redirects = hosts.flatMap(({ rules }) => rules.flatMap(({ toHttps }) => toHttps ?? []));
  const distinct = new Map(
    redirects.map(({ status, port }) => [`${status}-${portOf(port)}`, { status, port: portOf(port) }]),
  );
  const isExempt = `!{ var(txn.path) -m beg ${ACME_PATH} }${hasSubrequests ? ` !${IS_SUBREQUEST}` : ''}`;
  return [...distinct].flatMap(([key, { status, port }]) => {
    const redirect = (shown: string) =>
      `http-request redirect code ${status} location 'https://%[${REQUESTED_HOST}]${shown}%[pathq]' if { var(txn.hit),field(3,|) -m str ${key} } { var(txn.scheme) -m str http } ${isExempt}`;
    // The clients of a proxy in front use its ports, not the node's.
    return port === 443 ? [redirect('')] : [`${redirect('')} ${isSet('trusted')}`, redirect(`:${port}`)];
  });
}
