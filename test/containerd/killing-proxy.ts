/** A gRPC proxy in front of a CRI runtime, which interrupts one call as the death of its client would. */
import { once } from 'node:events';
import {
  type ClientHttp2Stream,
  connect,
  constants,
  createServer,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import { connect as connectSocket } from 'node:net';

/** Before the runtime gets the call, this many milliseconds into it, or before the client gets the reply. */
export type Moment = 'before' | number | 'after';

export class KillingProxy {
  readonly #server = createServer();
  #trap: { readonly method: string; readonly moment: Moment; readonly spring: () => void } | undefined;

  constructor(upstreamPath: string) {
    this.#server.on('session', (session) => {
      const upstream = connect('http://localhost', { createConnection: () => connectSocket(upstreamPath) });
      upstream.on('error', () => session.destroy());
      session.on('close', () => upstream.destroy());
      session.on('stream', (stream, headers) => this.#forward(stream, headers, () => upstream.request(headers)));
    });
  }

  async listen(socketPath: string): Promise<void> {
    await once(this.#server.listen(socketPath), 'listening');
  }

  /** Resolves at that moment of the next call of `method`, which then gets no reply. */
  trap(method: string, moment: Moment): Promise<void> {
    return new Promise((spring) => (this.#trap = { method, moment, spring }));
  }

  close(): void {
    this.#server.close();
  }

  #forward(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, open: () => ClientHttp2Stream): void {
    stream.on('error', () => {});
    const trap = headers[':path']?.endsWith(`/${this.#trap?.method}`) ? this.#trap : undefined;
    if (trap) this.#trap = undefined;
    if (trap?.moment === 'before') return trap.spring();
    const call = open().on('error', () => stream.destroy());
    stream.pipe(call);
    if (trap) {
      call.resume().once('close', trap.spring);
      if (trap.moment !== 'after') setTimeout(() => call.close(constants.NGHTTP2_CANCEL), trap.moment);
      return;
    }
    let trailers: IncomingHttpHeaders = {};
    stream.once('close', () => call.close(constants.NGHTTP2_CANCEL));
    stream.once('wantTrailers', () => stream.sendTrailers(trailers));
    call.once('trailers', (received) => (trailers = received));
    call.once('response', (response) => {
      if (stream.destroyed) return;
      const isLast = 'grpc-status' in response;
      stream.respond(response, { endStream: isLast, waitForTrailers: !isLast });
      if (isLast) call.resume();
      else call.pipe(stream);
    });
  }
}
