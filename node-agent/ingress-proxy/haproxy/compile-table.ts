/** Compiles a routing table to HAProxy's configuration, maps and certificate files. */
import type {
  VirtualHost,
  HttpService,
  ProxyListener,
  ProxyRule,
  RoutingTable,
  TlsService,
} from '../../../networking/proxy/routing-table.js';
import { LOGGED_HEADERS } from '../requests/request-line.js';
import { BackendRegistry } from './backend-registry.js';
import { BackendNames } from './backend-names.js';
import { certificateList, certificateTexts, ignoresInvalidClientCertificates } from './certificate-files.js';
import { socketAddressText } from './config-text.js';
import { SUBREQUEST_SOCKET } from './forward-auth-lines.js';
import { closingLines, openingLines, proxyProtocolLines } from './frontend-lines.js';
import { globalLines } from './global-lines.js';
import {
  terminatedId,
  terminatedNames,
  terminatedTls,
  goesByName,
  hasRequests,
  innerSocketAddress,
  passedTcp,
  passedTls,
} from './tcp-frontends.js';
import { sources } from './lua/sources.mjs';
import { scopeRules } from './misdirected.js';
import { type PathGuards, pathGuards } from './path-guards.js';
import type { ProxyFiles } from './proxy-files.js';
import type { ProxySettings } from './proxy-settings.js';
import { type RuleRoute, requestRules, useBackendLines, type RuleFlag } from './request-rules.js';

/** The node-specific inputs. */
export interface ProxyNodeContext {
  /** The addresses for listeners that specify none. */
  readonly addresses: readonly string[];
  /** An address that only this node's pods can reach. */
  readonly podsAddress?: string | undefined;
  /** Maps the table's ports to other ones, for running without root. */
  readonly ports?: Readonly<Record<number, number>>;
  /** The `address:port` pairs that other processes use. */
  readonly taken?: ReadonlySet<string>;
  /** The fallback certificate and its key, in PEM. */
  readonly ownCertificate: string;
  readonly settings?: ProxySettings | undefined;
  /** The node's DNS servers, for authentication servers outside the cluster. */
  readonly nameservers?: readonly string[] | undefined;
  /** The user that HAProxy switches to after binding its ports; absent if it is not started as root. */
  readonly user?: { readonly uid: number; readonly gid: number } | undefined;
}

/** The addresses, such as `127.0.0.1:80`, on which a listener accepts external clients on this node. */
export const listenAddressesOf = (
  { address, port }: Pick<ProxyListener, 'address' | 'port'>,
  { addresses, ports }: Pick<ProxyNodeContext, 'addresses' | 'ports'>,
): string[] =>
  (address === undefined ? addresses : [address]).map((listenAddress) =>
    socketAddressText(listenAddress, ports?.[port] ?? port),
  );

const EVERYWHERE = ['0.0.0.0', '::'];

/**
 * The additional addresses for pods: on the mapped port, which redirects use, and on the table's port, which pods
 * expect.
 */
export function podListenAddressesOf(
  { address, port }: ProxyListener,
  { addresses, podsAddress, ports }: Pick<ProxyNodeContext, 'addresses' | 'podsAddress' | 'ports'>,
): string[] {
  if (podsAddress === undefined || address !== undefined) return [];
  const own = ports?.[port] ?? port;
  const isPresent = addresses.some(
    (listenAddress) => listenAddress === podsAddress || EVERYWHERE.includes(listenAddress),
  );
  return [...new Set([own, port])]
    .filter((listenAddress) => !(isPresent && listenAddress === own))
    .map((candidate) => socketAddressText(podsAddress, candidate));
}

