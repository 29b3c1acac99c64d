/** Sends JSON requests to a Kubernetes API over kept-alive connections. */
import { once } from 'node:events';
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { buffer } from 'node:stream/consumers';
import { splitLines } from '../../schemas/encoding/split-lines.js';
import { type Status, StatusError } from '../../schemas/errors.js';
import { parseExactly } from '../../schemas/json/slow-json.js';
import type { ApiEndpoint } from './api-endpoint.js';
import type { ApiCall, ApiTransport, WatchEvent } from './api-transport.js';

/** Longer than the API server's own timeout, so that a request that is given up has had its outcome. */
const SILENCE_MS = 65_000;

interface HttpCall extends ApiCall {
  /** How long the connection may be silent. */
  readonly silenceMs?: number;
}

export class ApiRequests implements ApiTransport {
  readonly #agent = new https.Agent({ keepAlive: true, timeout: 30_000 });

  /** `beforeWrite` prevents a write by rejecting. */
  constructor(
    private readonly endpoint: ApiEndpoint,
    private readonly userAgent: string,
    private readonly beforeWrite?: () => Promise<void>,
  ) {}

  async json<T>(method: string, path: string, call?: HttpCall): Promise<T> {
    return parseExactly((await buffer(await this.open(method, path, call))).toString()) as T;
  }

  async watch(path: string, onEvent: (event: WatchEvent) => void, signal: AbortSignal): Promise<void> {
    // A connection that outlives the watch's own timeout was dropped silently.
    const silenceMs = (Number(/[?&]timeoutSeconds=(\d+)/.exec(path)?.[1] ?? 0) + 30) * 1_000;
    const response = await this.open('GET', path, { signal, silenceMs });
    try {
      for await (const line of splitLines(response.setEncoding('utf8'))) onEvent(parseExactly(line) as WatchEvent);
    } finally {
      response.destroy();
    }
  }

  /** Throws StatusError for an error response, and any other error if there is no response. */
  async open(method: string, path: string, call: HttpCall = {}): Promise<IncomingMessage> {
    const { url, tls, authorization, impersonation } = await this.endpoint();
    if (method !== 'GET') await this.beforeWrite?.();
    const { contentType = 'application/json', signal, silenceMs: timeout = SILENCE_MS } = call;
    const body = call.body === undefined ? undefined : Buffer.from(JSON.stringify(call.body));
    const headers = {
      accept: 'application/json',
      'user-agent': this.userAgent,
      ...(authorization && { authorization }),
      ...impersonation,
      ...(body && { 'content-type': contentType, 'content-length': body.length }),
    };
    const options = { method, headers, signal, timeout };
    const request = url.startsWith('https:')
      ? https.request(url + path, { ...options, ...tls, agent: this.#agent })
      : http.request(url + path, options);
    request.on('timeout', () => request.destroy(new Error('no response'))).on('error', () => {});
    request.end(body);
    const [response] = (await once(request, 'response').catch((error: Error) => {
      throw new Error(`failed to reach ${url}: ${error.message}`);
    })) as [IncomingMessage];
    if (response.statusCode! < 300) return response;
    throw await readStatusError(response);
  }

  close(): void {
    this.#agent.destroy();
  }
}

/** The body may be a Status or plain text. */
export async function readStatusError(response: IncomingMessage): Promise<StatusError> {
  const code = response.statusCode!;
  const text = (await buffer(response)).toString();
  try {
    const status = JSON.parse(text) as Status;
    if (typeof status.message === 'string') return StatusError.fromStatus({ ...status, code });
  } catch {
    // Plain text.
  }
  return new StatusError(code, '', text.trim().slice(0, 500) || `status ${code}`);
}
