/**
 * A client that behaves like client-go: it uses HTTP/2 to one gateway at a time, switches if that is unreachable, and
 * never retries a request that may have taken effect.
 */
import { readFileSync } from 'node:fs';
import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from 'node:http2';
import { setTimeout as pause } from 'node:timers/promises';
import { parse } from 'yaml';
import { eventually } from '../deadlines.js';

export interface Endpoint {
  readonly url: string;
  readonly ca: Buffer;
  readonly cert: Buffer;
  readonly key: Buffer;
}

// biome-ignore lint/suspicious/noExplicitAny: whatever was answered, which the checks look into
export type Json = any;

/**
 * refused: nothing was sent, or the server reported that it did not process the request. lost: the connection closed
 * before the response.
 */
export type Answer =
  | { readonly kind: 'answered'; readonly code: number; readonly body: Json; readonly retryAfter: string | undefined }
  | { readonly kind: 'refused'; readonly why: string }
  | { readonly kind: 'lost'; readonly why: string };

/** Longer than the server takes for any response. */
const patienceMs = 75_000;
const watchPatienceMs = 400_000;

export function endpointOf(kubeconfig: string): Endpoint {
  const { clusters, users } = parse(readFileSync(kubeconfig, 'utf8'));
  const bytes = (data: string) => Buffer.from(data, 'base64');
  const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
  const { 'client-certificate-data': cert, 'client-key-data': key } = users[0].user;
  return { url: server, ca: bytes(ca), cert: bytes(cert), key: bytes(key) };
}

export class ApiClient {
  #session: ClientHttp2Session | undefined;

  constructor(readonly endpoint: Endpoint) {}

  /** `bodyAfterMs` is the delay between sending the headers and the body. */
  async request(
    method: string,
    path: string,
    body?: object,
    type = 'application/json',
    bodyAfterMs = 0,
  ): Promise<Answer> {
    const stream = this.#open({ ':method': method, ':path': path, ...(body && { 'content-type': type }) });
    if (!stream) return { kind: 'refused', why: 'no session' };
    const answer = answerOf(stream, patienceMs);
    if (bodyAfterMs > 0) await pause(bodyAfterMs);
    stream.end(body ? JSON.stringify(body) : undefined);
    return answer;
  }

  /** Delivers events as they arrive. Resolves with how the stream ended, which may be an error response. */
  async watch(
    path: string,
    onEvent: (event: { type: string; object: Json }) => void,
    signal: AbortSignal,
  ): Promise<Answer> {
    const stream = this.#open({ ':method': 'GET', ':path': path });
    if (!stream) return { kind: 'refused', why: 'no session' };
    stream.end();
    const abort = () => stream.close(constants.NGHTTP2_CANCEL);
    signal.addEventListener('abort', abort);
    try {
      return await answerOf(stream, watchPatienceMs, onEvent);
    } finally {
      signal.removeEventListener('abort', abort);
    }
  }

  close(): void {
    this.#session?.destroy();
    this.#session = undefined;
  }

  #open(headers: Record<string, string>): ClientHttp2Stream | undefined {
    try {
      return this.#live().request({ accept: 'application/json', ...headers }, { endStream: false });
    } catch {
      this.#session = undefined; // The session closed between the check and the request.
      return undefined;
    }
  }

  #live(): ClientHttp2Session {
    const present = this.#session;
    if (present && !present.closed && !present.destroyed) return present;
    const { url, ...identity } = this.endpoint;
    const session = connect(url, { ...identity, settings: { enablePush: false } });
    const forget = () => {
      if (this.#session === session) this.#session = undefined;
    };
    session.on('error', forget).on('close', forget).on('goaway', forget);
    this.#session = session;
    return session;
  }
}

function answerOf(
  stream: ClientHttp2Stream,
  timeoutMs: number,
  onEvent?: (event: { type: string; object: Json }) => void,
): Promise<Answer> {
  return new Promise((resolve) => {
    let code = 0;
    let retryAfter: string | undefined;
    let text = '';
    let why = '';
    let isWhole = false;
    const late = setTimeout(() => {
      why = `no answer within ${timeoutMs / 1_000} s`;
      stream.close(constants.NGHTTP2_CANCEL);
    }, timeoutMs);
    stream.setEncoding('utf8');
    stream.on('response', (headers) => {
      code = Number(headers[':status']);
      retryAfter = headers['retry-after'] as string | undefined;
    });
    stream.on('data', (chunk: string) => {
      text += chunk;
      if (onEvent && code === 200) text = eachLine(text, onEvent);
    });
    stream.on('end', () => (isWhole = true));
    stream.on('error', (error) => (why ||= error.message));
    stream.on('close', () => {
      clearTimeout(late);
      resolve(outcome());
    });
    const outcome = (): Answer => {
      if (isWhole && code !== 0 && stream.rstCode === constants.NGHTTP2_NO_ERROR)
        return { kind: 'answered', code, body: parsed(text), retryAfter };
      const isUntouched = stream.rstCode === constants.NGHTTP2_REFUSED_STREAM || /ECONNREFUSED/.test(why);
      return { kind: isUntouched ? 'refused' : 'lost', why: why || `stream ended (${stream.rstCode})` };
    };
  });
}

function eachLine(text: string, onEvent: (event: { type: string; object: Json }) => void): string {
  const lines = text.split('\n');
  const rest = lines.pop()!;
  for (const line of lines) if (line !== '') onEvent(JSON.parse(line));
  return rest;
}

function parsed(text: string): Json {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Retries the request until it succeeds. */
export const succeeded = (send: () => Promise<Answer>): Promise<{ readonly body: Json }> =>
  eventually(
    async () => {
      const answer = await send();
      if (answer.kind === 'answered' && answer.code < 300) return answer;
      throw new Error(`no answer: ${JSON.stringify(answer)}`);
    },
    { withinMs: 60_000, everyMs: 200 },
  );
