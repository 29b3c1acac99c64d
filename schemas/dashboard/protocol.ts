/** What the dashboard's page and its listener exchange besides ordinary API requests. */

export const dashboardPaths = {
  /** GET returns the LoginOptions. POST takes a LoginRequest and returns a NewSession. */
  login: '/-/login',
  /** GET returns the SessionInfo. DELETE logs out. */
  session: '/-/session',
  /** POST starts an OIDC login and returns an OidcStart. */
  oidc: '/-/oidc',
  /** The page to which the OIDC provider redirects. */
  oidcCallback: '/login/callback',
  /** The WebSocket that carries all streaming GETs of a tab. */
  streams: '/-/streams',
  /** A WebSocket for one exec or attach. */
  terminal: '/-/terminal',
} as const;

export interface LoginOptions {
  readonly methods: readonly ('link' | 'token' | 'oidc')[];
  /** The command that prints a new link. */
  readonly linkCommand?: string | undefined;
}

export type LoginRequest =
  | { readonly method: 'link'; readonly code: string }
  | { readonly method: 'token'; readonly token: string }
  | { readonly method: 'oidc'; readonly code: string; readonly verifier: string; readonly nonce: string }
  /** Renews the OIDC tokens of the request's own session. */
  | { readonly method: 'refresh' };

export interface OidcStart {
  /** The provider's authorization URL, to which the page adds `state`, `nonce` and `code_challenge`. */
  readonly url: string;
}

export interface SessionInfo {
  readonly user: { readonly name: string; readonly groups: readonly string[] };
  readonly expiresAt: string;
  /** If set, the page must log in with `refresh` after this time. */
  readonly refreshInMs?: number | undefined;
}

export interface NewSession extends SessionInfo {
  readonly token: string;
}

/** The fields of a Kubernetes Status that the page shows. */
export interface FailureStatus {
  readonly code: number;
  readonly reason?: string;
  readonly message?: string;
  readonly details?: {
    readonly name?: string;
    readonly group?: string;
    readonly kind?: string;
    readonly retryAfterSeconds?: number;
    readonly causes?: readonly { readonly reason?: string; readonly message?: string; readonly field?: string }[];
  };
}

/** Text messages from the page. The first must be `login`; on a terminal socket it has the exec or attach `path`. */
export type PageMessage =
  | { readonly type: 'login'; readonly token: string; readonly path?: string }
  | { readonly type: 'open'; readonly id: number; readonly path: string; readonly accept?: string | undefined }
  | { readonly type: 'close'; readonly id: number }
  /** The page has processed this many more bytes of a stream. */
  | { readonly type: 'ack'; readonly id: number; readonly bytes: number }
  | { readonly type: 'ping' };

/**
 * Text messages from the listener. On the streams socket, a binary message is a 32-bit big-endian id and a part of that
 * stream's body. On a terminal socket, whose id is 0, binary messages are those of `v5.channel.k8s.io`.
 */
export type ListenerMessage =
  | { readonly type: 'ready' | 'pong' }
  | { readonly type: 'opened' | 'end'; readonly id: number }
  | { readonly type: 'error'; readonly id: number; readonly status: FailureStatus; readonly auditId?: string };

/** The close code of a WebSocket whose session is invalid or has expired. */
export const CLOSE_UNAUTHORIZED = 4401;

/** A stream pauses while the page has not acknowledged this many bytes. */
export const STREAM_WINDOW_BYTES = 256 * 1024;
