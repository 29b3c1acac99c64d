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
import type { EdgeFilters, EdgePathRewrite, EdgeValueMatch } from './edge-filters.js';
import type { EdgePool } from './edge-pool.js';

export interface EdgeTable {
  readonly listeners: readonly EdgeListener[];
  /** Keyed by the ids that rules, server names and listeners refer to. */
  readonly pools: Readonly<Record<string, EdgePool>>;
  /** Keyed by ids derived from the content, so a changed certificate has a new id. */
  readonly certificates: Readonly<Record<string, EdgeCertificate>>;
}

/** One address and port. The combination is unique in the table. */
export interface EdgeListener {
  /** Stable as long as the address, port and protocol are unchanged. */
  readonly id: string;
  /** Absent: all addresses of the node. */
  readonly address?: string;
  readonly port: number;
  readonly serves: EdgeHttp | EdgeTls | EdgeTcp;
}

export interface EdgeHttp {
  readonly protocol: 'HTTP';
  readonly hosts: readonly EdgeHost[];
}

/** Selects by the SNI server name, with the precedence described at `HostPattern`. */
export interface EdgeTls {
  readonly protocol: 'TLS';
  readonly names: readonly EdgeServerName[];
  /** Routes the requests of connections whose TLS is terminated here. */
  readonly hosts: readonly EdgeHost[];
  /**
   * For a client whose server name matches none of `names`: `refuse` fails the handshake, and `serve` presents the
   * node's self-signed certificate and routes by `hosts`.
   */
  readonly otherNames: 'refuse' | 'serve';
}

export interface EdgeTcp {
  readonly protocol: 'TCP';
  readonly targets: readonly EdgeTarget[];
}

export interface EdgeServerName extends EdgeName {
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
  readonly targets?: readonly EdgeTarget[];
  /** A request gets 421 if the scope of its host differs from that of its connection's server name. */
  readonly scope?: string;
  /** CA certificates in PEM. Clients must present a certificate signed by one of them. */
  readonly clients?: string;
  /** CA certificates in PEM. A client certificate may be requested, but any client is admitted. Excludes `clients`. */
  readonly invited?: string;
  /** A client certificate is always requested, and the rules check the result. Excludes `clients` and `invited`. */
  readonly requested?: EdgeClientTrust;
}

export interface EdgeClientTrust {
  /** PEM of the CAs. */
  readonly authorities: string;
  /** PEM of their revocation lists. */
  readonly revoked?: string;
}

export interface EdgeCertificate {
  /** PEM, re-encoded after parsing: the leaf certificate first, then its issuers. */
  readonly chain: string;
  /** PEM, not encrypted. */
  readonly key: string;
}

/**
 * An exact name takes precedence over wildcards, a longer wildcard over a shorter one, and '' matches everything else.
 */
export interface EdgeName {
  /** In lower case, without a port: `a.example`, `*.example`, or ''. */
  readonly name: string;
  /** How many labels the `*` matches: one for an Ingress, one or more for a Gateway. */
  readonly labels?: 'one' | 'any';
}

/** A request goes to the best-matching host only, even if none of that host's rules match. */
export interface EdgeHost extends EdgeName {
  /**
   * The first matching rule wins. Among rules that match only by path, exact paths come before prefixes, and longer
   * prefixes before shorter ones.
   */
  readonly rules: readonly EdgeRule[];
  /** The action if no rule matches; 404 by default. */
  readonly otherwise?: EdgeAction;
  readonly scope?: string;
}

/** A request must satisfy every condition that is present. */
export interface EdgeRule {
  /** Used in metrics and logs. Unique in the table, and stable while the rule keeps its source and position in it. */
  readonly id: string;
  /** A description for users, such as `Ingress/default/web`. */
  readonly source: string;
  readonly path: EdgePath;
  readonly method?: string;
  readonly headers?: readonly EdgeValueMatch[];
  readonly query?: readonly EdgeValueMatch[];
  readonly cookies?: readonly EdgeValueMatch[];
  /** Redirects plain HTTP requests to HTTPS before any filter runs, except under `/.well-known/acme-challenge/`. */
  readonly toHttps?: { readonly status: number; readonly port: number };
  /** Responses over TLS get a Strict-Transport-Security header, unless the endpoint sends one. */
  readonly hasHsts?: true;
  readonly filters?: EdgeFilters;
  readonly action: EdgeAction;
}

export interface EdgePath {
  /**
   * `prefix` matches whole path segments: `/foo` matches `/foo`, `/foo/` and `/foo/x`, but not `/foobar`. It has no
   * trailing slash, except for `/`, which matches everything. `regex` is a PCRE anchored at the start of the path only.
   */
  readonly kind: 'exact' | 'prefix' | 'regex';
  /** Token. */
  readonly value: string;
  readonly ignoresCase?: true;
}

export type EdgeAction =
  | { readonly kind: 'forward'; readonly targets: readonly EdgeTarget[] }
  | EdgeRedirect
  | ({ readonly kind: 'answer' } & EdgeAnswer);

/** Targets share requests or connections in proportion to their weights. A target with weight 0 gets none. */
export type EdgeTarget = {
  readonly weight: number;
  /** Applied only to requests for this target, after the rule's filters. */
  readonly filters?: Pick<EdgeFilters, 'requestHeaders' | 'responseHeaders' | 'host' | 'path'>;
} & ({ readonly pool: string } | { readonly answer: EdgeAnswer });

/** A response generated by the proxy itself. For TCP, the connection is closed instead. */
export interface EdgeAnswer {
  readonly status: 404 | 500 | 503;
  /**
   * The value of the `x-troupe-edge` header, such as `no-service`. A pool without endpoints responds with 503 and
   * `no-endpoints`.
   */
  readonly reason: string;
}

/** Absent URL components are taken from the request. */
export interface EdgeRedirect {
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
  readonly path?: EdgePathRewrite;
}
