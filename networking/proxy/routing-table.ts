/**
 * The routing table: what a node's ingress proxy serves over HTTP, TLS and TCP. It is plain data, independent of any
 * proxy. Ingresses and Gateways are both compiled to it, and a driver turns it into configuration files and commands.
 * The table is sent between versions and saved on nodes, so its property names must not change.
 *
 * Strings that come from users have one of two forms, which safe-strings.ts checks:
 * - Token: printable ASCII without spaces. Hosts and ids contain only `a-z`, `0-9`, `-`, `.` and `*`.
 * - Line: printable ASCII with spaces, but no line breaks. It may contain quotes, `%`, `;`, `#` and `\`,
 *   which a driver must escape.
 */
import type { ProxyFilters, PathRewrite, ProxyValueMatch } from './proxy-filters.js';
import type { BackendPool } from './backend-pool.js';

export interface RoutingTable {
  readonly listeners: readonly ProxyListener[];
  /** Keyed by the ids that rules, server names and listeners refer to. */
  readonly pools: Readonly<Record<string, BackendPool>>;
  /** Keyed by ids derived from the content, so a changed certificate has a new id. */
  readonly certificates: Readonly<Record<string, ProxyCertificate>>;
}

/** One address and port. The combination is unique in the table. */
export interface ProxyListener {
  /** Stable as long as the address, port and protocol are unchanged. */
  readonly id: string;
  /** Absent: all addresses of the node. */
  readonly address?: string;
  readonly port: number;
  readonly serves: HttpService | TlsService | TcpService;
}

export interface HttpService {
  readonly protocol: 'HTTP';
  readonly hosts: readonly VirtualHost[];
}

/** Selects by the SNI server name, with the precedence described at `HostPattern`. */
export interface TlsService {
  readonly protocol: 'TLS';
  readonly names: readonly ServerName[];
  /** Routes the requests of connections whose TLS is terminated here. */
  readonly hosts: readonly VirtualHost[];
  /**
   * For a client whose server name matches none of `names`: `refuse` fails the handshake, and `serve` presents the
   * node's self-signed certificate and routes by `hosts`.
   */
  readonly otherNames: 'refuse' | 'serve';
}

export interface TcpService {
  readonly protocol: 'TCP';
  readonly targets: readonly WeightedTarget[];
}

export interface ServerName extends HostPattern {
  /**
   * - `http`: terminate TLS and route the requests by host.
   * - `tcp`: terminate TLS and forward the bytes to `targets`.
   * - `passthrough`: forward the connection to `targets` unchanged.
   */
  readonly mode: 'http' | 'tcp' | 'passthrough';
  /**
   * Certificate ids, one per key type. If TLS is terminated without any, the node's self-signed certificate is used.
   */
  readonly certificates?: readonly string[];
  /** For the modes `tcp` and `passthrough`. */
  readonly targets?: readonly WeightedTarget[];
  /** A request gets 421 if the scope of its host differs from that of its connection's server name. */
  readonly scope?: string;
  /** CA certificates in PEM. Clients must present a certificate signed by one of them. */
  readonly clients?: string;
  /** CA certificates in PEM. A client certificate may be requested, but any client is admitted. Excludes `clients`. */
  readonly invited?: string;
  /** A client certificate is always requested, and the rules check the result. Excludes `clients` and `invited`. */
  readonly requested?: ClientCaBundle;
}

export interface ClientCaBundle {
  /** PEM of the CAs. */
  readonly authorities: string;
  /** PEM of their revocation lists. */
  readonly revoked?: string;
}

export interface ProxyCertificate {
  /** PEM, re-encoded after parsing: the leaf certificate first, then its issuers. */
  readonly chain: string;
  /** PEM, not encrypted. */
  readonly key: string;
}

/**
 * An exact name takes precedence over wildcards, a longer wildcard over a shorter one, and '' matches everything else.
 */
export interface HostPattern {
  /** In lower case, without a port: `a.example`, `*.example`, or ''. */
  readonly name: string;
  /** How many labels the `*` matches: one for an Ingress, one or more for a Gateway. */
  readonly labels?: 'one' | 'any';
}

/** A request goes to the best-matching host only, even if none of that host's rules match. */
export interface VirtualHost extends HostPattern {
  /**
   * The first matching rule wins. Among rules that match only by path, exact paths come before prefixes, and longer
   * prefixes before shorter ones.
   */
  readonly rules: readonly ProxyRule[];
  /** The action if no rule matches; 404 by default. */
  readonly otherwise?: ProxyAction;
  readonly scope?: string;
}

/** A request must satisfy every condition that is present. */
export interface ProxyRule {
  /** Used in metrics and logs. Unique in the table, and stable while the rule keeps its source and position in it. */
  readonly id: string;
  /** A description for users, such as `Ingress/default/web`. */
  readonly source: string;
  readonly path: PathMatch;
  readonly method?: string;
  readonly headers?: readonly ProxyValueMatch[];
  readonly query?: readonly ProxyValueMatch[];
  readonly cookies?: readonly ProxyValueMatch[];
  /** Redirects plain HTTP requests to HTTPS before any filter runs, except under `/.well-known/acme-challenge/`. */
  readonly toHttps?: { readonly status: number; readonly port: number };
  /** Responses over TLS get a Strict-Transport-Security header, unless the endpoint sends one. */
  readonly hasHsts?: true;
  readonly filters?: ProxyFilters;
  readonly action: ProxyAction;
}

export interface PathMatch {
  /**
   * `prefix` matches whole path segments: `/foo` matches `/foo`, `/foo/` and `/foo/x`, but not `/foobar`. It has no
   * trailing slash, except for `/`, which matches everything. `regex` is a PCRE anchored at the start of the path only.
   */
  readonly kind: 'exact' | 'prefix' | 'regex';
  /** Token. */
  readonly value: string;
  readonly ignoresCase?: true;
}

export type ProxyAction =
  | { readonly kind: 'forward'; readonly targets: readonly WeightedTarget[] }
  | RedirectAction
  | ({ readonly kind: 'answer' } & DirectResponse);

/** Targets share requests or connections in proportion to their weights. A target with weight 0 gets none. */
export type WeightedTarget = {
  readonly weight: number;
  /** Applied only to requests for this target, after the rule's filters. */
  readonly filters?: Pick<ProxyFilters, 'requestHeaders' | 'responseHeaders' | 'host' | 'path'>;
} & ({ readonly pool: string } | { readonly answer: DirectResponse });

/** A response generated by the proxy itself. For TCP, the connection is closed instead. */
export interface DirectResponse {
  readonly status: 404 | 500 | 503;
  /**
   * The value of the `x-troupe-edge` header, such as `no-service`. A pool without endpoints responds with 503 and
   * `no-endpoints`.
   */
  readonly reason: string;
}

/** Absent URL components are taken from the request. */
export interface RedirectAction {
  readonly kind: 'redirect';
  readonly status: number;
  /** Token, Template (template.ts): the whole URL, instead of scheme, host, port and path. */
  readonly location?: string;
  /** The request's query is appended to `location`. */
  readonly keepsQuery?: true;
  readonly scheme?: 'http' | 'https';
  /** Token. */
  readonly host?: string;
  /**
   * Absent: the listener's port, or the default port of `scheme` if that is set. A default port is omitted from the
   * URL.
   */
  readonly port?: number;
  readonly path?: PathRewrite;
}
