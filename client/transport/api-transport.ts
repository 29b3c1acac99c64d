/**
 * The port to the API of any Kubernetes cluster. A rejection is a StatusError; other errors leave the outcome unknown.
 */
import type { KubeObject } from '../../schemas/meta/object.js';

export interface ApiCall {
  readonly body?: unknown;
  /** The default is `application/json`. */
  readonly contentType?: string;
  readonly signal?: AbortSignal;
  /** Prevents another attempt by throwing, for a caller that may have lost its leadership meanwhile. */
  readonly beforeRetry?: () => void;
}

export interface WatchEvent {
  readonly type: string;
  readonly object: KubeObject;
}

export interface ApiTransport {
  /** `path` includes the query. */
  json<T>(method: string, path: string, call?: ApiCall): Promise<T>;
  /** Resolves when the server closes the watch. Rejects if it breaks, `onEvent` throws or `signal` aborts. */
  watch(path: string, onEvent: (event: WatchEvent) => void, signal: AbortSignal): Promise<void>;
}
