/**
 * A gRPC client for Unix sockets, built on node:http2. Used for container runtimes and for plugins.
 *
 * The library @grpc/grpc-js (1.14) cannot replace it: closing a channel does not close a connection whose HTTP/2
 * handshake is unanswered, so every call to a hung plugin and every probe of a hung pod would leak a socket.
 */
import { type ClientHttp2Session, connect } from 'node:http2';
import { connect as connectSocket, type Socket } from 'node:net';
import type { Clock } from '../process/clock.js';
import { callOver, type Method } from './grpc-call.js';
import { GrpcError, grpcCode } from './grpc-error.js';
import type { Fields, Message } from './protobuf.js';

/** Drivers in other languages reject an empty `:authority`, and a socket path does not provide one. */
const AUTHORITY = 'http://localhost';

const deadlineExceeded = (): GrpcError => new GrpcError(grpcCode.deadlineExceeded, 'context deadline exceeded');

interface GrpcClientOptions {
  /** Without it, the process may exit during a call. With it, the client must be closed. */
  readonly keepsProcessAlive?: boolean;
  readonly onConnected?: ((socket: Socket) => void) | undefined;
}

export class GrpcClient {
  #session: ClientHttp2Session | undefined;

  constructor(
    private readonly socketPath: string,
    private readonly clock: Clock,
    private readonly options: GrpcClientOptions = {},
  ) {}

  /** Makes a unary call. Throws GrpcError, or the abort reason of `signal`. */
  async call<Q extends Fields, A extends Fields>(
    method: Method<Q, A>,
    request: Message<Q>,
    deadlineMs: number,
    signal?: AbortSignal,
  ): Promise<Message<A>> {
    let reply: Message<A> | undefined;
    const onMessage = (message: Message<A>) => void (reply = message);
    const deadline = new AbortController();
    const endMs = this.clock.monotonic() + deadlineMs;
    const timer = this.clock.after(deadlineMs, () => deadline.abort(deadlineExceeded()));
    try {
      const either = signal ? AbortSignal.any([signal, deadline.signal]) : deadline.signal;
      await callOver(this.#connected(), { method, request, onMessage, deadlineMs }, either);
    } catch (error) {
      // At the deadline, grpc-go resets the stream without a status. A busy process sees that before its own timer.
      const isClosed = error instanceof GrpcError && error.code === grpcCode.unavailable;
      throw isClosed && this.clock.monotonic() >= endMs ? deadlineExceeded() : error;
    } finally {
      timer.cancel();
    }
    if (reply) return reply;
    throw new GrpcError(grpcCode.internal, 'the gRPC response contains no message');
  }

  /** Makes a server-streaming call. Resolves when the server finishes it. Throws GrpcError. */
  listen<Q extends Fields, A extends Fields>(
    method: Method<Q, A>,
    request: Message<Q>,
    onMessage: (message: Message<A>) => void,
  ): Promise<void> {
    return callOver(this.#connected(), { method, request, onMessage });
  }

  /** Aborts the calls in progress. The next call reconnects. */
  close(): void {
    this.#session?.destroy();
    this.#session = undefined;
  }

  #connected(): ClientHttp2Session {
    const { socketPath } = this;
    if (this.#session && !this.#session.closed && !this.#session.destroyed) return this.#session;
    const socket = connectSocket(socketPath, () => this.options.onConnected?.(socket));
    const session = connect(AUTHORITY, { createConnection: () => socket });
    session.on('error', () => {}); // Each stream reports the error to its own caller.
    if (!this.options.keepsProcessAlive) session.unref();
    this.#session = session;
    return session;
  }
}
