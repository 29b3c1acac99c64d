/** The dashboard's HTTP server. It serves connections that a listener has accepted. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';
import { dashboardPaths } from '../../../schemas/dashboard/protocol.js';
import type { RequestHandler } from '../../../gateway/api-request.js';
import { NoPageError } from '../../../gateway/http-errors.js';
import { exchangeH1, upgradeH1 } from '../../../gateway/http/h1-exchange.js';
import { StreamingResponses } from '../../../gateway/http/streaming-responses.js';
import { errorResponse } from '../../../gateway/respond.js';
import { isRead, route, type RouteDependencies } from './dashboard-routes.js';
import { PageSocket, type StartService } from './page-socket.js';
import { assertOwnOrigin, SECURITY_HEADERS } from './request-guards.js';
import { StreamMultiplexer } from './stream-multiplexer.js';
import { TerminalRelay } from './terminal-relay.js';

export interface DashboardOptions extends RouteDependencies {
  /** Absent for a listener on the loopback address. */
  readonly publicUrl?: URL;
}

/** The limit for a request's headers, and for a WebSocket message. Either may hold a token with many groups. */
const MESSAGE_BYTES_MAX = 64 * 1024;
const TIMEOUTS = { headersTimeout: 30_000, requestTimeout: 60_000, keepAliveTimeout: 90_000 };

export class DashboardServer {
  readonly #http: Server;
  readonly #webSockets = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    perMessageDeflate: false,
    maxPayload: MESSAGE_BYTES_MAX,
  });
  readonly #streaming = new StreamingResponses();
  readonly #socketCounts = new Map<string, number>();

  constructor(private readonly options: DashboardOptions) {
    this.#http = createServer({ ...TIMEOUTS, maxHeaderSize: MESSAGE_BYTES_MAX });
    this.#http.on('request', (message, response) => this.#serve(message, response));
    this.#http.on('upgrade', (message, socket, head) => {
      void upgradeH1(this.#handlerFor(message), message, socket, head, undefined);
    });
    this.#http.emit('listening'); // Node enforces the timeouts only after this event.
  }

  accept(socket: Duplex): void {
    this.#http.emit('connection', socket);
  }

  #serve(message: IncomingMessage, response: ServerResponse): void {
    for (const [name, value] of Object.entries(SECURITY_HEADERS)) response.setHeader(name, value);
    exchangeH1(this.#handlerFor(message), message, response, undefined, this.#streaming);
  }

  #handlerFor(message: IncomingMessage): RequestHandler {
    const { options } = this;
    const address = message.socket.remoteAddress ?? '';
    return {
      isProxied: (target) => options.backends.isProxied(target),
      async handle(request) {
        try {
          assertOwnOrigin(request.headers, options.publicUrl, isRead(request.method));
          return await route(options, request, address);
        } catch (error) {
          return errorResponse(error);
        }
      },
      upgrade: async (request, socket, head) => {
        assertOwnOrigin(request.headers, options.publicUrl, false);
        const start = this.#serviceAt(request.target);
        const deps = { ...options, counts: this.#socketCounts };
        this.#webSockets.handleUpgrade(message, socket, Buffer.from(head), (webSocket) => {
          new PageSocket(webSocket, deps, address, start);
        });
      },
    };
  }

  #serviceAt(target: string): StartService {
    if (target === dashboardPaths.terminal) return (socket, visitor, path) => new TerminalRelay(socket, visitor, path);
    if (target !== dashboardPaths.streams) throw new NoPageError();
    return (socket, visitor) => new StreamMultiplexer(socket, visitor, this.options.backends);
  }
}
