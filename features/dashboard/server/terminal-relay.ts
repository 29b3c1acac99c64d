/** Relays one exec or attach between the page's WebSocket and the API's. */
import type { IncomingMessage } from 'node:http';
import type { WebSocket } from 'ws';
import type { PageMessage } from '../../../schemas/dashboard/protocol.js';
import { BadRequestError } from '../../../schemas/errors.js';
import { splitTarget } from '../../../gateway/query.js';
import { parseResourcePath } from '../../../gateway/resource-path.js';
import { streamLimits } from '../../../gateway/streams/stream-limits.js';
import { BackendUnreachableError, parseFailure } from './backend.js';
import type { PageSocket, SocketService } from './page-socket.js';
import { assertForwardable } from './request-guards.js';
import { SocketSink } from './socket-sink.js';
import type { Visitor } from './visitor.js';

const ERROR_BYTES_MAX = 64 * 1024;

export class TerminalRelay implements SocketService {
  readonly #output: SocketSink;
  #api: WebSocket | undefined;

  /** Throws BadRequestError for any other target. */
  constructor(
    private readonly page: PageSocket,
    visitor: Visitor,
    target: string,
  ) {
    assertForwardable(target);
    const { group, resource, subresource = '' } = parseResourcePath(splitTarget(target).path) ?? {};
    if (group !== '' || resource !== 'pods' || !['exec', 'attach'].includes(subresource))
      throw new BadRequestError("a terminal's path must be the exec or attach subresource of a pod");
    this.#output = new SocketSink(page, new Uint8Array(), () => page.close());
    this.#output.onClose(visitor.guard(target, (error) => page.fail(error)));
    visitor.backend.openWebSocket(target, 'v5.channel.k8s.io').then(
      (api) => this.#relay(api),
      (error: unknown) => page.fail(error),
    );
  }

  onMessage(message: PageMessage): void {
    if (message.type === 'ack') this.#output.acknowledge(message.bytes);
  }

  onBinary(bytes: Buffer): void {
    const api = this.#api;
    if (!api) throw new BadRequestError('the terminal is not open yet');
    const { webSocket } = this.page;
    api.send(bytes, () => api.bufferedAmount <= streamLimits.inputBytesMax && webSocket.resume());
    if (api.bufferedAmount > streamLimits.inputBytesMax) webSocket.pause();
  }

  close(): void {
    this.#output.close();
  }

  #relay(api: WebSocket): void {
    const output = this.#output;
    api.on('error', (error) => output.isClosed || this.page.fail(new BackendUnreachableError(error.message)));
    api.on('unexpected-response', (_request, response) => void this.#reportRefusal(response));
    api.on('close', () => output.end());
    api.on('open', () => {
      this.#api = api;
      this.page.send({ type: 'opened', id: 0 });
    });
    api.on('message', (frame: Buffer) => {
      if (output.write(frame) || api.isPaused) return;
      api.pause();
      output.onDrain(() => api.resume());
    });
    output.onClose(() => api.terminate());
  }

  async #reportRefusal(response: IncomingMessage): Promise<void> {
    let body = Buffer.alloc(0);
    try {
      for await (const chunk of response) if ((body = Buffer.concat([body, chunk])).length > ERROR_BYTES_MAX) break;
    } catch {
      // The status code is still known.
    }
    this.page.fail(parseFailure(response.statusCode ?? 502, body));
  }
}
