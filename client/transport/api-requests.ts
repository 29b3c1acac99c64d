/** Sends JSON requests to a Kubernetes API, retries them, and reports the server's warnings. */
import type { IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { type Clock, ForegroundClock, sleep } from '../../runtime/process/clock.js';
import { splitLines } from '../../schemas/encoding/split-lines.js';
import { StatusError } from '../../schemas/errors.js';
import { parseExactly } from '../../schemas/json/slow-json.js';
import { ApiConnections, ConnectionError, type RawRequest } from './api-connections.js';
import type { ApiAccess, ApiEndpoint } from './api-endpoint.js';
import type { ApiCall, ApiTransport, WatchEvent } from './api-transport.js';
import { readStatusError, warningsOf } from './read-response.js';
import { type RetryPolicy, retryDelayMs } from './retry-rules.js';

/** Longer than the API server's own timeout, so that a request that is given up has had its outcome. */
const SILENCE_MS = 65_000;
/** How many warnings are remembered in order not to repeat them. */
const WARNINGS_MAX = 1_000;

export interface HttpCall extends ApiCall {
  /** The default is `application/json`. */
  readonly accept?: string | undefined;
  /** How long the connection may be silent. Zero means forever. */
  readonly silenceMs?: number;
  readonly retry?: RetryPolicy;
  /** For a request that the user has not asked for. */
  readonly ignoresWarnings?: boolean;
}

export interface RequestSettings {
  /** The default is `standard`. */
  readonly retry?: RetryPolicy;
  /** Called once for each distinct warning. */
  readonly onWarning?: ((text: string) => void) | undefined;
  /** Called before each attempt. It prevents the write by rejecting. */
  readonly beforeWrite?: () => Promise<void>;
  readonly clock?: Clock;
}

/** Requests throw StatusError for an error response, and ConnectionError if there is no response. */
export class ApiRequests implements ApiTransport {
  readonly connections = new ApiConnections();
  readonly #warned = new Set<string>();
  #closing = new AbortController();

  constructor(
    readonly endpoint: ApiEndpoint,
    readonly userAgent: string,
    private readonly settings: RequestSettings = {},
  ) {}

  json<T>(method: string, path: string, call: HttpCall = {}): Promise<T> {
    return this.#request(method, path, call, async (response, { url }) => {
      if (response.statusCode! >= 300) throw await readStatusError(response);
      const body = await buffer(response).catch((error: Error) => {
        throw new ConnectionError(url, error);
      });
      return parseExactly(body.toString()) as T;
    });
  }

  async watch(path: string, onEvent: (event: WatchEvent) => void, signal: AbortSignal, accept?: string): Promise<void> {
    // A connection that outlives the watch's own timeout was dropped silently.
    const silenceMs = (Number(/[?&]timeoutSeconds=(\d+)/.exec(path)?.[1] ?? 0) + 30) * 1_000;
    const response = await this.open('GET', path, { signal, silenceMs, accept });
    try {
      if (response.statusCode! >= 300) throw await readStatusError(response);
      for await (const line of splitLines(response.setEncoding('utf8'))) onEvent(parseExactly(line) as WatchEvent);
    } finally {
      response.destroy();
    }
  }

  /** Returns the response as a stream. A redirect is not followed. */
  open(method: string, path: string, call: HttpCall = {}): Promise<IncomingMessage> {
    return this.#request(method, path, call, async (response) => response);
  }

  /** Fails the requests that are in progress. */
  close(): void {
    this.#closing.abort();
    this.#closing = new AbortController();
    this.connections.close();
  }

  async #request<T>(
    method: string,
    path: string,
    call: HttpCall,
    read: (response: IncomingMessage, access: ApiAccess) => Promise<T>,
  ): Promise<T> {
    const { clock = new ForegroundClock(), retry = 'standard', beforeWrite } = this.settings;
    const signals = [this.#closing.signal, ...(call.signal ? [call.signal] : [])];
    const raw = this.#rawRequest(method, path, call);
    const startMs = clock.monotonic();
    for (let retries = 0, pausedMs = 0; ; retries++) {
      const access = await this.endpoint();
      if (method !== 'GET') await beforeWrite?.();
      if (retries > 0) call.beforeRetry?.();
      let response: IncomingMessage | undefined;
      try {
        response = await this.connections.send(access, raw);
        if (!call.ignoresWarnings) for (const text of warningsOf(response)) this.#warn(text);
        if (response.statusCode! >= 400) throw await readStatusError(response);
        return await read(response, access);
      } catch (error) {
        const code = codeOf(error);
        if (code === 401 && retries === 0 && areRenewed(access, await this.endpoint())) continue;
        const spent = { retries, pausedMs, elapsedMs: clock.monotonic() - startMs };
        const retryAfter = response?.headers['retry-after'];
        const delayMs = retryDelayMs(call.retry ?? retry, { method, code, retryAfter, ...spent });
        if (delayMs === undefined) throw error;
        pausedMs += delayMs;
        await sleep(clock, delayMs, AbortSignal.any(signals)).catch(() => {
          throw error;
        });
      }
    }
  }

  #rawRequest(method: string, path: string, call: HttpCall): RawRequest {
    const { accept = 'application/json', contentType = 'application/json', signal, silenceMs = SILENCE_MS } = call;
    // With a string as the body, Node would encode the bytes of the headers again.
    const body = call.body === undefined ? undefined : Buffer.from(JSON.stringify(call.body));
    const headers = { accept, 'user-agent': this.userAgent, ...(body && { 'content-type': contentType }) };
    const { pathname, search } = new URL(`http://server${path}`); // Escapes what a request line cannot hold.
    return { method, target: pathname + search, headers, body, signal, silenceMs };
  }

  #warn(text: string): void {
    if (this.#warned.has(text)) return;
    if (this.#warned.size === WARNINGS_MAX) this.#warned.clear();
    this.#warned.add(text);
    this.settings.onWarning?.(text);
  }
}

function codeOf(error: unknown): number | string | undefined {
  if (error instanceof ConnectionError) return error.cause.code;
  return error instanceof StatusError ? error.code : undefined;
}

const areRenewed = (before: ApiAccess, now: ApiAccess): boolean =>
  before.authorization !== now.authorization || before.tls.cert !== now.tls.cert;
