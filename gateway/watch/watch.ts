/** WATCH: determines the starting point, sends the initial events, catches up and joins the hub. */
import { GoneError, ServiceUnavailableError, StatusError, TimeoutError } from '../../schemas/errors.js';
import { encodeResourceVersion, type ResourceVersion } from '../../schemas/meta/resource-version.js';
import type { Logger } from '../../runtime/process/logger.js';
import { StoreUnavailableError } from '../../runtime/snapshots/snapshot-store.js';
import type { CacheEntry, ResourceCache } from '../../runtime/views/resource-cache.js';
import { acceptsGzip, headerOf, type ResponseSink, type StreamResponse } from '../api-request.js';
import { negotiateStream } from '../negotiation.js';
import { cacheOf, type ResourceCall } from '../resource-call.js';
import { CHUNK_BYTES } from '../respond.js';
import { includeObjectOf, type ListOptions, watchOptionsOf } from '../lists/list-options.js';
import { waitForKnown, waitForVersion } from '../lists/resource-version.js';
import { GzipSink } from './gzip-sink.js';
import { errorLine, WatchFormat } from './watch-format.js';
import type { WatchHub } from './watch-hub.js';
import { Watcher, type WatcherOptions } from './watcher.js';

const TIMEOUT_SECONDS_MIN = 1800;
/** A streaming list of a smaller type is not worth compressing. */
const GZIP_OBJECTS_MIN = 100;

/** What a watch is sent before it receives live events. */
type Start =
  | { readonly kind: 'state' | 'now' }
  | { readonly kind: 'after'; readonly version: ResourceVersion }
  | { readonly kind: 'refused'; readonly error: StatusError };

async function startOf(call: ResourceCall, cache: ResourceCache, { resourceVersion }: ListOptions): Promise<Start> {
  const isNamed = resourceVersion !== '' && resourceVersion !== '0';
  // Without a resourceVersion, the existing objects are sent by default.
  const sends = call.query.boolean('sendInitialEvents') ?? !isNamed;
  try {
    if (!sends && isNamed) return { kind: 'after', version: await waitForKnown(cache, resourceVersion) };
    await waitForVersion(cache, resourceVersion);
    return { kind: sends ? 'state' : 'now' };
  } catch (error) {
    // As in Kubernetes, errors about a well-formed version are sent in the stream.
    if (error instanceof GoneError || error instanceof TimeoutError) return { kind: 'refused', error };
    throw error;
  }
}

/** The default is random between 30 and 60 minutes, as in Kubernetes, so that clients do not all reconnect at once. */
function timeoutMsOf({ query, deps }: ResourceCall): number {
  const seconds = query.integer('timeoutSeconds') ?? 0;
  return (seconds > 0 ? seconds : TIMEOUT_SECONDS_MIN * (1 + deps.random.next())) * 1000;
}

const isCompressed = ({ request, query }: ResourceCall, cache: ResourceCache): boolean =>
  query.boolean('sendInitialEvents') === true &&
  cache.size >= GZIP_OBJECTS_MIN &&
  headerOf(request, 'upgrade') === undefined &&
  acceptsGzip(headerOf(request, 'accept-encoding'));

export async function watch(call: ResourceCall): Promise<StreamResponse> {
  const negotiated = negotiateStream(call.request, ['object', 'table', 'partial']);
  const options = watchOptionsOf(call);
  const timeoutMs = timeoutMsOf(call);
  const format = new WatchFormat(call.definition, negotiated, includeObjectOf(call), () => call.deps.clock.now());
  const cache = await cacheOf(call);
  const start = await startOf(call, cache, options);
  const bookmarks = call.query.boolean('allowWatchBookmarks') ?? false;
  const watcherOptions = { selection: options.selection, format, bookmarks };
  const isGzip = isCompressed(call, cache);
  return {
    status: 200,
    headers: {
      'content-type': 'application/json',
      ...(isGzip && { 'content-encoding': 'gzip', vary: 'Accept-Encoding' }),
    },
    run(sink, onBegun) {
      const run = new WatchRun(call, cache, watcherOptions, timeoutMs, isGzip ? new GzipSink(sink) : sink);
      void run.begin(start).then(onBegun);
    },
  };
}

/** Runs one watch from its start to its close. */
class WatchRun {
  readonly #hub: WatchHub;
  readonly #watcher: Watcher;
  readonly #cache: ResourceCache;
  readonly #options: WatcherOptions;
  readonly #logger: Logger;

