/**
 * Handles one HTTP/2 request with Node's stream API. The compatibility API would add a fifth to the cost of a small
 * request.
 */
import { constants, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import { ServiceUnavailableError, type StatusError } from '../../schemas/errors.js';
import type { User } from '../access/user.js';
import type { ApiResponse, LiveRequest, RequestHandler, RequestHeaders } from '../api-request.js';
import { CHUNK_BYTES, errorResponse } from '../respond.js';
import { MethodNotAllowedError } from '../http-errors.js';
import { auditIdOf } from './audit-id.js';
import type { StreamingResponses } from './streaming-responses.js';
import { byteLength, largeResponses, whenSent } from './large-responses.js';
import { OverdueBodies } from './overdue-bodies.js';
import { PacedStarts } from './paced-starts.js';
import { exceedsBodyLimit, isProxied, readBody, tooLargeError } from './request-body.js';
import { wantsGzip } from './wants-gzip.js';
import { WritableSink } from './writable-sink.js';

const END_STREAM = 1;
const starts = new PacedStarts();
const ignore = () => undefined;
const overdue = new OverdueBodies<ServerHttp2Stream>((stream) => {
  refuse(stream, {}, new ServiceUnavailableError('the request was not received within a minute and was not processed'));
});

/**
 * Returns a flat list. Node copies a headers object into a slow dictionary and retains that for the stream's lifetime.
 */
function headersOf({ status, headers, flowHeaders }: ApiResponse, request: IncomingHttpHeaders): string[] {
  const list = [':status', String(status)];
  if (headers['audit-id'] === undefined) list.push('audit-id', auditIdOf(request));
  if (headers['cache-control'] === undefined) list.push('cache-control', 'no-cache, private');
  if (flowHeaders) list.push(...flowHeaders);
  for (const name in headers) {
    const value = headers[name];
    if (typeof value === 'string') list.push(name, value);
    else if (value !== undefined) for (const item of value) list.push(name, item);
  }
  return list;
}

/** For a large response, returns a promise that resolves when it has been sent. Otherwise returns undefined. */
function respond(
  stream: ServerHttp2Stream,
  request: IncomingHttpHeaders,
  answer: ApiResponse,
  endless?: StreamingResponses,
): Promise<void> | undefined {
  // The client has disconnected. A streamed response must still run, so that it sees the closed sink and cleans up.
  if (stream.destroyed) {
    answer.run?.(new WritableSink(stream));
    return undefined;
  }
  if (stream.headersSent) return undefined;
  const response = largeResponses.admit(answer);
  const headers = headersOf(response, request);
  if (response.run) {
    stream.respond(headers);
    endless?.add(stream);
    response.run(new WritableSink(stream));
    return undefined;
  }
  const { body } = response;
  const length = byteLength(body);
  if (length === 0 || request[':method'] === 'HEAD') {
    headers.push('content-length', String(length));
    stream.respond(headers, { endStream: true });
  } else if (wantsGzip(request['accept-encoding'], length, response.headers)) {
    headers.push('content-encoding', 'gzip', 'vary', 'Accept-Encoding');
    stream.respond(headers);
    return largeResponses.send(stream, body, true);
  } else {
    headers.push('content-length', String(length));
    stream.respond(headers);
    if (length <= CHUNK_BYTES) stream.end(body instanceof Uint8Array ? body : Buffer.concat(body as Uint8Array[]));
    else return largeResponses.send(stream, body);
  }
  return undefined;
}

function liveRequest(stream: ServerHttp2Stream, isWhole: boolean): LiveRequest {
  return { body: isWhole ? undefined : stream, onDisconnect: (fn) => void stream.once('close', fn) };
}

/** Never throws. */
export function exchangeH2(
  core: RequestHandler,
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  flags: number,
  identity: User | undefined,
  endless: StreamingResponses,
): void {
  stream.on('error', ignore); // The client disconnected or violated the protocol, and http2 has closed the stream.
  // CONNECT requests have no path.
  if (headers[':path'] === undefined) return refuse(stream, headers, new MethodNotAllowedError());
  const handle = (body: Uint8Array | undefined, live?: LiveRequest) => {
    const method = headers[':method'] as string;
    const target = headers[':path'] as string;
    const request = { method, target, headers: headers as RequestHeaders, body, identity, live };
    const answer = (response: ApiResponse) => whenSent(response, respond(stream, headers, response, endless));
    // A proxied pod may send a response that is not valid in HTTP/2.
    starts.begin(
      () =>
        void core
          .handle(request)
          .then(answer)
          .catch(() => stream.close(constants.NGHTTP2_INTERNAL_ERROR)),
    );
  };
  const isWhole = (flags & END_STREAM) !== 0;
  if (isProxied(core, headers[':path'] as string)) return handle(undefined, liveRequest(stream, isWhole));
  if (isWhole) return handle(undefined);
  if (exceedsBodyLimit(headers['content-length'])) return refuse(stream, headers, tooLargeError());
  const open = overdue.begin(stream);
  readBody(stream, (error, body) => {
    overdue.stop(open);
    if (error) refuse(stream, headers, error);
    else handle(body);
  });
}

function refuse(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, error: StatusError): void {
  void respond(stream, headers, errorResponse(error));
  stream.once('finish', () => stream.close(constants.NGHTTP2_NO_ERROR)); // The rest of the body is not read.
}
