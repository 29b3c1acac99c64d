/** One HTTPS port of the join server, with its limits. WebSocket upgrades are forwarded to NATS. */
import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { FACTS_WAITERS_MAX } from './facts-feed.js';
import { UNAUTHENTICATED_MAX, type UnauthenticatedConnections } from './unauthenticated-connections.js';
import { UPDATE_STREAMS_MAX } from './update-feed.js';

/** Allows for several retransmissions at a round trip of three seconds. */
const REQUEST_TIMEOUT_MS = 30_000;
const REQUESTS_MAX = 200;
/** One for each machine that has an update stream, and those that have yet to authenticate. */
const TUNNELS_MAX = UPDATE_STREAMS_MAX + UNAUTHENTICATED_MAX;

export class JoinListener {
  readonly #server: Server;
  readonly #tunnels = new Set<Duplex>();

  constructor(
    readonly port: number,
    private readonly directory: FleetDirectory,
    handle: RequestListener,
    private readonly host?: string,
    unauthenticated?: UnauthenticatedConnections,
  ) {
    const server = createServer({ ...this.#tls(), handshakeTimeout: REQUEST_TIMEOUT_MS }, handle);
    server.headersTimeout = REQUEST_TIMEOUT_MS;
    server.requestTimeout = REQUEST_TIMEOUT_MS;
    server.maxConnections = REQUESTS_MAX + FACTS_WAITERS_MAX + UPDATE_STREAMS_MAX + TUNNELS_MAX;
    if (unauthenticated) server.on('connection', (socket: Socket) => unauthenticated.add(socket));
    server.on('tlsClientError', (_, socket) => socket.destroy()); // Port scans and stalled handshakes.
    server.on('upgrade', (request, socket, head) => {
      socket.on('error', () => {}).once('close', () => this.#tunnels.delete(socket));
      if (this.#tunnels.size >= TUNNELS_MAX) return void socket.destroy();
      this.#tunnels.add(socket);
      import('./nats-tunnel.js')
        .then(({ tunnelToNats }) =>
          tunnelToNats(request, socket, head, {
            port: directory.read().ports.nats,
            ca: directory.secret('ca'),
            onAuthenticated: () => unauthenticated?.release(request.socket),
          }),
        )
        .catch(() => socket.destroy());
    });
    this.#server = server;
  }

  /** Rejects if the port is in use. */
  async start(): Promise<void> {
    await once(this.#server.listen(this.port, this.host), 'listening');
  }

  reloadCertificate(): void {
    this.#server.setSecureContext(this.#tls());
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
    for (const socket of this.#tunnels) socket.destroy();
  }

  #tls() {
    return { cert: this.directory.secret('certificate'), key: this.directory.secret('key') };
  }
}
