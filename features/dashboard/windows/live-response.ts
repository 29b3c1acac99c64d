/**
 * Serves a computed value: once as JSON or, with `watch=true`, as JSON lines that keep it current. A stream is
 * authorized again before anything is sent after a change of roles, and ends if the outcome differs.
 */
import { sleep } from '../../../runtime/process/clock.js';
import type { ResourceCache } from '../../../runtime/views/resource-cache.js';
import { InternalError, StatusError } from '../../../schemas/errors.js';
import type { ApiResponse, ResponseSink } from '../../../gateway/api-request.js';
import { SearchSlots } from '../../../gateway/node-queries/search-slots.js';
import type { QueryCall } from '../../../gateway/node-queries/query-call.js';
import type { GatewayDependencies } from '../../../gateway/resource-call.js';
import { jsonResponse } from '../../../gateway/respond.js';
import { accessCaches } from './list-scope.js';

/** Returns the whole value first, then what has changed since the previous call, or undefined if nothing has. */
export type NextLine = () => Promise<object | undefined>;

export interface LiveValue {
  /** The stream ends when one of these is no longer updated. */
  readonly caches: readonly ResourceCache[];
  open(onChange: () => void, closed: AbortSignal): NextLine;
  /** Calls `end` when the client must ask again. Returns a function that unsubscribes. */
  readonly onOutdated?: (end: () => void) => () => void;
}

export interface LiveQuery<Access> {
  /** Returns what the user may see, as JSON data. Throws ForbiddenError. */
  authorize(call: QueryCall): Promise<Access>;
  prepare(access: Access): Promise<LiveValue>;
}

const PAUSE_MS_MIN = 250;
/** A value that takes long to compute is sent less often, but at least this often. */
const PAUSE_MS_MAX = 1_000;
/** Load balancers close connections that are silent for a minute. Webhook authorizers are also asked this often. */
const KEEP_ALIVE_MS = 25_000;
/** Like a watch, a stream ends after a while, so that its client is authenticated again. */
const LIFETIME_MS = 1_800_000;
const HEADERS = { 'content-type': 'application/x-ndjson', 'x-content-type-options': 'nosniff' };

const slotsByGateway = new WeakMap<GatewayDependencies, SearchSlots>();
const accessVersion = (deps: GatewayDependencies): string =>
  accessCaches(deps)
    .map(({ resourceVersion }) => resourceVersion)
    .join();

export async function serveLive<Access>(call: QueryCall, query: LiveQuery<Access>): Promise<ApiResponse> {
  const { deps, attributes, request } = call;
  let authorizedAt = accessVersion(deps);
  const access = await query.authorize(call);
  const value = await query.prepare(access);
  const slots = slotsByGateway.get(deps) ?? new SearchSlots(2_048, 256, 'windows');
  slotsByGateway.set(deps, slots);
  slots.check(attributes.user);
  const closed = new AbortController();
  const open = (onChange: () => void): NextLine => {
    closed.signal.addEventListener('abort', slots.take(attributes.user));
    return value.open(onChange, closed.signal);
  };
  if (!call.query.boolean('watch')) {
    try {
      return jsonResponse(200, await open(() => {})());
    } finally {
      closed.abort();
    }
  }
  const isStillAuthorized = async (isForced: boolean): Promise<boolean> => {
    if (!isForced && authorizedAt === accessVersion(deps)) return true;
    authorizedAt = accessVersion(deps);
    const now = await query.authorize({ ...call, request: { ...request, audit: undefined } });
    return JSON.stringify(now) === JSON.stringify(access);
  };
  const run = (sink: ResponseSink) => void new LiveStream(deps, sink, closed).run(value, open, isStillAuthorized);
  return { status: 200, headers: { ...HEADERS }, run };
}

class LiveStream {
  #wake = Promise.withResolvers<void>();
  #isKeepAliveDue = false;

  constructor(
    private readonly deps: GatewayDependencies,
    private readonly sink: ResponseSink,
    private readonly closed: AbortController,
  ) {}

  /** Never rejects. */
  async run(
    value: LiveValue,
    open: (onChange: () => void) => NextLine,
    isStillAuthorized: (isForced: boolean) => Promise<boolean>,
  ): Promise<void> {
    const { clock, logger } = this.deps;
    const { signal } = this.closed;
    try {
      this.#follow(value);
      signal.throwIfAborted();
      const next = open(() => this.#wake.resolve());
      while (!signal.aborted) {
        const [startedMs, isKeepAlive] = [clock.monotonic(), this.#isKeepAliveDue];
        this.#wake = Promise.withResolvers();
        this.#isKeepAliveDue = false;
        const line = await next();
        if (!(await isStillAuthorized(isKeepAlive))) break;
        const pauseMs = Math.min(Math.max(PAUSE_MS_MIN, clock.monotonic() - startedMs), PAUSE_MS_MAX);
        if (line || isKeepAlive) await this.#write(line ? JSON.stringify(line) : '');
        await sleep(clock, pauseMs, signal);
        await this.#wake.promise;
      }
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof StatusError)) logger.error({ error }, 'window failed unexpectedly');
      const status = (error instanceof StatusError ? error : new InternalError('unexpected error')).toStatus();
      this.sink.write(Buffer.from(`${JSON.stringify(status)}\n`));
    }
    this.#end();
  }

  #follow({ caches, onOutdated }: LiveValue): void {
    const { deps, closed } = this;
    const wake = () => this.#wake.resolve();
    const keepAlive = () => {
      this.#isKeepAliveDue = true;
      idle = deps.clock.after(KEEP_ALIVE_MS, keepAlive);
      wake();
    };
    let idle = deps.clock.after(KEEP_ALIVE_MS, keepAlive);
    const lifetime = deps.clock.after(LIFETIME_MS * (1 + deps.random.next()), () => this.#end());
    const stops = [wake, () => idle.cancel(), () => lifetime.cancel()];
    stops.push(...accessCaches(deps).map((cache) => cache.subscribe(wake)));
    const stopAll = () => {
      for (const stop of stops.splice(0)) stop();
    };
    closed.signal.addEventListener('abort', stopAll);
    if (onOutdated) stops.push(onOutdated(() => this.#end()));
    if (closed.signal.aborted) stopAll();
    this.sink.onClose(() => closed.abort());
    for (const cache of caches) deps.watches.closeWith(cache, () => this.#end(), closed.signal);
  }

  /** A client that reads slowly gets fewer and larger changes, so nothing queues up for it. */
  async #write(text: string): Promise<void> {
    if (this.closed.signal.aborted || this.sink.write(Buffer.from(`${text}\n`))) return;
    await new Promise<void>((resolve) => this.sink.onDrain(resolve));
  }

  #end(): void {
    if (this.closed.signal.aborted) return;
    this.closed.abort();
    this.sink.end();
  }
}
