/** A gRPC proxy in front of a CRI runtime, which times calls so that its client dies at chosen moments of them. */
import { once } from 'node:events';
import {
  type ClientHttp2Stream,
  connect,
  createServer,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import { connect as connectSocket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';

/** Forwards a held call, and resolves when the runtime has answered it. The client gets no reply. */
type Release = () => Promise<unknown>;

/** Each trap takes this many calls. More would wait for the agent's limit of concurrent sandboxes. */
export const TRAPPED_CALLS = 4;

export class KillingProxy {
  readonly #server = createServer();
  #trap: { readonly method: string; readonly hold: (release: Release) => void } | undefined;

  /** As without the proxy, the runtime cancels the calls of a connection that closes. */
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

  /**
   * Holds the next calls of `method`. Resolves at the moment when one is finished, two are in the runtime's hands, at
   * about 70 % and 30 % of their time, and one has not arrived.
   */
  async trap(method: string): Promise<void> {
    const held: Release[] = [];
    await new Promise<void>((resolve) => {
      this.#trap = { method, hold: (release) => void (held.push(release) === TRAPPED_CALLS && resolve()) };
    });
    this.#trap = undefined;
    const startedMs = performance.now();
    await held[0]!();
    const durationMs = performance.now() - startedMs;
    void held[1]!();
    await pause(0.4 * durationMs);
    void held[2]!();
    await pause(0.3 * durationMs);
  }

  close(): void {
    this.#server.close();
  }

  #forward(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, open: () => ClientHttp2Stream): void {
    stream.on('error', () => {});
    if (this.#trap && headers[':path']?.endsWith(`/${this.#trap.method}`))
      return this.#trap.hold(
        () => new Promise((resolve) => stream.pipe(open()).on('error', resolve).once('close', resolve).resume()),
      );
    const call = stream.pipe(open()).on('error', () => stream.destroy());
    let trailers: IncomingHttpHeaders = {};
    stream.once('close', () => call.destroy());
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
