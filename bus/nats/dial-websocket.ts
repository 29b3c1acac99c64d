/** Opens a secure WebSocket and presents it as a byte stream, for NATS at `wss://` URLs. */
import { once } from 'node:events';
import { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { WebSocket } from 'ws';
import { type DialOptions, dialTls } from '../dial/dial.js';
import { type Endpoint, formatEndpoint } from '../dial/proxy.js';

/** One TLS record. The receiver sees nothing of a message until all of it has arrived. */
const MESSAGE_BYTES = 16_000;
/** A NATS server puts everything that is pending into one message, and `max_pending` is 64 MB by default. */
const RECEIVED_BYTES_MAX = 65 * 1024 * 1024;

/** Rejects with one line. */
export async function dialWebSocket(target: Endpoint, options: DialOptions): Promise<Duplex> {
  const socket = await dialTls(target, options);
  const webSocket = new WebSocket(`wss://${formatEndpoint(target)}/`, {
    createConnection: () => socket,
    perMessageDeflate: false,
    maxPayload: RECEIVED_BYTES_MAX,
  });
  // Created first, because the server's first message may arrive together with its response.
  const stream = new WebSocketStream(webSocket, socket);
  try {
    await once(webSocket, 'open', { signal: options.signal });
    return stream;
  } catch (error) {
    socket.destroy();
    throw new Error(options.signal.aborted ? 'connection timed out' : `WebSocket upgrade: ${(error as Error).message}`);
  }
}

/** Never emits `error`: any failure closes it. */
class WebSocketStream extends Duplex {
  constructor(
    private readonly webSocket: WebSocket,
    private readonly socket: TLSSocket,
  ) {
    super();
    webSocket.on('message', (data) => this.push(data));
    webSocket.on('error', () => this.destroy());
    webSocket.on('close', () => this.destroy());
  }

  get bytesRead(): number {
    return this.socket.bytesRead;
  }

  get bytesWritten(): number {
    return this.socket.bytesWritten;
  }

  /** The NATS client consumes all data as it arrives. */
  override _read(): void {}

  override _write(chunk: Buffer, _: BufferEncoding, done: () => void): void {
    let start = 0;
    for (; chunk.length - start > MESSAGE_BYTES; start += MESSAGE_BYTES)
      this.webSocket.send(chunk.subarray(start, start + MESSAGE_BYTES));
    this.webSocket.send(chunk.subarray(start), () => done());
  }

  override _destroy(_: Error | null, done: () => void): void {
    this.socket.destroy();
    done();
  }
}
