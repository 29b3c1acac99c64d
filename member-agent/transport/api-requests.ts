/** Sends JSON requests to a Kubernetes API over kept-alive connections. */
import { once } from 'node:events';
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { buffer } from 'node:stream/consumers';
import { type Status, StatusError } from '../../schemas/errors.js';
import { parseExactly } from '../../schemas/json/slow-json.js';
import type { ApiEndpoint } from './api-endpoint.js';

/** Longer than the API server's own timeout, so that a request that is given up has had its outcome. */
const SILENCE_MS = 65_000;

export interface ApiCall {
  readonly body?: unknown;
  readonly contentType?: string;
  readonly signal?: AbortSignal;
  /** How long the connection may be silent. */
  readonly silenceMs?: number;
}

export class ApiRequests {
  readonly #agent = new https.Agent({ keepAlive: true, timeout: 30_000 });

  /** `beforeWrite` prevents a write by rejecting. */
  constructor(
    private readonly endpoint: ApiEndpoint,
    private readonly beforeWrite?: () => Promise<void>,
  ) {}

  async json<T>(method: string, path: string, call?: ApiCall): Promise<T> {
    return parseExactly((await buffer(await this.open(method, path, call))).toString()) as T;
  }

  /** Throws StatusError for an error response, and any other error if there is no response. */
  async open(method: string, path: string, call: ApiCall = {}): Promise<IncomingMessage> {
    const { url, tls, authorization } = await this.endpoint();
    if (method !== 'GET') await this.beforeWrite?.();
    const { contentType = 'application/json', signal, silenceMs: timeout = SILENCE_MS } = call;
    const body = call.body === undefined ? undefined : Buffer.from(JSON.stringify(call.body));
    const headers = {
      accept: 'application/json',
      'user-agent': 'troupe-federation',
      ...(authorization && { authorization }),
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