  constructor(
    call: ResourceCall,
    cache: ResourceCache,
    options: WatcherOptions,
    timeoutMs: number,
    sink: ResponseSink,
  ) {
    this.#cache = cache;
    this.#options = options;
    this.#logger = call.deps.logger;
    this.#hub = call.deps.watches.of(cache);
    this.#watcher = new Watcher(options, sink, () => void this.#guarded(this.#catchUp()));
    const timer = call.deps.clock.after(timeoutMs, () => this.#timeout());
    const release = call.deps.caches.hold(cache);
    sink.onClose(() => {
      timer.cancel();
      release();
    });
  }

  /** Resolves when the watch is live or closed. Never rejects. */
  begin(start: Start): Promise<void> {
    return this.#guarded(this.#stream(start));
  }

  #guarded(work: Promise<void>): Promise<void> {
    return work.catch((error: unknown) => {
      // Close without an error, so that the client resumes: the events so far are valid, and the log is only
      // temporarily unreadable.
      if (error instanceof StoreUnavailableError || error instanceof ServiceUnavailableError)
        return this.#watcher.close();
      if (error instanceof StatusError) return this.#fail(error);
      this.#logger.error({ error, type: this.#cache.type }, 'watch failed unexpectedly');
      this.#fail(new GoneError('the watch could not be continued'));
    });
  }

  #fail(error: StatusError): void {
    if (this.#watcher.isClosed) return;
    this.#watcher.write(errorLine(error.toStatus()));
    this.#watcher.close();
  }

  #timeout(): void {
    if (this.#watcher.isClosed) return;
    if (this.#options.bookmarks) this.#hub.bookmark(this.#watcher);
    this.#hub.remove(this.#watcher);
    this.#watcher.close();
  }

  async #stream(start: Start): Promise<void> {
    if (start.kind === 'refused') return this.#fail(start.error);
    if (start.kind === 'after') {
      this.#watcher.advanceTo(start.version.storeGeneration, start.version.revision);
    } else {
      const { storeGeneration, revision, resourceVersion } = this.#cache;
      const entries = start.kind === 'state' ? this.#entries() : [];
      this.#watcher.advanceTo(storeGeneration, revision);
      await this.#writeState(entries);
      if (start.kind === 'state' && this.#options.bookmarks) this.#watcher.bookmark(resourceVersion, true);
    }
    await this.#catchUp();
  }

  #entries(): readonly CacheEntry[] {
    const { selection } = this.#options;
    if (selection.key !== undefined) {
      const entry = this.#cache.get(selection.key);
      return entry && selection.matches(entry) ? [entry] : [];
    }
    return this.#cache.page(selection.toQuery()).entries;
  }

  /** Sends the existing objects in chunks with back-pressure, because they may exceed a watcher's queue limit. */
  async #writeState(entries: readonly CacheEntry[]): Promise<void> {
    const watcher = this.#watcher;
    let pieces: Uint8Array[] = [];
    let bytes = 0;
    for (const [index, entry] of entries.entries()) {
      for (const piece of this.#options.format.event('ADDED', entry, index === 0)) {
        pieces.push(piece);
        bytes += piece.length;
      }
      if (bytes < CHUNK_BYTES) continue;
      if (!watcher.write(Buffer.concat(pieces))) await watcher.waitForDrain();
      if (watcher.isClosed) return;
      pieces = [];
      bytes = 0;
    }
    if (pieces.length > 0 && !watcher.write(Buffer.concat(pieces))) await watcher.waitForDrain();
  }

  /** Replays the log until the watcher has caught up with the cache, then joins the hub synchronously. */
  async #catchUp(): Promise<void> {
    const watcher = this.#watcher;
    while (!watcher.isClosed) {
      const { revision: newest } = this.#cache;
      // The store may have lost changes that this watch has already been sent.
      if (!this.#isInHistory()) return this.#fail(this.#tooOld());
      if (watcher.revision === newest) return this.#hub.join(watcher);
      const changes = await this.#cache.since(watcher.revision);
      // Reading the log may have revealed such a loss, and reloaded the cache.
      if (!changes || !this.#isInHistory()) return this.#fail(this.#tooOld());
      const bytes = watcher.encode(changes);
      // There are no changes if the cache was reloaded meanwhile and is now at the watcher's revision.
      const last = changes.at(-1);
      if (last) watcher.advanceTo(last.storeGeneration, last.revision);
      if (bytes && !watcher.write(bytes)) await watcher.waitForDrain();
    }
  }

  #isInHistory(): boolean {
    return this.#cache.isKnown(this.#watcher.storeGeneration, this.#watcher.revision);
  }

  #tooOld(): GoneError {
    return new GoneError(`too old resource version: ${this.#versionText()} (${this.#cache.resourceVersion})`);
  }

  #versionText(): string {
    return encodeResourceVersion(this.#watcher);
  }
}
