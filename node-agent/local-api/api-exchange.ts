/** Serves one request of a pod: from a gateway if one is reachable, and otherwise from the cache. */
import { once } from 'node:events';
import { ServerResponse } from 'node:http';
import type { ClientHttp2Session, ClientHttp2Stream, Http2ServerRequest, Http2ServerResponse } from 'node:http2';
import { constants, type IncomingHttpHeaders, type OutgoingHttpHeaders } from 'node:http2';
import { PassThrough } from 'node:stream';
import type { Clock } from '../../runtime/process/clock.js';
import { BadRequestError, StatusError } from '../../schemas/errors.js';
import { type ApiRead, parseRead } from './api-read.js';
import type { EnrolledPods } from './enrolled-pods.js';
import { forwardedHeaders, withVersion } from './forwarded-headers.js';
import type { GatewaySession } from './gateway-session.js';
import { type LocalResponse, offlineResponse, statusResponse } from './offline-response.js';
import type { CacheKey, ResponseCache } from './response-cache.js';
import { isJson, type ResponseRecorder } from './response-recorder.js';
import { WatchRecorder } from './watch-recorder.js';

/** The API server's shortest default timeout. */
const WATCH_SECONDS = 1_800;

export interface ExchangeDependencies {
  readonly clock: Clock;
  readonly enrolled: EnrolledPods;
  readonly cache: ResponseCache;
  readonly recorder: ResponseRecorder;
  readonly gateway: GatewaySession;
  /** The UIDs of the pods at the client's address. */
  readonly uids: () => readonly string[];
}

type Body = AsyncIterable<string | Buffer> | Iterable<string | Buffer>;

export class ApiExchange {
  readonly #token: string | undefined;
  /** Undefined unless the request acts as the service account of a pod at the client's address. */
  readonly #caller: { readonly uid: string; readonly account: string; readonly isRejected: boolean } | undefined;
  readonly #read: ApiRead | undefined;
  readonly #key: CacheKey | undefined;
  readonly #isWrite: boolean;
  readonly #finished = new AbortController();

