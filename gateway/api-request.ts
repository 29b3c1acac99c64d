/** The request and response types of the gateway's core. They need no sockets, so the simulation can drive the core. */
import type { Duplex, Readable } from 'node:stream';
import type { User } from './access/user.js';
import type { RequestAudit } from './audit/request-audit.js';

/** Names are in lower case, as Node provides them. */
export type RequestHeaders = Readonly<Record<string, string | readonly string[] | undefined>>;
export type ResponseHeaders = Record<string, string | string[]>;

export interface ApiRequest {
  readonly method: string;
  /** Path and query, as sent. */
  readonly target: string;
  readonly headers: RequestHeaders;
  readonly body: Uint8Array | undefined;
  /** The user from the client certificate, which the transport has verified. */
  readonly identity: User | undefined;
  /** Set only for proxied requests, which have no `body`. */
  readonly live?: LiveRequest | undefined;
  /** Set only if audit logging is enabled. */
  readonly audit?: RequestAudit | undefined;
}

/** A request whose body is streamed instead of buffered. */
export interface LiveRequest {
  /** Undefined if the request has no body. */
  readonly body: Readable | undefined;
  /** Calls `fn` once, when the client has disconnected or the response is complete. */
  onDisconnect(fn: () => void): void;
}

/** The destination of a streamed response. */
export interface ResponseSink {
  /** Returns false if the caller should wait for `onDrain`. Does nothing after `end`, `abort` or a disconnect. */
  write(bytes: Uint8Array): boolean;
  /** Finishes the body normally. */
  end(): void;
  /** Closes the response and discards queued data. */
  abort(): void;
  /** Bytes that were written but not yet accepted by the transport. */
  readonly queuedBytes: number;
  /** Calls `fn` once, when writing can resume. */
  onDrain(fn: () => void): void;
  /** Calls `fn` once, when the sink closes, or immediately if it is already closed. */
  onClose(fn: () => void): void;
}

interface AnyResponse {
  readonly status: number;
  readonly headers: ResponseHeaders;
  /**
   * The priority and fairness headers, as alternating names and values. All requests of a flow share one array, which
   * keeps the number of object shapes for responses low.
   */
  readonly flowHeaders?: readonly string[];
}

export interface BodyResponse extends AnyResponse {
  /** Large bodies are split into chunks of about 64 kB. */
  readonly body: Uint8Array | readonly Uint8Array[];
  readonly run?: undefined;
  /** The transport calls this when the body has been sent or the client has disconnected. */
  readonly onSent?: () => void;
}

/** A response of unknown length, such as a watch or a log. */
export interface StreamResponse extends AnyResponse {
  /** A watch calls `onBegun` after it has sent its initial events. */
  run(sink: ResponseSink, onBegun?: () => void): void;
  readonly onSent?: undefined;
}

export type ApiResponse = BodyResponse | StreamResponse;

/** The interface between an HTTP server and the API. */
export interface RequestHandler {
  /** Never rejects: errors become responses. */
  handle(request: ApiRequest): Promise<ApiResponse>;
  /**
   * Takes over the socket of an Upgrade request. If it fails before writing to the socket, throws the StatusError to
   * respond with.
   */
  upgrade(request: ApiRequest, socket: Duplex, head: Uint8Array): Promise<void>;
  /** Whether the request is proxied to another server, so that its body must be streamed. */
  isProxied?(target: string): boolean;
  /** Returns a handler for one client address. Implemented by handlers that need the address. */
  forClient?(address: string): RequestHandler;
}

export function headerOf(request: ApiRequest, name: string): string | undefined {
  const value = request.headers[name];
  return typeof value === 'string' ? value : value?.[0];
}

/** Takes the value of an Accept-Encoding header. */
export const acceptsGzip = (acceptEncoding: unknown): boolean =>
  typeof acceptEncoding === 'string' && /\bgzip\b(?!\s*;\s*q=0(?:\.0*)?(?:,|$))/.test(acceptEncoding);
