/** The port for proxying requests to nodes, pods and aggregated API servers. */
import type { Duplex } from 'node:stream';
import type { Destination } from '../runtime/services/destination.js';
import type { TlsIdentity } from '../runtime/services/https-call.js';
import type { User } from './access/user.js';
import type { ApiRequest, ApiResponse, ResponseHeaders } from './api-request.js';

export type ProxyTarget = Destination & {
  readonly isTls: boolean;
  /** Replaces the direct connection, for a target behind a proxy. */
  readonly dial?: (() => Promise<Duplex>) | undefined;
  /**
   * Mutual TLS settings. Without them the target's certificate is not verified: as in Kubernetes, pods may use
   * self-signed ones.
   */
  readonly tls?: TlsIdentity & { readonly servername: string; readonly host?: string };
  /** The host by which the target's redirects may refer to it, e.g. `10.1.2.3:8080`. */
  readonly host: string;
};

export interface ProxyCall {
  readonly request: ApiRequest;
  /** Whose share of the connections the call uses. Calls without a user have one share together. */
  readonly user?: User;
  readonly target: ProxyTarget;
  /** The path of the proxy subresource: `/api/v1/…/proxy`. */
  readonly prefix: string;
  /** The path and query to request from the target, as the client sent them. */
  readonly path: string;
  /** Identity headers such as `x-remote-user`, for a target that trusts the gateway. The client's own are dropped. */
  readonly identityHeaders?: ResponseHeaders;
}

/** Implemented by gateway/streams/proxy. Errors before the response starts are thrown as StatusError. */
export interface RequestProxy {
  pass(call: ProxyCall): Promise<ApiResponse>;
  /** Takes over the client's socket and resolves when the connection closes. */
  upgrade(call: ProxyCall, socket: Duplex, head: Uint8Array): Promise<void>;
}
