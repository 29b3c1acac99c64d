/** Wraps a WebSocket with a queue for incoming messages and back-pressure for outgoing ones. */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocket, WebSocketServer } from 'ws';
import type { Clock } from '../../../runtime/process/clock.js';
import { BadRequestError } from '../../../schemas/errors.js';
import { type ApiRequest, headerOf } from '../../api-request.js';
import { BoundedQueue } from '../bounded-queue.js';
import type { Disconnect } from '../input-delivery.js';
import { KeepAlive } from '../keep-alive.js';
import { streamLimits } from '../stream-limits.js';

interface Handshake {
  readonly method: string;
  readonly url: string;
  readonly headers: ApiRequest['headers'];
  readonly chosenProtocol: string;
}

/** RFC 6455, 7.4.1. */
const NO_CLOSE_FRAME = 1006;

const server = new WebSocketServer({
  noServer: true,
  clientTracking: false,
  perMessageDeflate: false,
  maxPayload: streamLimits.messageBytesMax,
  handleProtocols: (_offered, request) => (request as unknown as Handshake).chosenProtocol || false,
});

/** Completes the handshake. Throws BadRequestError if the request is invalid or the client has disconnected. */
export function acceptWebSocket(
  request: ApiRequest,
  socket: Duplex,
  head: Uint8Array,
  protocol: string,
  clock: Clock,
): Promise<MessageSocket> {
  const version = headerOf(request, 'sec-websocket-version');
  if (request.method !== 'GET') throw new BadRequestError('a WebSocket handshake requires a GET request');
  if (version !== '13' && version !== '8')
    throw new BadRequestError(`WebSocket version ${version ?? 'unset'} is not supported`);
  if (!/^[+/0-9A-Za-z]{22}==$/.test(headerOf(request, 'sec-websocket-key') ?? ''))
    throw new BadRequestError('the Sec-WebSocket-Key header is missing or invalid');
  // No extensions are supported.
  const { 'sec-websocket-extensions': _extensions, ...headers } = request.headers;
  const handshake: Handshake = { method: request.method, url: request.target, headers, chosenProtocol: protocol };
  return new Promise((resolve, reject) => {
    // `ws` does not call back if the client has already disconnected or its protocols are rejected.
    const gone = () => reject(new BadRequestError('the WebSocket closed during the handshake'));
    if (socket.destroyed) return gone();
    socket.once('close', gone);
    server.handleUpgrade(handshake as unknown as IncomingMessage, socket, Buffer.from(head), (webSocket) => {
      socket.off('close', gone);
      resolve(new MessageSocket(webSocket, clock));
    });
  });
}

export class MessageSocket {
  /** Resolves when the client has disconnected or the closing handshake is complete. */
  readonly closed: Promise<Disconnect>;
  readonly #keepAlive: KeepAlive;
  readonly #messages: BoundedQueue<Buffer>;

  constructor(
    private readonly webSocket: WebSocket,
    clock: Clock,
  ) {
    this.#messages = new BoundedQueue(
      streamLimits.inputBytesMax,
      (message) => message.length + 1,
      () => this.#resume(),
    );
    this.#keepAlive = new KeepAlive(clock, {
      ping: () => webSocket.ping(),
      isReading: () => !webSocket.isPaused,
      onTimeout: () => webSocket.terminate(),
    });
    this.closed = new Promise((resolve) =>
      webSocket.once('close', (code) => resolve(code === NO_CLOSE_FRAME ? 'broken' : 'closed')),
    );
    void this.closed.then(() => {
      this.#keepAlive.stop();
      this.#messages.close();
    });
    webSocket.on('message', (message: Buffer) => this.#onMessage(message));
    for (const sign of ['ping', 'pong'] as const) webSocket.on(sign, () => this.#keepAlive.markReceived());
    webSocket.on('error', () => webSocket.terminate());
  }

  /** Finishes when the client disconnects. */
  get messages(): AsyncIterable<Buffer> {
    return this.#messages;
  }

  /** Resolves when more may be sent. Rejects once the client has disconnected. */
  send(message: Uint8Array | string): Promise<void> {
    const { webSocket } = this;
    this.#keepAlive.markSent();
    return new Promise((resolve, reject) => {
      webSocket.send(message, (error) => (error ? reject(error) : resolve()));
      if (webSocket.readyState === WebSocket.OPEN && webSocket.bufferedAmount <= streamLimits.outputBytesMax) resolve();
    });
  }

  /** Bytes that were sent but not yet accepted by the socket. */
  get queuedBytes(): number {
    return this.webSocket.bufferedAmount;
  }

  /** Closes after pending messages have been sent. Idempotent. */
  close(code = 1000, reason = ''): void {
    // `ws` gives the client 30 seconds from the call of `close`. The ping's callback runs after everything before it
    // has been sent, so that the timeout starts only then.
    if (this.webSocket.bufferedAmount > 0)
      this.webSocket.ping(undefined, undefined, () => this.webSocket.close(code, reason));
    else this.webSocket.close(code, reason);
    this.#messages.abort();
    this.webSocket.resume(); // The client's close frame is queued behind its other messages.
  }

  terminate(): void {
    this.webSocket.terminate();
  }

  #onMessage(message: Buffer): void {
    this.#keepAlive.markReceived();
    void this.#messages.push(message);
    if (this.#messages.isFull) this.webSocket.pause();
  }

  #resume(): void {
    if (this.webSocket.isPaused && !this.#messages.isFull) this.webSocket.resume();
  }
}
