/** Makes one gRPC call over an HTTP/2 session. */
import { type ClientHttp2Session, type ClientHttp2Stream, constants } from 'node:http2';
import { Frames, framed } from './frames.js';
import { GrpcError, grpcCode } from './grpc-error.js';
import { decode, encode, type Fields, type Message } from './protobuf.js';

/** A method of a gRPC service: its path and the field tables of its request and reply. */
export interface Method<Q extends Fields, A extends Fields> {
  readonly path: string;
  readonly request: Q;
  readonly reply: A;
  /** Headers that every call sends. */
  readonly metadata?: Readonly<Record<string, string>>;
  /** Replaces the usual limit of 4 MiB. */
  readonly replyBytesMax?: number;
}

interface Call<Q extends Fields, A extends Fields> {
  readonly method: Method<Q, A>;
  readonly request: Message<Q>;
  readonly onMessage: (message: Message<A>) => void;
  /** The timeout sent to the server in `grpc-timeout`. The caller enforces it locally through `signal`. */
  readonly deadlineMs?: number | undefined;
}

/**
 * Passes each reply message to `onMessage` and resolves when the server finishes with status OK. Throws GrpcError, or
 * the abort reason of `signal`.
 */
export async function callOver<Q extends Fields, A extends Fields>(
  session: ClientHttp2Session,
  { method, request, onMessage, deadlineMs }: Call<Q, A>,
  signal?: AbortSignal,
): Promise<void> {
  const body = framed(encode(method.request, request));
  const stream = session.request({
    ...method.metadata,
    ':method': 'POST',
    ':path': method.path,
    'content-type': 'application/grpc',
    te: 'trailers',
    ...(deadlineMs === undefined ? {} : { 'grpc-timeout': timeoutText(deadlineMs) }),
  });
  stream.end(body);
  try {
    await waitForEnd(
      stream,
      new Frames(method.replyBytesMax),
      (bytes) => onMessage(decode(method.reply, bytes)),
      signal,
    );
  } finally {
    stream.destroy();
  }
}

/** The header's number has at most eight digits. */
const timeoutText = (ms: number): string =>
  ms < 1e8 - 1 ? `${Math.ceil(ms)}m` : `${Math.min(1e8 - 1, Math.ceil(ms / 1_000))}S`;

/** A stream that closes without a status is reported as Unavailable: the outcome of the call is unknown. */
function waitForEnd(
  stream: ClientHttp2Stream,
  frames: Frames,
  onMessage: (bytes: Buffer) => void,
  signal?: AbortSignal,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const cancel = () => {
      reject(signal?.reason as Error);
      stream.close(constants.NGHTTP2_CANCEL);
    };
    signal?.addEventListener('abort', cancel, { once: true });
    let [status, text] = ['', ''];
    const note = (headers: Record<string, unknown>) => {
      const { 'grpc-status': code, 'grpc-message': grpcMessage } = headers;
      if (typeof code === 'string') status = code;
      if (typeof grpcMessage === 'string') text = grpcMessage;
    };
    stream.on('response', note);
    stream.on('trailers', note);
    stream.on('data', (piece: Buffer) => {
      try {
        for (const message of frames.add(piece)) onMessage(message);
      } catch (error) {
        stream.destroy(new GrpcError(grpcCode.internal, (error as Error).message));
      }
    });
    stream.on('error', (error: Error) => reject(error instanceof GrpcError ? error : brokenBy(error)));
    stream.on('close', () => {
      signal?.removeEventListener('abort', cancel);
      if (status === '0') resolve();
      else if (status === '') reject(new GrpcError(grpcCode.unavailable, 'the connection was closed'));
      else reject(new GrpcError(Number(status), percentDecode(text)));
    });
  });
}

/** When a connection attempt fails, Node wraps the underlying error in `cause`. */
function brokenBy(error: Error): GrpcError {
  const cause = error.cause instanceof Error ? error.cause : error;
  return new GrpcError(grpcCode.unavailable, cause.message, { cause });
}

/** Percent-decodes `grpc-message`. Tolerates malformed escapes and invalid UTF-8. */
const percentDecode = (message: string): string =>
  Buffer.from(
    message.replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16))),
    'latin1',
  ).toString();
