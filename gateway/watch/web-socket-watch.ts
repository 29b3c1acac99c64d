/** WATCH over a WebSocket, as browsers use it. Each event is one message. */
import type { Duplex } from 'node:stream';
import { type ApiRequest, headerOf, type ResponseSink } from '../api-request.js';
import type { ResourceCall } from '../resource-call.js';
import { streamLimits } from '../streams/stream-limits.js';
import { acceptWebSocket, type MessageSocket } from '../streams/websocket/message-socket.js';
import { watch } from './watch.js';
import { bufferOf } from '../../schemas/meta/buffer-of.js';

const NEWLINE = 0x0a;
const BEARER = 'base64url.bearer.authorization.k8s.io.';
const ignore = () => {};

/** Accepts the first offered subprotocol that is not a bearer token, because events have only one format. */
function protocolOf(request: ApiRequest): string {
  const offered = (headerOf(request, 'sec-websocket-protocol') ?? '').split(',').map((name) => name.trim());
  return offered.find((name) => !name.startsWith(BEARER)) ?? '';
}

export async function watchOverWebSocket(call: ResourceCall, socket: Duplex, head: Uint8Array): Promise<void> {
  const response = await watch(call);
  const { request, deps } = call;
  request.audit?.recordUpgrade();
  const messages = await acceptWebSocket(request, socket, head, protocolOf(request), deps.clock);
  response.run(new WebSocketSink(messages));
  for await (const _reported of messages.messages); // Discards whatever the client sends.
}

class WebSocketSink implements ResponseSink {
  #last: Promise<void> = Promise.resolve();
  #isFinished = false;

  constructor(private readonly socket: MessageSocket) {}

  /** `bytes` must be whole lines. Each is sent as one message. */
  write(bytes: Uint8Array): boolean {
    if (this.#isFinished) return true;
    const lines = bufferOf(bytes);
    for (let start = 0, end = 0; start < lines.length; start = end) {
      end = lines.indexOf(NEWLINE, start) + 1 || lines.length;
      this.#last = this.socket.send(lines.toString('utf8', start, end)).catch(ignore);
    }
    return this.queuedBytes <= streamLimits.outputBytesMax;
  }

  end(): void {
    this.#isFinished = true;
    this.socket.close();
  }

  abort(): void {
    this.#isFinished = true;
    this.socket.terminate();
  }

  get queuedBytes(): number {
    return this.socket.queuedBytes;
  }

  onDrain(fn: () => void): void {
    void this.#last.then(fn);
  }

  onClose(fn: () => void): void {
    void this.socket.closed.then(fn);
  }
}
