/** Handles one HTTP/1.1 request. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import type { StatusError } from '../../schemas/errors.js';
import type { User } from '../access/user.js';
import type { ApiRequest, ApiResponse, LiveRequest, RequestHandler } from '../api-request.js';
import { CHUNK_BYTES, errorResponse } from '../respond.js';
import { auditIdOf } from './audit-id.js';
import type { StreamingResponses } from './streaming-responses.js';
import { withOwnLines } from './header-lines.js';
import { byteLength, largeResponses, whenSent } from './large-responses.js';
import { exceedsBodyLimit, isProxied, readBody, tooLargeError } from './request-body.js';
import { wantsGzip } from './wants-gzip.js';
import { WritableSink } from './writable-sink.js';

const ignore = () => undefined;
/** How long the rest of a rejected body is read and discarded. */
const DISCARD_MS = 5_000;

function apiRequest(message: IncomingMessage, body: Uint8Array | undefined, identity: User | undefined): ApiRequest {
  const headers = withOwnLines(message.headers, message.rawHeaders);
  return { method: message.method as string, target: message.url as string, headers, body, identity };
}

/** For a large response, returns a promise that resolves when it has been sent. Otherwise returns undefined. */
function respond(
  message: IncomingMessage,
  target: ServerResponse,
  answer: ApiResponse,
  endless?: StreamingResponses,
): Promise<void> | undefined {
  // The client has disconnected. A streamed response must still run, so that it sees the closed sink and cleans up.
  if (target.destroyed) {
    answer.run?.(new WritableSink(target));
    return undefined;
  }
  if (target.headersSent) return undefined;
  const response = largeResponses.admit(answer);
  const headers: Record<string, string | string[] | number> = {
    'audit-id': auditIdOf(message.headers),
    'cache-control': 'no-cache, private',
    ...response.headers,
  };
  const { flowHeaders = [] } = response;
  for (let i = 0; i < flowHeaders.length; i += 2) headers[flowHeaders[i]!] = flowHeaders[i + 1]!;
  if (response.run) {
    target.writeHead(response.status, headers);
    target.flushHeaders();
    endless?.add(target);
    response.run(new WritableSink(target));
    return undefined;
  }
  const { body } = response;
  const length = byteLength(body);
  if (wantsGzip(message.headers['accept-encoding'], length, response.headers) && message.method !== 'HEAD') {
    target.writeHead(response.status, { ...headers, 'content-encoding': 'gzip', vary: 'Accept-Encoding' });
    return largeResponses.send(target, body, true);
  }
  if (response.status !== 304) headers['content-length'] = length;
  target.writeHead(response.status, headers);
  if (length <= CHUNK_BYTES || message.method === 'HEAD')
    target.end(body instanceof Uint8Array ? body : Buffer.concat(body as Uint8Array[]));
  else return largeResponses.send(target, body);
  return undefined;
}

function liveRequest(message: IncomingMessage, target: ServerResponse): LiveRequest {
  const { 'content-length': length = '0', 'transfer-encoding': encoding } = message.headers;
  const body = length === '0' && encoding === undefined ? undefined : message;
  return { body, onDisconnect: (fn) => void target.once('close', fn) };
}

/**
 * Many clients read the response only after sending their whole body, and would miss it if the connection closed now.
 */
function discardRest(message: IncomingMessage): void {
  message.resume();
  const timer = setTimeout(() => message.socket.destroy(), DISCARD_MS);
  message.once('end', () => clearTimeout(timer));
  message.once('close', () => clearTimeout(timer));
}

/** Never throws. */
export function exchangeH1(
  core: RequestHandler,
  message: IncomingMessage,
  target: ServerResponse,
  identity: User | undefined,
  endless: StreamingResponses,
): void {
  message.on('error', ignore);
  target.on('error', ignore);
  const refuse = (error: StatusError) => {
    void respond(message, target, errorResponse(error));
    discardRest(message);
  };
  const handle = (body: Uint8Array | undefined, live?: LiveRequest) => {
    void core
      .handle({ ...apiRequest(message, body, identity), live })
      .then((response) => whenSent(response, respond(message, target, response, endless)))
      .catch(() => target.destroy()); // A proxied pod may send a response that is not valid HTTP.
  };
  if (isProxied(core, message.url as string)) return handle(undefined, liveRequest(message, target));
  if (exceedsBodyLimit(message.headers['content-length'])) return refuse(tooLargeError());
  if (message.method === 'GET' || message.method === 'HEAD') {
    message.resume();
    return handle(undefined);
  }
  readBody(message, (error, body) => (error ? refuse(error) : handle(body)));
}

/**
 * Passes an Upgrade request to the core. An error before the handshake is sent as a normal response, and the connection
 * is closed.
 */
export async function upgradeH1(
  core: RequestHandler,
  message: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  identity: User | undefined,
): Promise<void> {
  socket.on('error', ignore);
  try {
    await core.upgrade(apiRequest(message, undefined, identity), socket, head);
  } catch (error) {
    const { status, headers, body } = errorResponse(error);
    const bytes = body as Uint8Array;
    const lines = Object.entries({ ...headers, 'content-length': String(bytes.length), connection: 'close' }).map(
      ([name, value]) => `${name}: ${String(value)}`,
    );
    socket.end(Buffer.concat([Buffer.from(`HTTP/1.1 ${status} ${status}\r\n${lines.join('\r\n')}\r\n\r\n`), bytes]));
    socket.resume(); // Discards further input. Left unread, it could keep the connection open forever.
    socket.once('end', () => socket.destroy());
  }
}
