/** Ends that do the same, and how the edge speaks to them. */

export interface EdgePool {
  /** `default/web:http`: for people. */
  readonly source: string;
  /**
   * `http` is HTTP/1.1, `h2c` HTTP/2 without TLS (also for gRPC), `https` either of them with TLS, as they agree. `tcp` carries bytes for TCP targets.
   * WebSockets pass through `http` and `https`.
   */
  readonly protocol: 'http' | 'h2c' | 'https' | 'tcp';
  /** Empty: 503. */
  readonly ends: readonly EdgeEnd[];
  readonly timeouts?: EdgeTimeouts;
  readonly affinity?: EdgeAffinity;
  /** Response headers of at least this size have to be accepted. */
  readonly headerBytesMax?: number;
  /** How the certificate of ends with TLS is checked. Absent: it isn't. */
  readonly trust?: EdgeTrust;
}

export interface EdgeEnd {
  readonly address: string;
  readonly port: number;
  /** It answers, but is about to go: it gets no new clients, and keeps those that it has. */
  readonly isLeaving?: true;
  /** Its pod was deleted, and it gets new clients all the same, as where there is nobody else. */
  readonly isLastResort?: true;
}

/** 0 means no timeout; absent means the proxy's default. */
export interface EdgeTimeouts {
  readonly connectMs?: number;
  /** The longest silence of an end: 504. */
  readonly readMs?: number;
  /** How long an endpoint may stall while it receives a request. */
  readonly sendMs?: number;
  /** From the whole request to the whole answer: 504. */
  readonly requestMs?: number;
}

/** A client with the cookie goes to the end that it had, while that is there. */
export interface EdgeAffinity {
  /** Tokens. */
  readonly cookie: string;
  readonly path?: string;
  readonly domain?: string;
  /** Absent: until the browser is closed. */
  readonly maxAgeSeconds?: number;
  readonly isSecure?: true;
  readonly sameSite?: 'None' | 'Lax' | 'Strict';
}

export interface EdgeTrust {
  /** The name that the certificate must have, and that is asked for. Token. */
  readonly name: string;
  /** PEM, written anew from what was read. Absent: the authorities that the machine trusts. */
  readonly authorities?: string;
  /** It must have one of these, too. Lines. */
  readonly names?: readonly { readonly kind: 'host' | 'uri'; readonly value: string }[];
  /** The id of the one that is shown to ends that ask for one. */
  readonly certificate?: string;
}
