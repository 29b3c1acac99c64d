/** The gateway's ports for pod operations: streams to containers, binding and placement explanations. */
import type { Duplex } from 'node:stream';
import type { AdmittedBinding } from '../schemas/messages/auction.js';
import type { Explanation } from '../schemas/messages/placement.js';
import type { ObjectKey } from '../schemas/meta/object.js';
import type { CacheEntry } from '../runtime/views/resource-cache.js';
import type { User } from './access/user.js';
import type { ApiRequest, ApiResponse } from './api-request.js';
import type { Query } from './query.js';

/** Includes `log`, because some clients read logs over WebSocket. */
export type UpgradeSubresource = 'exec' | 'attach' | 'portforward' | 'log';

export interface PodStreamCall {
  readonly request: ApiRequest;
  readonly query: Query;
  readonly user: User;
  /** The pod as it was read after the request was authorized. */
  readonly pod: CacheEntry;
  /** The command has exec settings, and the user may use them. */
  readonly allowsSettings?: boolean;
}

/** Implemented by gateway/streams. Errors are thrown as StatusErrors. */
export interface PodStreams {
  log(call: PodStreamCall): Promise<ApiResponse>;
  /**
   * Takes over the client's socket (an HTTP/1.1 Upgrade to WebSocket or SPDY) once the request is authorized. An error
   * thrown before the handshake is sent as a Status.
   */
  upgrade(subresource: UpgradeSubresource, call: PodStreamCall, socket: Duplex, head: Uint8Array): Promise<void>;
}

export interface PodBinder {
  /**
   * Sends an award to the node's bidder. The pod also gets the Binding's labels and annotations. Throws StatusError,
   * with 409 if the pod is already bound.
   */
  bind(pod: CacheEntry, node: string, binding: AdmittedBinding): Promise<void>;
}

export interface PlacementExplainer {
  /** Returns the result of the pod's last auction, and the result that one would have now. Throws StatusError. */
  explain(pod: ObjectKey): Promise<Explanation>;
}
