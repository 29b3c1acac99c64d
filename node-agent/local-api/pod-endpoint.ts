/** The API as one pod sees it. All pods with `hostNetwork` share one endpoint, because they share their address. */
import { STATUS_CODES } from 'node:http';
import { createSecureServer, type Http2SecureServer, type Http2ServerRequest } from 'node:http2';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { TLSSocket } from 'node:tls';
import { ApiExchange, type ExchangeDependencies } from './api-exchange.js';
import { requestHead } from './forwarded-headers.js';
import { GatewaySession, type GatewaySessionDependencies } from './gateway-session.js';
import { unavailableResponse } from './offline-response.js';
import { ResponseRecorder } from './response-recorder.js';

/** A quarter of a namespace's limit, so that one pod cannot lock out the others. */
const CONNECTIONS_MAX = 256;
/** Per connection, as in kube-apiserver. */
const STREAMS_MAX = 1_000;
/** The gateway's limit. */
const HEADERS_BYTES_MAX = 64 * 1024;
/** Longer than clients keep an idle connection, so that a request never meets one that is being closed. */
const KEEP_ALIVE_MS = 120_000;
/** The TLS alerts of a client that does not trust the server's certificate. */
const UNTRUSTED = /ALERT_(?:UNKNOWN_CA|BAD_CERTIFICATE|CERTIFICATE_UNKNOWN)/;

export interface PodEndpointDependencies
  extends GatewaySessionDependencies,
    Omit<ExchangeDependencies, 'gateway' | 'recorder'> {
  readonly identity: { readonly certificatePem: string; readonly keyPem: string };
  /** Called with the reason when a client cannot use the node's TLS server. */
  readonly onIncompatible: (reason: string) => void;
}

export class PodEndpoint {
  readonly #sockets = new Set<Socket>();
  readonly #gateway: GatewaySession;
  #server: Http2SecureServer | undefined;

  constructor(private readonly deps: PodEndpointDependencies) {
    this.#gateway = new GatewaySession(deps);
  }

  /** Terminates TLS, and serves the connection's requests. */
  serve(socket: Socket): void {
    socket.allowHalfOpen = false;
    if (this.#admit(socket)) (this.#server ??= this.#createServer()).emit('connection', socket);
  }

  /** Connects the client to a gateway without reading its traffic. */
  passThrough(socket: Socket): void {
    if (!this.#admit(socket)) return;
    this.deps.link.dial().then(
      (tunnel) => splice(socket, tunnel),
      () => socket.resetAndDestroy(),
    );
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#gateway.close();
  }

  #admit(socket: Socket): boolean {
    if (this.#sockets.size >= CONNECTIONS_MAX) socket.resetAndDestroy();
    else this.#sockets.add(socket.setNoDelay().once('close', () => this.#sockets.delete(socket)));
    return !socket.destroyed;
  }

  #createServer(): Http2SecureServer {
    const { identity, cache, onIncompatible } = this.deps;
    const exchanges = { ...this.deps, gateway: this.#gateway, recorder: new ResponseRecorder(cache) };
    const server = createSecureServer({
      cert: identity.certificatePem,
      key: identity.keyPem,
      allowHTTP1: true,
      requestCert: true,
      rejectUnauthorized: false,
      settings: { maxConcurrentStreams: STREAMS_MAX, maxHeaderListSize: HEADERS_BYTES_MAX },
    });
    server.on('tlsClientError', (error: NodeJS.ErrnoException, socket: TLSSocket) => {
      if (UNTRUSTED.test(error.code ?? '')) onIncompatible('does not trust the mounted ca.crt');
      socket.destroy();
    });
    // The node cannot present a client's certificate to the gateway, and without it the client would be another user.
    server.prependListener('secureConnection', (socket: TLSSocket) => {
      if (!socket.getPeerX509Certificate()) return;
      onIncompatible('uses a client certificate');
      socket.destroy();
    });
    server.on('request', (request, response) => {
      new ApiExchange(exchanges, request, response).run().catch((error: Error) => response.destroy(error));
    });
    server.on('upgrade', (request: Http2ServerRequest, socket: TLSSocket, head: Buffer) => {
      void this.#upgrade(request, socket, head);
    });
    return Object.assign(server, { maxHeaderSize: HEADERS_BYTES_MAX, keepAliveTimeout: KEEP_ALIVE_MS });
  }

  /** Exec, attach, port-forward and WebSocket watches are never cached. */
  async #upgrade(request: Http2ServerRequest, socket: TLSSocket, head: Buffer): Promise<void> {
    socket.on('error', () => {});
    try {
      const gateway = await this.#gateway.openSocket('http/1.1');
      gateway.write(Buffer.concat([requestHead(request), head]));
      splice(socket, gateway);
    } catch (error) {
      const { status, headers, body } = unavailableResponse((error as Error).message, 'cannot upgrade the connection');
      const lines = Object.entries({ ...headers, connection: 'close' }).map(([name, value]) => `${name}: ${value}\r\n`);
      socket.resume().end(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${lines.join('')}\r\n${body.join('')}`);
    }
  }
}

function splice(client: Duplex, gateway: Duplex): void {
  Promise.all([pipeline(client, gateway), pipeline(gateway, client)]).catch(() => {
    for (const side of [client, gateway]) side.destroy();
  });
}
