/** The TLS server. It serves HTTP/2 and HTTP/1.1 on one port, with optional client certificates. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import {
  createSecureServer,
  type Http2SecureServer,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import { type AddressInfo, Server, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { SecureContextOptions, TLSSocket } from 'node:tls';
import { isSignedByOneOf, removesTrustedCa } from '../access/stored-ca.js';
import type { ProxyClient, TrustedProxies } from '../access/trusted-proxies.js';
import type { User } from '../access/user.js';
import type { RequestHandler } from '../api-request.js';
import { identityOf } from './client-identity.js';
import { StreamingResponses } from './streaming-responses.js';
import { exchangeH1, upgradeH1 } from './h1-exchange.js';
import { exchangeH2 } from './h2-exchange.js';
import { withOwnLines } from './header-lines.js';

export interface TlsFiles {
  readonly certificatePem: string;
  readonly keyPem: string;
  /** The CAs whose client certificates are accepted. */
  readonly caPem: string;
  /** The authenticating proxies. If absent, identity headers are not trusted. */
  readonly proxies?: TrustedProxies | undefined;
}

/** The memory limit of one session. It is high because client-go uses a single session for a whole process. */
const SESSION_MEMORY_MB = 256;
/**
 * A client may have a thousand watches. Cancelled ones count until Node has cleaned them up, and by then the client may
 * have opened as many new ones.
 */
const CONCURRENT_STREAMS_MAX = 4_000;
/**
 * Limits beyond which a session is closed: stream resets (a burst, then a rate per second), and streams rejected for
 * exceeding the limit above.
 */
const SESSION_TIMEOUTS = { streamResetBurst: 10_000, streamResetRate: 200, maxSessionRejectedStreams: 1_000 };
/**
 * The limit for a request's headers plus its URL, which may have long selectors. In HTTP/2 it also limits each header.
 */
const HEADERS_BYTES_MAX = 64 * 1024;
/** The session's flow-control window: how many unread bytes a client may send. */
const SESSION_WINDOW_BYTES = 16 * 1024 * 1024;
/** The timeouts for receiving an HTTP/1.1 request, and how often they are checked. */
const TIMEOUTS = { headersTimeout: 30_000, requestTimeout: 60_000, connectionsCheckingInterval: 30_000 };
/**
 * How long long-running responses may continue during shutdown. Watches are closed beforehand, so their clients have
 * this long to read the remaining events.
 */
const ENDLESS_GRACE_MS = 1000;
/** The slowest request takes ten seconds and may have a large response. Service managers kill after thirty seconds. */
const REQUESTS_GRACE_MS = 20_000;
/** How long a connection that was accepted before the shutdown may take for its handshake and its first request. */
const FIRST_REQUEST_GRACE_MS = 3_000;
/** How long clients that are using up a pool of HTTP/1.1 connections can delay the closing of idle ones. */
const POOL_DRAIN_MAX_MS = 10_000;
/** The kernel's queue of connections that have not been accepted yet. */
const BACKLOG = 1024;
const SHORT_TURN_MS = 0.2;
const SHORT_TURN_WAIT_MS = 1_000;
const IDLE_CHECK_MS = 50;

/** A one-line error for a failed `listen`. `code` is the system's error code. */
class ListenError extends Error {
  override readonly name = 'ListenError';

  constructor(
    readonly code: string,
    host: string,
    port: number,
    cause: Error,
  ) {
    const reason = code === 'EADDRINUSE' ? 'the port is in use by another process' : cause.message;
    super(`failed to listen on ${host}:${port}: ${reason}`, { cause });
  }
}

const ignore = () => undefined;

/** The CAs are advertised in the handshake, and clients choose their certificate accordingly. */
const contextOf = ({ certificatePem, keyPem, caPem, proxies }: TlsFiles): SecureContextOptions => ({
  cert: certificatePem,
  key: keyPem,
  ca: proxies ? [caPem, ...proxies.cas.map(String)] : caPem,
});

/** The status lines for errors of Node's HTTP parser. All other errors get a 400. */
const REJECTIONS: Readonly<Record<string, string>> = {
  HPE_HEADER_OVERFLOW: '431 Request Header Fields Too Large',
  ERR_HTTP_REQUEST_TIMEOUT: '408 Request Timeout',
};

function refuseConnection(socket: Socket, code = ''): void {
  if (!socket.writable || code === 'ECONNRESET') return void socket.destroy();
  const status = REJECTIONS[code] ?? '400 Bad Request';
  const head = `HTTP/1.1 ${status}\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n`;
  socket.end(`${head}${status}`, () => socket.destroy());
}

export class HttpsServer {
  readonly #server: Http2SecureServer;
  readonly #sockets = new Set<TLSSocket>();
  readonly #sessions = new Set<ServerHttp2Session>();
  readonly #identities = new WeakMap<object, User | ProxyClient>();
  #tls: TlsFiles;
  readonly #endless = new StreamingResponses();
  /** HTTP/1.1 connections that have a request in progress or have been upgraded. */
  readonly #busy = new Map<object, ServerResponse | undefined>();
  /** All TCP connections, including those that never completed the TLS handshake. */
  readonly #connections = new Set<Socket>();
  /** HTTP/1.1 connections and HTTP/2 sessions that have not sent a request yet. */
  readonly #unused = new WeakSet<object>();
  #acceptedCount = 0;
  #isStopping = false;
  /** When the shutdown began, or when an HTTP/1.1 request last began or ended since. */
  #activeAtMs = 0;
  /** Called for each HTTP/2 request. If it returns true, the client must reconnect for further requests. */
  shouldGoAway: (() => boolean) | undefined;