/** `names` assigns backends to pools. Derive it from that of the last table to avoid a reload. */
export function compileTable(
  table: RoutingTable,
  nodeContext: ProxyNodeContext,
  names = new BackendNames(),
): ProxyFiles {
  const { settings = {}, ownCertificate } = nodeContext;
  const portOf = (port: number) => nodeContext.ports?.[port] ?? port;
  const registry = new BackendRegistry(table.pools, portOf, names, nodeContext);
  const guards = pathGuards(table.listeners);
  const lists = new Map<string, ReadonlyMap<string, readonly string[]>>();
  const maps = new Map<string, ReadonlyMap<string, string>>();
  const indented = (lines: readonly string[]) => lines.map((line) => `  ${line}`);
  const frontends = table.listeners.flatMap((listener) => {
    const { id, serves } = listener;
    const addresses = [
      ...listenAddressesOf(listener, nodeContext),
      ...podListenAddressesOf(listener, nodeContext),
    ].filter((candidate) => !nodeContext.taken?.has(candidate));
    const hasSubrequests = takesSubrequests(listener);
    if (addresses.length === 0 && !hasSubrequests) return [];
    const accepting = indented(proxyProtocolLines(settings));
    if (serves.protocol === 'TCP')
      return passedTcp(id, serves.targets, addresses, registry).toSpliced(1, 0, ...accepting);
    const bytes =
      serves.protocol === 'TLS' && goesByName(serves)
        ? bytesOf(id, serves, addresses, nodeContext, registry)
        : undefined;
    const outer = bytes?.lines.toSpliced(1, 0, ...accepting) ?? [];
    for (const [file, map] of bytes?.maps ?? []) maps.set(file, map);
    for (const [file, list] of bytes?.lists ?? []) lists.set(file, list);
    if (bytes && serves.protocol === 'TLS' && !hasRequests(serves)) return outer;
    if (serves.protocol === 'TLS') lists.set(`${id}.list`, certificateList(withRequests(serves)));
    const scopes = serves.protocol === 'TLS' ? scopeRules(id, serves) : undefined;
    const isHostUsed = (scopes?.lines.length ?? 0) > 0;
    const rules = requestRules(id, serves.hosts, isHostUsed, (rule, host) =>
      routeOf(registry, rule, host, guards, portOf),
    );
    for (const [file, map] of [...rules.maps, ...(scopes?.maps ?? [])]) maps.set(file, map);
    const { hosts, protocol } = serves;
    const frontend = { isTls: protocol === 'TLS', port: portOf(listener.port), hosts, settings, hasSubrequests };
    const sockets = bytes ? [`${innerSocketAddress(id, ownCertificate)} accept-proxy`] : addresses;
    const subrequests = `bind ${innerSocketAddress(SUBREQUEST_SOCKET, ownCertificate)} accept-proxy name ${SUBREQUEST_SOCKET}`;
    return [
      ...outer,
      `frontend ${id}`,
      ...(bytes ? [] : accepting),
      ...indented([
        ...sockets.map((socket) => `bind ${socket}${tlsOptions(id, serves)}`),
        ...(hasSubrequests ? [subrequests] : []),
        'log global', // Backends have no log, or the access log would report every endpoint that is added or removed.
        'option accept-invalid-http-request', // See validationLines.
        ...LOGGED_HEADERS.map((name) => `capture request header ${name} len 256`),
        ...openingLines(frontend),
        ...rules.lines,
        ...(scopes?.lines ?? []),
        ...closingLines(frontend, portOf),
        ...useBackendLines(rules.maps),
      ]),
    ];
  });
  const used = ['patterns.lua', 'paths.lua', 'headers.lua', ...[...registry.shared.scripts].sort()] as const;
  const scripts = new Map([...used.map((file) => [file, sources[file]] as const), ...guards.scripts]);
  const global = globalLines(nodeContext, {
    missing: registry.answer({ status: 404, reason: 'no-route' }),
    requestsClientCertificates: table.listeners.some(({ serves }) => requestsClientCertificates(serves)),
    headerBytes: Object.values(table.pools).reduce((max, pool) => Math.max(max, pool.headerBytesMax ?? 0), 0),
    scripts: [...scripts.keys()],
  });
  return {
    lines: [...global, ...registry.shared.sectionLines, ...frontends],
    backends: registry.all(),
    maps: new Map([...maps, ...registry.shared.maps]),
    certificates: new Map([...certificateTexts(table, ownCertificate), ...registry.cas]),
    scripts,
    lists,
  };
}

/** An `auth-url` with a host that this proxy serves is routed by the plain HTTP listener of the Ingresses. */
const takesSubrequests = ({ serves }: ProxyListener): boolean =>
  serves.protocol === 'HTTP' &&
  serves.hosts.some(({ rules }) => rules.some(({ filters }) => filters?.forwardAuth?.server.kind === 'local'));

const withRequests = (serves: TlsService): TlsService => ({
  ...serves,
  names: serves.names.filter(({ mode }) => mode === 'http'),
});

/** The frontends for TLS connections that are forwarded as bytes instead of being routed as HTTP. */
function bytesOf(
  id: string,
  serves: TlsService,
  addresses: readonly string[],
  { ownCertificate }: ProxyNodeContext,
  registry: BackendRegistry,
): Pick<ProxyFiles, 'lines' | 'maps' | 'lists'> {
  const passed = passedTls(id, serves, addresses, ownCertificate, registry);
  const names = terminatedNames(serves);
  if (names.length === 0) return { ...passed, lists: new Map() };
  const ended = terminatedTls(id, names, ownCertificate, registry);
  return {
    lines: [...passed.lines, ...ended.lines],
    maps: new Map([...passed.maps, ...ended.maps]),
    lists: new Map([[`${terminatedId(id)}.list`, certificateList({ ...serves, names, otherNames: 'refuse' })]]),
  };
}

function routeOf(
  registry: BackendRegistry,
  rule: ProxyRule | undefined,
  host: VirtualHost,
  guards: PathGuards,
  portOf: (port: number) => number,
): RuleRoute | undefined {
  const { name, otherwise } = host;
  if (!rule)
    return otherwise && registry.routeOf({ id: `otherwise.${name}`, path: { kind: 'prefix', value: '/' } }, otherwise);
  const { toHttps, hasHsts, source } = rule;
  const flags: RuleFlag[] = [];
  if (source.startsWith('Ingress/')) flags.push('ingress');
  if (hasHsts) flags.push('hsts');
  if (guards.hosts.has(host)) flags.push('mixedGuards');
  return {
    ...registry.routeOf(rule, rule.action),
    flags,
    toHttps: toHttps && `${toHttps.status}-${portOf(toHttps.port)}`,
  };
}

function tlsOptions(listener: string, serves: HttpService | TlsService): string {
  if (serves.protocol !== 'TLS') return '';
  return [
    ` ssl crt-list ${listener}.list alpn h2,http/1.1`,
    ...(serves.otherNames === 'refuse' ? ['strict-sni'] : []),
    ...(requestsClientCertificates(serves) ? ['no-tls-tickets'] : []),
    ...(ignoresInvalidClientCertificates(serves) ? ['ca-ignore-err all crt-ignore-err all'] : []),
  ].join(' ');
}

/** A client could resume one server name's session under another, so such listeners disable resumption. */
const requestsClientCertificates = (serves: ProxyListener['serves']): boolean =>
  serves.protocol === 'TLS' && serves.names.some(({ clients, requested }) => (clients ?? requested) !== undefined);
