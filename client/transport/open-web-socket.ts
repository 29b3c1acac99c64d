/** Opens a WebSocket to a Kubernetes API. It is a file of its own, so that other requests do not load the library. */
import { type ClientOptions, WebSocket } from 'ws';
import type { ApiRequests } from './api-requests.js';

/** Longer than the API server's own timeout. */
const HANDSHAKE_MS = 70_000;

/** Resolves before the handshake. */
export async function openWebSocket(requests: ApiRequests, target: string, protocols: string[]): Promise<WebSocket> {
  const access = await requests.endpoint();
  const options = requests.connections.optionsOf(access, { 'user-agent': requests.userAgent }) as ClientOptions;
  return new WebSocket(access.url + target, protocols, { ...options, handshakeTimeout: HANDSHAKE_MS });
}