  constructor(
    private readonly core: RequestHandler,
    tls: TlsFiles,
    private readonly timeouts = TIMEOUTS,
    sessionTimeouts = SESSION_TIMEOUTS,
  ) {
    this.#tls = tls;
    this.#server = createSecureServer({
      allowHTTP1: true,
      ...contextOf(tls),
      requestCert: true,
      rejectUnauthorized: false, // A client without a certificate may have a token, or may only check health.
      minVersion: 'TLSv1.2',
      maxSessionMemory: SESSION_MEMORY_MB,
      ...sessionTimeouts,
      settings: {
        maxConcurrentStreams: CONCURRENT_STREAMS_MAX,
        maxHeaderListSize: HEADERS_BYTES_MAX,
        enableConnectProtocol: false,
      },
    });
    this.#listen();
  }

  /** Resolves with the port; 0 picks a free one. Throws ListenError. */
  start(host: string, port: number): Promise<number> {
    return new Promise((resolve, reject) => {
      const server = this.#server;
      const failed = (error: NodeJS.ErrnoException) => reject(new ListenError(error.code ?? '', host, port, error));
      server.once('error', failed);
      server.listen(port, host, BACKLOG, () => {
        server.off('error', failed);
        server.on('error', ignore);
        resolve((server.address() as AddressInfo).port);
      });
    });
  }

  /** Serves a connection that another listener accepted. */
  accept(socket: Socket): void {
    this.#server.emit('connection', socket);
  }

  /**
   * Uses new certificates for future connections. If a CA was removed, closes the connections whose certificate is no
   * longer trusted, because that CA's key may have been stolen.
   */
  renew(tls: TlsFiles): void {
    const isNarrower = removesTrustedCa(this.#tls.caPem, tls.caPem);
    this.#tls = tls;
    this.#server.setSecureContext(contextOf(tls));
    for (const socket of isNarrower ? this.#sockets : []) {
      const shown = socket.getPeerX509Certificate();
      if (shown && !isSignedByOneOf(shown, tls.caPem)) socket.destroy();
    }
  }

  /**
   * Stops accepting connections and tells clients to reconnect. Every connection that was established may still send
   * a request. Running requests may finish within the grace period, and long-running responses are closed after a
   * second. Idle HTTP/1.1 connections stay open until none has been used for `idleGraceMs`: a client that gets
   * `Connection: close` loses no request, whereas one whose request crosses the closing of the connection does. That
   * client takes the next connection from its pool, however long it has been idle.
   *
   * `closeWatches` is called after GOAWAY, because clients resume a watch at once, and list everything again if that
   * one is cut off. It is then called repeatedly, for watches that begin later.
   */
  async stop(idleGraceMs = 0, closeWatches?: () => void): Promise<void> {
    // The listener closes first. Otherwise a client that reconnects at once could land in its queue, and be reset.
    await this.#acceptQueued();
    // The HTTP server's own `close` would also destroy idle connections at once.
    const closed = new Promise((resolve) => Server.prototype.close.call(this.#server, resolve));
    this.#isStopping = true;
    for (const response of this.#busy.values()) if (response && !response.headersSent) response.shouldKeepAlive = false;
    for (const session of this.#sessions) if (!this.#unused.has(session)) session.close();
    closeWatches?.();
    const startMs = performance.now();
    this.#activeAtMs = startMs;
    const closeOverdue = () => {
      closeWatches?.();
      this.#closeOverdue(performance.now() - startMs, idleGraceMs);
    };
    // Timers run before sockets are read, so after a stall a connection with a waiting request would seem idle.
    const timer = setInterval(() => setImmediate(closeOverdue), IDLE_CHECK_MS);
    await closed;
    await Promise.all([...this.#connections].map((socket) => new Promise((resolve) => socket.once('close', resolve))));
    clearInterval(timer);
    this.#server.close();
  }

  /**
   * Closing the listener would reset the connections in its queue, and each event loop turn accepts only one. More
   * arrive while a turn handles requests, so the last turn must also be a short one.
   */
  async #acceptQueued(): Promise<void> {
    await nextTurn();
    const untilMs = performance.now() + SHORT_TURN_WAIT_MS;
    for (const countMax = this.#acceptedCount + BACKLOG; this.#acceptedCount < countMax;) {
      const [before, beganMs] = [this.#acceptedCount, performance.now()];
      await nextTurn();
      if (before === this.#acceptedCount && (performance.now() - beganMs < SHORT_TURN_MS || beganMs > untilMs)) return;
    }
  }

  /** HTTP/2 sessions that have been used close by themselves after their last response. */
  #closeOverdue(elapsedMs: number, idleGraceMs: number): void {
    if (elapsedMs >= REQUESTS_GRACE_MS) return this.#destroyAll();
    if (elapsedMs >= ENDLESS_GRACE_MS) this.#endless.destroyAll();
    if (elapsedMs >= FIRST_REQUEST_GRACE_MS) for (const session of this.#sessions) session.close();
    const isDrained = performance.now() - this.#activeAtMs >= idleGraceMs || elapsedMs >= POOL_DRAIN_MAX_MS;
    for (const socket of this.#sockets) {
      const isOverdue = this.#unused.has(socket) ? elapsedMs >= FIRST_REQUEST_GRACE_MS : isDrained;
      if (isOverdue && !this.#busy.has(socket) && socket.alpnProtocol !== 'h2') socket.destroy();
    }
    // What remains has not even completed a TLS handshake.
    if (elapsedMs >= FIRST_REQUEST_GRACE_MS && this.#sockets.size === 0) this.#destroyAll();
  }

  #noteActivity(): void {
    if (this.#isStopping) this.#activeAtMs = performance.now();
  }

  #destroyAll(): void {
    for (const session of this.#sessions) session.destroy();
    for (const socket of this.#connections) socket.destroy();
  }

  #listen(): void {
    const server = this.#server;
    server.on('connection', (socket: Socket) => {
      this.#acceptedCount++;
      this.#connections.add(socket);
      socket.once('close', () => this.#connections.delete(socket));
    });
    server.on('secureConnection', (socket: TLSSocket) => this.#connected(socket));
    server.on('session', (session: ServerHttp2Session) => this.#handleSession(session));
    server.on('request', (message, response) => {
      const socket = message.socket as TLSSocket;
      const target = response as unknown as ServerResponse;
      this.#busy.set(socket, target);
      this.#unused.delete(socket);
      this.#noteActivity();
      target.once('close', () => {
        this.#busy.delete(socket);
        this.#noteActivity();
      });
      if (this.#isStopping) target.shouldKeepAlive = false;
      const request = message as unknown as IncomingMessage;
      const user = this.#userOf(socket, request.headers, request.rawHeaders);
      exchangeH1(this.#coreFor(socket), request, target, user, this.#endless);
    });
    // Listening for 'request' installs the HTTP/2 compatibility layer's 'stream' listener. Remove it, so that only
    // HTTP/1.1 uses 'request'.
    server.removeAllListeners('stream');
    server.on('stream', (stream: ServerHttp2Stream, given: IncomingHttpHeaders, flags: number, raw: string[]) => {
      const { session } = stream;
      if (!session) return;
      if ((this.#unused.delete(session) && this.#isStopping) || this.shouldGoAway?.()) session.close();
      const user = this.#userOf(session, given, raw);
      exchangeH2(this.#coreFor(session.socket), stream, withOwnLines(given, raw), flags, user, this.#endless);
    });
    server.on('upgrade', (message: IncomingMessage, socket: TLSSocket, head: Buffer) => {
      this.#busy.set(socket, undefined);
      this.#endless.add(socket);
      const user = this.#userOf(socket, message.headers, message.rawHeaders);
      void upgradeH1(this.#coreFor(socket), message, socket, head, user);
    });
    for (const event of ['sessionError', 'tlsClientError'])
      server.on(event, (_error: Error, socket?: { destroy?(): void }) => socket?.destroy?.());
    server.on('clientError', (error: NodeJS.ErrnoException, socket: Socket) => refuseConnection(socket, error.code));
    Object.assign(server, {
      ...this.timeouts,
      maxHeaderSize: HEADERS_BYTES_MAX,
      timeout: 0,
      keepAliveTimeout: 90_000,
    });
  }

  #coreFor(socket: Pick<Socket, 'remoteAddress'> | undefined): RequestHandler {
    return this.core.forClient?.(socket?.remoteAddress ?? '') ?? this.core;
  }

  /** Returns the connection's user or, for an authenticating proxy, the user in the request's headers. */
  #userOf(connection: object, headers: IncomingHttpHeaders, raw: readonly string[]): User | undefined {
    const known = this.#identities.get(connection);
    const { proxies } = this.#tls;
    if (!proxies) return known as User | undefined;
    proxies.removeIdentityHeaders(headers);
    return known && 'userIn' in known ? known.userIn(raw) : known;
  }

  #connected(socket: TLSSocket): void {
    socket.setNoDelay(true);
    this.#sockets.add(socket);
    this.#unused.add(socket);
    socket.on('error', ignore);
    socket.on('close', () => {
      this.#sockets.delete(socket);
      this.#busy.delete(socket);
    });
    const identity = identityOf(socket, this.#tls);
    if (identity) this.#identities.set(socket, identity);
  }

  #handleSession(session: ServerHttp2Session): void {
    this.#sessions.add(session);
    this.#unused.add(session);
    session.on('error', ignore);
    session.on('close', () => this.#sessions.delete(session));
    session.setLocalWindowSize(SESSION_WINDOW_BYTES);
    const identity = identityOf(session.socket as TLSSocket, this.#tls);
    if (identity) this.#identities.set(session, identity);
  }
}
