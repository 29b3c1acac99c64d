/**
 * What an edge node serves over HTTP, TLS and TCP, as plain data that knows neither Ingresses nor Gateways, nor any proxy: both APIs are compiled to it, and a driver makes
 * files and commands of it.
 *
 * Texts that come from users are of two kinds here, and nothing else gets in (edge-texts.ts checks it):
 * - Token: printable ASCII without blanks. Hosts and ids have only `a-z`, `0-9`, `-`, `.` and `*`.
 * - Line: printable ASCII with blanks, so no line breaks. It may hold quotes, `%`, `;`, `#` and `\`: a driver writes it so that they mean themselves.
 */
import type { EdgeFilters, EdgePathRewrite, EdgeValueMatch } from './edge-filters.js';
import type { EdgePool } from './edge-pool.js';

export interface EdgeTable {
  readonly listeners: readonly EdgeListener[];
  /** By ids that rules, names and listeners mention. */
  readonly pools: Readonly<Record<string, EdgePool>>;
  /** By ids that follow from the content: another certificate has another id. */
  readonly certificates: Readonly<Record<string, EdgeCertificate>>;
}

/** One address and port. No two have both in common. */
export interface EdgeListener {
  /** The same as long as address, port and protocol are. */
  readonly id: string;
  /** Absent: all of the node's own. */
  readonly address?: string;
  readonly port: number;
  readonly serves: EdgeHttp | EdgeTls | EdgeTcp;
}

export interface EdgeHttp {
  readonly protocol: 'HTTP';
  readonly hosts: readonly EdgeHost[];
}

/** By the server name of the handshake, what fits best as with `EdgeHost.name`. */
export interface EdgeTls {
  readonly protocol: 'TLS';
  readonly names: readonly EdgeServerName[];
  /** Of the requests in connections that end here. */
  readonly hosts: readonly EdgeHost[];
  /** What a client gets that asks for none of the names: nothing (the handshake fails), or the node's own self-signed certificate and the hosts. */
  readonly otherNames: 'refuse' | 'serve';
}

export interface EdgeTcp {
  readonly protocol: 'TCP';
  readonly targets: readonly EdgeTarget[];
}

export interface EdgeServerName extends EdgeName {
  /**
   * `http`: TLS ends here, and the requests go by their hosts. `tcp`: TLS ends here, and the bytes go to the targets. `passthrough`: the connection goes to the targets as it
   * is.
   */
  readonly mode: 'http' | 'tcp' | 'passthrough';
  /** Ids: several where they have keys of different kinds. None where TLS ends here: the node's own, self-signed. */
  readonly certificates?: readonly string[];
  /** Unless requests go by their hosts. */
  readonly targets?: readonly EdgeTarget[];
  /** A request is answered 421 if the scope of its host is another than that of its connection's server name. */
  readonly scope?: string;
  /** PEM of authorities: only clients with a certificate of theirs get in. */
  readonly clients?: string;
  /** PEM of authorities: clients may be asked for a certificate of theirs, and get in whatever they show. Never beside `clients`. */
  readonly invited?: string;
  /** Clients are always asked for a certificate, and the rules check the result. Never beside the two above. */
  readonly requested?: EdgeClientTrust;
}

export interface EdgeClientTrust {
  /** PEM of the CAs. */
  readonly authorities: string;
  /** PEM of their revocation lists. */
  readonly revoked?: string;
}

export interface EdgeCertificate {
  /** PEM, written anew from what was read: the certificate first, then those that it was signed by. */
  readonly chain: string;
  /** PEM, not encrypted. */
  readonly key: string;
}

/** The exact name fits better than any wildcard, a longer wildcard better than a shorter one, and '' takes the rest. */
export interface EdgeName {
  /** In lower case, without a port: `a.example`, `*.example`, or ''. */
  readonly name: string;
  /** What the `*` stands for. An Ingress means one label, a Gateway means one or more. */
  readonly labels?: 'one' | 'any';
}

/** A request goes to the one host that fits best, even if no rule there takes it. */
export interface EdgeHost extends EdgeName {
  /** The first that matches takes the request: exact paths stand before prefixes, longer ones before shorter ones, as far as the rules ask for paths alone. */
  readonly rules: readonly EdgeRule[];
  /** Where no rule matches: 404 unless it is said. */
  readonly otherwise?: EdgeAction;
  readonly scope?: string;
}

/** All that is present must match. */
export interface EdgeRule {
  /** Unique in the table, and the same while the rule's source and place there are: for metrics and logs. */
  readonly id: string;
  /** `Ingress/default/web`: for people. */
  readonly source: string;
  readonly path: EdgePath;
  readonly method?: string;
  readonly headers?: readonly EdgeValueMatch[];
  readonly query?: readonly EdgeValueMatch[];
  readonly cookies?: readonly EdgeValueMatch[];
  /** Requests without TLS are sent to the same URL with it, but never those below `/.well-known/acme-challenge/`. Before all filters. */
  readonly toHttps?: { readonly status: number; readonly port: number };
  /** Responses over TLS get a Strict-Transport-Security header, unless the endpoint sends one. */
  readonly hasHsts?: true;
  readonly filters?: EdgeFilters;
  readonly action: EdgeAction;
}

export interface EdgePath {
  /**
   * `prefix` goes by whole elements: `/foo` takes `/foo`, `/foo/` and `/foo/x`, not `/foobar`; it has no slash at its end, but for `/` itself, which takes everything.
   * `regex` must match from the beginning of the path, not to its end (PCRE).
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

/** Each takes its share of the requests or connections: its weight in relation to the sum. Those of weight 0 take none. */
export type EdgeTarget = {
  readonly weight: number;
  /** For what goes there alone, after the rule's own. */
  readonly filters?: Pick<EdgeFilters, 'requestHeaders' | 'responseHeaders' | 'host' | 'path'>;
} & ({ readonly pool: string } | { readonly answer: EdgeAnswer });

/** From the edge itself. TCP has no answers: the connection is closed. */
export interface EdgeAnswer {
  readonly status: 404 | 500 | 503;
  /** The value of the header `x-troupe-edge`, such as `no-service`. A pool without ends answers 503 and `no-endpoints`. */
  readonly reason: string;
}

/** What is absent stays as it is in the request. */
export interface EdgeRedirect {
  readonly kind: 'redirect';
  readonly status: number;
  /** Token, Template (edge-template.ts): the whole URL, instead of scheme, host, port and path. */
  readonly location?: string;
  /** The request's query is added to `location`. */
  readonly keepsQuery?: true;
  readonly scheme?: 'http' | 'https';
  /** Token. */
  readonly host?: string;
  /** Absent: that of the listener, or the scheme's own if the scheme is said. It isn't written where it is the scheme's own. */
  readonly port?: number;
  readonly path?: EdgePathRewrite;
}
