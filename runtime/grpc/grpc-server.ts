/** A gRPC server on a Unix socket. Device plugins call it to register with the kubelet. */
import { chmodSync, rmSync } from 'node:fs';
import { createServer, type Http2Server, type ServerHttp2Stream } from 'node:http2';
import { Frames, framed } from './frames.js';
import type { Method } from './grpc-call.js';
import { GrpcError, grpcCode } from './grpc-error.js';
import { decode, encode, type Fields, type Message } from './protobuf.js';

type Answer = (request: Buffer, stream: ServerHttp2Stream) => Promise<void>;

export class GrpcServer {
  readonly #answers = new Map<string, Answer>();
  readonly #server: Http2Server = createServer();

  constructor() {
    this.#server.on(
      'stream',
      (stream: ServerHttp2Stream, headers) => void this.#serve(stream, String(headers[':path'])),
    );
    this.#server.on('sessionError', () => {});
  }

  /** Registers a unary method. A GrpcError thrown by `handle` reaches the caller unchanged. */
  answer<Q extends Fields, A extends Fields>(
    method: Method<Q, A>,
    handle: (request: Message<Q>) => Promise<Message<A>> | Message<A>,
  ): this {
    return this.stream(method, async (request, send) => send(await handle(request)));
  }

  /** Registers a server-streaming method. The stream closes when `handle` resolves. */
  stream<Q extends Fields, A extends Fields>(
    { path, request: requestType, reply }: Method<Q, A>,
    handle: (request: Message<Q>, send: (message: Message<A>) => void) => Promise<void>,
  ): this {
    this.#answers.set(path, (request, stream) =>
      handle(decode(requestType, request), (message) => void stream.write(framed(encode(reply, message)))),
    );
    return this;
  }

  /** Replaces any socket file left by an earlier process. */
  async listen(socketPath: string): Promise<void> {
    rmSync(socketPath, { force: true });
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.#server.once('error', reject);
    this.#server.listen(socketPath, resolve);
    await promise;
    chmodSync(socketPath, 0o600);
    this.#server.unref();
  }

  close(): void {
    this.#server.close();
  }

  async #serve(stream: ServerHttp2Stream, path: string): Promise<void> {
    stream.on('error', () => {}); // The client has disconnected.
    const frames = new Frames();
    let [code, message] = [0, ''];
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.on('wantTrailers', () =>
      stream.sendTrailers({ 'grpc-status': String(code), 'grpc-message': encodeURIComponent(message) }),
    );
    try {
      const answer = this.#answers.get(path);
      if (!answer) throw new GrpcError(grpcCode.unimplemented, `unknown method ${path}`);
      const messages: Buffer[] = [];
      for await (const piece of stream) messages.push(...frames.add(piece as Buffer));
      await answer(messages[0] ?? Buffer.alloc(0), stream);
    } catch (error) {
      code = error instanceof GrpcError ? error.code : grpcCode.unknown;
      message = (error as Error).message.replace(/^rpc error: code = \S+ desc = /, '');
    }
    stream.end();
  }
}
