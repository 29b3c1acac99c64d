/** Runs a tab's streaming GETs over its one WebSocket. Each is an ordinary API request. */
import type { PageMessage } from '../../../schemas/dashboard/protocol.js';
import { BadRequestError, ServiceUnavailableError, TooManyRequestsError } from '../../../schemas/errors.js';
import type { ApiResponse, BodyResponse, ResponseSink } from '../../../gateway/api-request.js';
import { auditIdOf } from '../../../gateway/http/audit-id.js';
import { CHUNK_BYTES } from '../../../gateway/respond.js';
import { type Backends, parseFailure } from './backend.js';
import type { PageSocket, SocketService } from './page-socket.js';
import { assertForwardable, forwardedHeaders } from './request-guards.js';
import { SocketSink } from './socket-sink.js';
import type { Visitor } from './visitor.js';

/** Enough for the logs of 50 pods with several containers, besides a screen's watches. */
const STREAMS_MAX = 256;
/** Includes requests that the page has already closed, which `STREAMS_MAX` does not. */
const UNANSWERED_MAX = 2 * STREAMS_MAX;
const ERROR_BYTES_MAX = 64 * 1024;

export class StreamMultiplexer implements SocketService {
  readonly #streams = new Map<number, SocketSink>();
  #unansweredCount = 0;

  constructor(
    private readonly socket: PageSocket,
    private readonly visitor: Visitor,
    private readonly backends: Pick<Backends, 'isProxied'>,
  ) {
    socket.send({ type: 'ready' });
  }

  onMessage(message: PageMessage): void {
    if (message.type === 'close') this.#streams.get(message.id)?.close();
    else if (message.type === 'ack') this.#streams.get(message.id)?.acknowledge(message.bytes);
    else if (message.type === 'open') this.#open(message.id, message.path, message.accept);
  }

  close(): void {
    for (const sink of this.#streams.values()) sink.close();
  }

  #open(id: number, target: string, accept = 'application/json, */*'): void {
    if (this.#streams.has(id)) throw new BadRequestError(`stream ${id} is already open`);
    if (this.#streams.size >= STREAMS_MAX || this.#unansweredCount >= UNANSWERED_MAX)
      return this.socket.sendError(id, new TooManyRequestsError(`a tab may have ${STREAMS_MAX} open streams`));
    const { backend } = this.visitor;
    const header = Buffer.alloc(4);
    header.writeUInt32BE(id);
    const sink = new SocketSink(this.socket, header, (isComplete) => {
      if (isComplete) this.socket.send({ type: 'end', id });
      else fail(new ServiceUnavailableError('the stream was interrupted'), true);
    });
    let auditId = auditIdOf({});
    const fail = (error: unknown, isReported = !sink.isClosed): void => {
      sink.close();
      if (isReported) this.socket.sendError(id, error, auditId);
    };
    this.#streams.set(id, sink);
    sink.onClose(() => this.#streams.delete(id));

    const run = async (): Promise<void> => {
      assertForwardable(target);
      if (/[^ -~]/.test(accept)) throw new BadRequestError('the Accept header is invalid');
      const headers = { ...forwardedHeaders({ accept }), 'audit-id': auditId };
      const onDisconnect = (fn: () => void): void => sink.onClose(fn);
      const live = this.backends.isProxied(target) ? { body: undefined, onDisconnect } : undefined;
      this.#unansweredCount++;
      const response = await backend
        .handle({ method: 'GET', target, headers, body: undefined, identity: undefined, live })
        .finally(() => this.#unansweredCount--);
      auditId = String(response.headers['audit-id'] ?? auditId);
      if (response.status >= 300) throw parseFailure(response.status, await readBody(response));
      if (!sink.isClosed) this.socket.send({ type: 'opened', id });
      sink.onClose(this.visitor.guard(target, fail));
      pipe(response, sink); // Even into a closed sink, so that the response releases what it holds.
    };
    run().catch(fail);
  }
}

function pipe(response: ApiResponse, sink: ResponseSink): void {
  if (response.run) return response.run(sink);
  if (response.onSent) sink.onClose(response.onSent);
  const chunks = chunksOf(response);
  const writeMore = (): void => {
    for (let next = chunks.next(); !next.done; next = chunks.next())
      if (!sink.write(next.value)) return sink.onDrain(writeMore);
    sink.end();
  };
  writeMore();
}

function* chunksOf({ body }: BodyResponse): Generator<Uint8Array> {
  for (const part of [body].flat())
    for (let start = 0; start < part.length; start += CHUNK_BYTES) yield part.subarray(start, start + CHUNK_BYTES);
}

/** Reads the beginning of an error response. */
function readBody(response: ApiResponse): Promise<Uint8Array> {
  return new Promise((resolve) => {
    const parts: Uint8Array[] = [];
    const send = (bytes: unknown): void => {
      parts.push(bytes as Uint8Array);
      if (sink.queuedBytes > ERROR_BYTES_MAX) sink.end();
    };
    const sink = new SocketSink({ send }, new Uint8Array(), () => resolve(Buffer.concat(parts)));
    pipe(response, sink);
  });
}
