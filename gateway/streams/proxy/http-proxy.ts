/**
 * Proxies HTTP requests to nodes, pods and aggregated API servers, usually over a connection that a node agent opens.
 */
import { once } from 'node:events';
import {
  type ClientRequest,
  type IncomingMessage,
  request as httpRequest,
  validateHeaderName,
  validateHeaderValue,
} from 'node:http';
import type { Duplex, Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import type { Bus } from '../../../bus/bus.js';
import { startTls } from '../../../bus/dial/dial.js';
import { SharedSlots } from '../../../runtime/process/shared-slots.js';
import { connectTo } from '../../../runtime/services/destination.js';
import { InternalError, StatusError, TooManyRequestsError } from '../../../schemas/errors.js';
import { partyOf } from '../../access/user.js';
import type { ApiResponse, ResponseSink } from '../../api-request.js';
import type { ProxyCall, RequestProxy } from '../../proxy-port.js';
import { streamLimits } from '../stream-limits.js';
import { rewriteLinks } from './html-links.js';
import { linkThrough, requestHeaders, responseHeaders } from './proxied-headers.js';

/** Leaves time for a pod behind a site's slow link. */
const HANDSHAKE_MS = 30_000;

const ignore = () => {};

function unreachable(error: Error): StatusError {
  const reason = error instanceof StatusError ? (error.details?.causes?.[0]?.message ?? error.message) : error.message;
  return new StatusError(503, 'ServiceUnavailable', `error trying to reach service: ${reason}`);
}

export class HttpProxy implements RequestProxy {
  readonly #connections: SharedSlots;

  constructor(
    private readonly bus: Bus,
    connectionsMax: number = streamLimits.sessionsMax,
  ) {
    this.#connections = new SharedSlots(connectionsMax);
  }

  async pass(call: ProxyCall): Promise<ApiResponse> {
    const { request } = call;
    const gone = new AbortController();
    request.live?.onDisconnect(() => gone.abort());
    const sent = this.#begin(call, await this.#connect(call, gone.signal), {});
    gone.signal.addEventListener('abort', () => sent.destroy());
    const answer = new Promise<IncomingMessage>((resolve, reject) =>
      sent.once('response', resolve).on('error', reject),
    );
    if (request.live?.body)
      pipeline(request.live.body, sent).catch(ignore); // `answer` reports the error.
    else sent.end(request.body);
    return toApiResponse(
      call,
      await answer.catch((error: Error) => {
        throw unreachable(error);
      }),
    );
  }

  async upgrade(call: ProxyCall, socket: Duplex, head: Uint8Array): Promise<void> {
    const gone = new AbortController();
    socket.once('close', () => gone.abort());
    const backend = await this.#connect(call, gone.signal);
    if (socket.destroyed) return void backend.destroy();
    socket.once('close', () => backend.destroy());
    const { upgrade } = call.request.headers;
    const sent = this.#begin(call, backend, { connection: 'Upgrade', upgrade: String(upgrade) });
    const answer = new Promise<{ response: IncomingMessage; first?: Buffer }>((resolve, reject) => {
      sent.once('upgrade', (response, _socket, first) => resolve({ response, first }));
      sent.once('response', (response) => resolve({ response }));
      sent.on('error', (error) => reject(unreachable(error)));
    });
    sent.end();
    const { response, first } = await answer;
    checkHead(response);
    if (!first) return refuseAs(response, socket);
    socket.write(headOf(response));
    if (first.length > 0) socket.write(first);
    if (head.length > 0) backend.write(head);
    // The two pipelines add so many listeners to each end that Node would warn of a leak.
    for (const end of [socket, backend]) end.setMaxListeners(2 * end.getMaxListeners());
    // When the client has finished, the backend may still have input to read.
    const delivered = pipeline(socket, backend).then(() =>
      once(socket, 'close', { signal: AbortSignal.timeout(streamLimits.portDeliveryMs) }),
    );
    await Promise.race([delivered, pipeline(backend, socket)]).catch(ignore);
    socket.destroy();
  }

  /** `gone` aborts when the client disconnects. */
  async #connect({ target, user }: ProxyCall, gone: AbortSignal): Promise<Duplex> {
    const free = this.#connections.tryTake(user && partyOf(user));
    if (!free) throw new TooManyRequestsError('too many requests are being proxied, please try again later');
    try {
      const socket = await (target.dial?.() ?? connectTo(this.bus, target));
      socket.once('close', free);
      socket.on('error', ignore); // The reader of the socket gets the error as well.
      if (gone.aborted) socket.destroy();
      gone.throwIfAborted();
      if (!target.isTls) return socket;
      const tls = target.tls ?? { rejectUnauthorized: false };
      const signal = AbortSignal.any([gone, AbortSignal.timeout(HANDSHAKE_MS)]);
      // Node.js gives up a request whose socket has unread bytes, so the handshake must end first.
      return await startTls(socket, target.tls?.host ?? '', tls, signal);
    } catch (error) {
      free();
      throw unreachable(error as Error);
    }
  }

  #begin(call: ProxyCall, socket: Duplex, more: Record<string, string>): ClientRequest {
    const { method } = call.request;
    const headers = { ...requestHeaders(call), ...more };
    // Go accepts header lines that end in a bare LF, and Node only with this option. See `checkHead`.
    const parsing = { insecureHTTPParser: true };
    return httpRequest({
      createConnection: () => socket,
      method,
      path: call.path,
      headers,
      setHost: false,
      ...parsing,
    });
  }
}

