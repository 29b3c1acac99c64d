/**
 * Forwards WebSocket connections to this node's NATS server, which authenticates each machine by its own key, as on a
 * direct connection. NATS's own WebSocket listener is not used, because enabling it takes a restart of NATS.
 */
import type { IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { createWebSocketStream, type WebSocket, WebSocketServer } from 'ws';

/** Troupe sends messages of 16 kB. This limits what a client can make the node buffer before it has authenticated. */
const MESSAGE_BYTES_MAX = 64 * 1024;
const GREETING_TIMEOUT_MS = 10_000;

const upgrades = new WebSocketServer({ noServer: true, clientTracking: false, maxPayload: MESSAGE_BYTES_MAX });

export interface LocalNats {
  readonly port: number;
  readonly ca: string;
  /** Called when NATS has accepted the client's credentials. */
  readonly onAuthenticated: () => void;
}

/** Takes over the socket. NATS closes a connection that does not authenticate in time, which also ends the tunnel. */
export function tunnelToNats(request: IncomingMessage, socket: Duplex, head: Buffer, nats: LocalNats): void {
  upgrades.handleUpgrade(request, socket, head, (webSocket) => forward(webSocket, socket, nats));
}

function forward(webSocket: WebSocket, socket: Duplex, { port, ca, onAuthenticated }: LocalNats): void {
  const client = createWebSocketStream(webSocket);
  const plain = connect({ host: '127.0.0.1', port, noDelay: true, timeout: GREETING_TIMEOUT_MS });
  let server: Socket = plain;
  const close = () => {
    for (const stream of [client, socket, server]) stream.destroy();
  };
  client.on('error', close);
  socket.on('close', close);
  plain.on('error', close).on('timeout', close).on('end', close);
  // NATS sends one line of INFO in plain text, and then expects the TLS handshake.
  const greeting: Buffer[] = [];
  plain.on('data', function readGreeting(chunk: Buffer) {
    greeting.push(chunk);
    if (!chunk.includes('\n')) return;
    plain.off('data', readGreeting).off('end', close).setTimeout(0);
    server = connectTls({ socket: plain, host: '127.0.0.1', ca }).on('error', close);
    // The last message, such as an authorization error, must still reach the client.
    server.on('close', () => client.end());
    client.write(Buffer.concat(greeting));
    client.pipe(server).pipe(client);
    // A client sends PING with its credentials, and NATS answers only if it accepts them.
    server.on('data', function awaitPong(reply: Buffer) {
      if (!/^PONG\r\n/m.test(reply.toString('latin1'))) return;
      server.off('data', awaitPong);
      onAuthenticated();
    });
  });
}
