/** The NATS client's options for `wss://` URLs. */
import type { ConnectionOptions } from 'node:tls';
import { dialWebSocket } from './dial-websocket.js';
import type { Endpoint, ProxyVariables } from '../dial/proxy.js';

export const webSocketOptions = (tls: ConnectionOptions, proxy: ProxyVariables | undefined) => ({
  dial: (server: Endpoint, signal: AbortSignal) =>
    dialWebSocket(server, { tls, proxy, signal }).catch((error: Error) => {
      throw Object.assign(new Error(error.message), { name: 'WebSocketDialError' });
    }),
  resolve: false, // Behind a proxy, only the proxy may be able to resolve names.
  ignoreClusterUpdates: true, // Servers advertise addresses that are not reachable from outside.
});