/**
 * Repeats the checks that the lenient parser omits, so that a backend cannot forge a second response to our client.
 * Throws a 503 for invalid headers, and drops Content-Length beside Transfer-Encoding (RFC 9112, 6.3).
 */
function checkHead(response: IncomingMessage): void {
  const { rawHeaders, headers, statusMessage = '' } = response;
  try {
    validateHeaderValue('status line', statusMessage);
    for (let i = 0; i < rawHeaders.length; i += 2) {
      validateHeaderName(rawHeaders[i]!);
      validateHeaderValue(rawHeaders[i]!, rawHeaders[i + 1]!);
    }
  } catch (error) {
    response.destroy();
    throw unreachable(new Error(`malformed HTTP response: ${(error as Error).message}`));
  }
  if (headers['transfer-encoding'] !== undefined) delete headers['content-length'];
}

/** Relays the target's error response and closes the connection. Throws InternalError if the status is below 400. */
async function refuseAs(response: IncomingMessage, socket: Duplex): Promise<void> {
  const { statusCode = 0 } = response;
  if (statusCode < 400) {
    response.destroy();
    throw new InternalError(`invalid upgrade response: status code ${statusCode}`);
  }
  socket.write(headOf(response));
  await pipeline(response, socket).catch(ignore);
}

function headOf({ statusCode, statusMessage, rawHeaders, headers }: IncomingMessage): string {
  const dropped = headers['transfer-encoding'] === undefined ? [] : ['transfer-encoding', 'content-length'];
  const lines = [`HTTP/1.1 ${statusCode} ${statusMessage}`];
  for (let i = 0; i < rawHeaders.length; i += 2) {
    if (!dropped.includes(rawHeaders[i]!.toLowerCase())) lines.push(`${rawHeaders[i]}: ${rawHeaders[i + 1]}`);
  }
  return `${lines.join('\r\n')}\r\n\r\n`;
}

function toApiResponse(call: ProxyCall, response: IncomingMessage): ApiResponse {
  checkHead(response);
  const headers = responseHeaders(call, response.headers);
  const { statusCode: status = 0 } = response;
  if (status < 200 || status > 599) {
    response.destroy();
    throw unreachable(new Error(`the server responded with status code ${status}`));
  }
  const encoding = headers['content-encoding'];
  const isPage = /^text\/html\b/i.test(String(headers['content-type'])) && headers['location'] === undefined;
  if (!isPage || call.request.method === 'HEAD' || (encoding !== undefined && encoding !== 'gzip'))
    return { status, headers, run: (sink) => copyBody(response, response, sink) };
  const { 'content-length': _length, 'content-encoding': _encoding, ...others } = headers;
  const page = encoding === 'gzip' ? response.pipe(createGunzip()) : response;
  return { status, headers: others, run: (sink) => copyPage(call, response, page, sink) };
}

/** Copies with back-pressure. Aborts if the target's response is truncated, so that it does not look complete. */
function copyBody(response: IncomingMessage, body: Readable, sink: ResponseSink): void {
  sink.onClose(() => response.destroy());
  body.on('data', (chunk: Buffer) => {
    if (sink.write(chunk)) return;
    body.pause();
    sink.onDrain(() => body.resume());
  });
  body.once('end', () => sink.end());
  for (const stream of new Set([response, body])) stream.once('error', () => sink.abort());
  response.once('close', () => response.complete || sink.abort());
}

/** Buffers an HTML page and rewrites its links. A page larger than `pageBytesMax` is passed through unchanged. */
function copyPage(call: ProxyCall, response: IncomingMessage, page: Readable, sink: ResponseSink): void {
  const chunks: Buffer[] = [];
  let length = 0;
  const collect = (chunk: Buffer) => {
    chunks.push(chunk);
    length += chunk.length;
    if (length <= streamLimits.pageBytesMax) return;
    page.off('data', collect).off('end', finish);
    for (const kept of chunks) sink.write(kept);
    copyBody(response, page, sink);
  };
  const finish = () => {
    const html = Buffer.concat(chunks).toString('latin1'); // Preserves any charset, since tags and links are ASCII.
    sink.write(
      Buffer.from(
        rewriteLinks(html, (link) => linkThrough(call, link)),
        'latin1',
      ),
    );
    sink.end();
  };
  sink.onClose(() => response.destroy());
  for (const stream of new Set([response, page])) stream.once('error', () => sink.abort());
  page.on('data', collect).once('end', finish);
  response.once('close', () => response.complete || sink.abort());
}