  constructor(
    private readonly deps: ExchangeDependencies,
    private readonly request: Http2ServerRequest,
    private readonly response: Http2ServerResponse,
  ) {
    const { method, url, headers } = request;
    const token = (this.#token = /^bearer (\S+)$/i.exec(headers.authorization ?? '')?.[1]);
    const isImpersonating = Object.keys(headers).some((name) => name.startsWith('impersonate-'));
    for (const uid of token === undefined || isImpersonating ? [] : deps.uids()) {
      const found = deps.enrolled.findAccount(uid, token!);
      if (found) this.#caller = { uid, ...found };
    }
    this.#isWrite = !['GET', 'HEAD', 'OPTIONS'].includes(method);
    const read = (this.#read = method === 'GET' || this.#isWrite ? parseRead(url, headers.accept) : undefined);
    this.#key = read && this.#caller && { account: this.#caller.account, path: read.path, variant: read.variant };
    response.once('close', () => this.#finished.abort());
  }

  /** Rejects if the response cannot be completed. */
  async run(): Promise<void> {
    const session = await this.deps.gateway.connect().catch((error: Error) => error);
    if (this.#finished.signal.aborted) return;
    if (session instanceof Error) return this.#respondOffline(session.message);
    const [key, read] = [this.#key, this.#read];
    const watch = key && read?.watch && !this.#isWrite ? new WatchRecorder(this.deps.cache, key, read) : undefined;
    const stream = this.#forward(session, watch);
    if (stream instanceof StatusError) return this.#respond(statusResponse(stream));
    const body = bodyOf(stream);
    const head = await new Promise<IncomingHttpHeaders | undefined>((resolve) =>
      stream.once('response', resolve).once('close', () => resolve(undefined)),
    );
    if (this.#finished.signal.aborted) return;
    if (head) return this.#relay(head, body, watch);
    if (!this.#isWrite) return this.#respondOffline('the connection was lost');
    // Without Retry-After, because client-go would repeat a write that may have been applied.
    const message = 'the node lost its connection to the control plane; the write may or may not have been applied';
    return this.#respond(statusResponse(new StatusError(503, 'ServiceUnavailable', message)));
  }

  #forward(session: ClientHttp2Session, watch: WatchRecorder | undefined): ClientHttp2Stream | StatusError {
    const { request, deps } = this;
    const headers = forwardedHeaders(request);
    if (watch) delete headers['accept-encoding'];
    if (watch?.earlierVersion !== undefined) headers[':path'] = withVersion(request.url, watch.earlierVersion);
    // The node needs the body even if the client has it.
    if (this.#key && !this.#isWrite && !deps.cache.get(this.#key)) delete headers['if-none-match'];
    const hasBody =
      request.httpVersionMajor === 2
        ? !request.stream.endAfterHeaders
        : 'content-length' in request.headers || 'transfer-encoding' in request.headers;
    try {
      const stream = deps.gateway.request(session, headers, { endStream: !hasBody, signal: this.#finished.signal });
      if (hasBody) request.pipe(stream);
      return stream;
    } catch (error) {
      return new BadRequestError(`failed to forward the request: ${(error as Error).message}`);
    }
  }

  async #relay(
    head: IncomingHttpHeaders,
    received: AsyncIterable<Buffer>,
    watch: WatchRecorder | undefined,
  ): Promise<void> {
    const status = Number(head[':status']);
    this.#recordVerdict(status);
    const [key, read] = [this.#key, this.#read];
    let body = received;
    if (status === 200 && watch && isJson(head)) body = watch.record(body);
    else if (status === 200 && key && read && this.#isCurrentState(key, read))
      body = this.deps.recorder.record(key, read, head, body);
    await this.#send(status, Object.fromEntries(Object.entries(head).filter(([name]) => name !== ':status')), body);
    this.response.end();
  }

  /** The result of an update replaces a cached copy, so that a pod reads its own writes. */
  #isCurrentState(key: CacheKey, { watch, isExact, isCollection }: ApiRead): boolean {
    if (!this.#isWrite) return !watch && !isExact;
    return ['PUT', 'PATCH'].includes(this.request.method) && !isCollection && this.deps.cache.get(key) !== undefined;
  }

  #recordVerdict(status: number): void {
    const [caller, key, { method, url }] = [this.#caller, this.#key, this.request];
    if (!caller) return;
    if (caller.isRejected ? status < 300 : status === 401)
      this.deps.enrolled.setRejected(caller.uid, this.#token!, !caller.isRejected);
    const isDeleted = method === 'DELETE' && status < 300 && !this.#read?.isCollection && !url.includes('dryRun');
    if (key && (isDeleted || (!this.#isWrite && [401, 403, 404].includes(status))))
      this.deps.cache.removeWhere(({ account, path }) => account === key.account && path === key.path);
  }

  async #respondOffline(cause: string): Promise<void> {
    const { cache, clock, gateway } = this.deps;
    const [read, isWrite] = [this.#read, this.#isWrite];
    // Anonymous clients may read the version and the health endpoints.
    const isAnonymous = this.request.headers.authorization === undefined && this.request.url.startsWith('/api');
    const caller = isAnonymous || this.#caller?.isRejected ? 'unauthenticated' : this.#caller ? 'known' : 'unknown';
    const cached = this.#key && cache.get(this.#key);
    const local = offlineResponse({ cause, isWrite, caller, read, cached, nowMs: clock.now() });
    if (local.status !== 200 || !read?.watch) return this.#respond(local);
    // The watch stays quiet until it can be resumed. The client then continues from the last version that it received.
    await this.#send(local.status, local.headers, local.body);
    const timer = clock.after((read.watch.timeoutSeconds || WATCH_SECONDS) * 1_000, () => this.#finished.abort());
    await gateway.waitForGateway(this.#finished.signal);
    timer.cancel();
    this.response.end();
  }

  async #respond({ status, headers, body }: LocalResponse): Promise<void> {
    this.request.unpipe().resume();
    await this.#send(status, headers, body);
    this.response.end();
  }

  /** Sends the head at once, because a watch may have no event for a long time. */
  async #send(status: number, headers: OutgoingHttpHeaders, body: Body): Promise<void> {
    const { response } = this;
    response.writeHead(status, headers);
    if (response instanceof ServerResponse) response.flushHeaders();
    for await (const piece of body)
      if (!response.write(piece)) await once(response, 'drain', { signal: this.#finished.signal });
  }
}

/** Fails unless the response is complete. An HTTP/2 stream cannot be iterated once its last frame has arrived. */
function bodyOf(stream: ClientHttp2Stream): AsyncIterable<Buffer> {
  const body = stream.pipe(new PassThrough(), { end: false }).on('error', () => {});
  stream.once('end', () => stream.rstCode === constants.NGHTTP2_NO_ERROR && body.end());
  stream.once('close', () => body.writableEnded || body.destroy(new Error('the response was cancelled')));
  return body;
}
