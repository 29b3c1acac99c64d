/** The port through which probes and hooks reach a pod's network. Error messages are shown to users in events. */
/** Go's error message for a server that does not speak TLS. */
export const NOT_TLS = 'server gave HTTP response to HTTPS client';

export interface HttpProbeRequest {
  readonly scheme: 'http' | 'https';
  readonly host: string;
  readonly port: number;
  /** Includes the query string. */
  readonly path: string;
  /** A name may occur more than once. */
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly timeoutMs: number;
}

export interface ProbeTransport {
  /** Returns the response after following up to nine redirects to the same host. The body is truncated to 10 KiB. */
  http(request: HttpProbeRequest): Promise<{ readonly status: number; readonly body: string }>;
  tcp(host: string, port: number, timeoutMs: number): Promise<void>;
  /** Returns the health status: `SERVING`, `NOT_SERVING`, `SERVICE_UNKNOWN` or `UNKNOWN`. */
  grpc(host: string, port: number, service: string, timeoutMs: number): Promise<string>;
}
