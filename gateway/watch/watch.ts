/** WATCH: where it starts, what it is given first, and how it ends. */
import { GoneError, ServiceUnavailableError, StatusError, TimeoutError } from '../../schemas/errors.js';
import { encodeResourceVersion, type ResourceVersion } from '../../schemas/meta/resource-version.js';
import type { Logger } from '../../runtime/process/logger.js';
import { StoreAwayError } from '../../runtime/snapshots/snapshot-store.js';
import type { CacheEntry, ResourceCache } from '../../runtime/views/resource-cache.js';
import type { ResponseSink, StreamResponse } from '../api-request.js';
import { negotiateStream } from '../negotiation.js';
import { cacheOf, type ResourceCall } from '../resource-call.js';
import { CHUNK_BYTES } from '../respond.js';
import { includeObjectOf, type ListOptions, watchOptionsOf } from '../verbs/list-options.js';
import { waitForKnown, waitForVersion } from '../verbs/resource-version.js';
import { errorLine, WatchFormat } from './watch-format.js';
import type { WatchHub } from './watch-hub.js';
import { Watcher, type WatcherOptions } from './watcher.js';

const TIMEOUT_SECONDS_MIN = 1800;

/** What a watch is given before it goes live. */
type Start =
  | { readonly kind: 'state' | 'now' }
  | { readonly kind: 'after'; readonly version: ResourceVersion }
  | { readonly kind: 'refused'; readonly error: StatusError };

async function startOf(call: ResourceCall, cache: ResourceCache, { resourceVersion }: ListOptions): Promise<Start> {
  const isNamed = resourceVersion !== '' && resourceVersion !== '0';
  // Whoever names no version is given what exists, whether asked or not.
  const sends = call.query.boolean('sendInitialEvents') ?? !isNamed;
  try {
    if (!sends && isNamed) return { kind: 'after', version: await waitForKnown(cache, resourceVersion) };
    await waitForVersion(cache, resourceVersion);
    return { kind: sends ? 'state' : 'now' };
  } catch (error) {
    // As in Kubernetes, errors about a version that can be read are sent in the stream.
    if (error instanceof GoneError || error instanceof TimeoutError) return { kind: 'refused', error };
    throw error;
  }
}

/** Kubernetes chooses between 30 and 60 minutes, so that clients don't all come back at once. */
function timeoutMsOf({ query, parts }: ResourceCall): number {
  const seconds = query.integer('timeoutSeconds') ?? 0;
  return (seconds > 0 ? seconds : TIMEOUT_SECONDS_MIN * (1 + parts.random.next())) * 1000;
}

export async function watch(call: ResourceCall): Promise<StreamResponse> {
  const negotiated = negotiateStream(call.request, ['object', 'table', 'partial']);
  const options = watchOptionsOf(call);
  const timeoutMs = timeoutMsOf(call);
  const format = new WatchFormat(call.definition, negotiated, includeObjectOf(call), () => call.parts.clock.now());
  const cache = await cacheOf(call);
  const start = await startOf(call, cache, options);
  const bookmarks = call.query.boolean('allowWatchBookmarks') ?? false;
  const watcherOptions = { selection: options.selection, format, bookmarks };
  return {
    status: 200,
    headers: { 'content-type': 'application/json' },
    run: (sink, onBegun) => void new WatchRun(call, cache, watcherOptions, timeoutMs, sink).begin(start).then(onBegun),
  };
}

/** The life of one watch on its sink. */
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
    this.#logger = call.parts.logger;
    this.#hub = call.parts.watches.of(cache);
    this.#watcher = new Watcher(options, sink, () => void this.#guarded(this.#catchUp()));
    const timer = call.parts.clock.after(timeoutMs, () => this.#timeout());
    sink.onClose(() => timer.cancel());
  }

  /** Resolves when it goes live or has ended. Never rejects. */
  begin(start: Start): Promise<void> {
    return this.#guarded(this.#play(start));
  }

  #guarded(work: Promise<void>): Promise<void> {
    return work.catch((error: unknown) => {
      // It can be resumed where it ends: what it was given is right, and the rest is in a log that can't be read just now.
      if (error instanceof StoreAwayError || error instanceof ServiceUnavailableError) return this.#watcher.end();
      if (error instanceof StatusError) return this.#fail(error);
      this.#logger.error({ error, type: this.#cache.type }, 'a watch failed unexpectedly');
      this.#fail(new GoneError('the watch could not be continued'));
    });
  }

  #fail(error: StatusError): void {
    if (this.#watcher.isClosed) return;
    this.#watcher.write(errorLine(error.toStatus()));
    this.#watcher.end();
  }

  #timeout(): void {
    if (this.#watcher.isClosed) return;
    if (this.#options.bookmarks) this.#hub.bookmark(this.#watcher);
    this.#hub.leave(this.#watcher);
    this.#watcher.end();
  }

  async #play(start: Start): Promise<void> {
    if (start.kind === 'refused') return this.#fail(start.error);
    if (start.kind === 'after') {
      this.#watcher.seen(start.version.storeGeneration, start.version.revision);
    } else {
      const { storeGeneration, revision, resourceVersion } = this.#cache;
      const entries = start.kind === 'state' ? this.#entries() : [];
      this.#watcher.seen(storeGeneration, revision);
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
    const entries = this.#cache.list(selection.namespace);
    return selection.hasSelectors ? entries.filter((entry) => selection.matches(entry)) : entries;
  }

  /** Everything that exists, in chunks that wait for the client: it may be more than a watcher may queue. */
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
      if (!watcher.write(Buffer.concat(pieces))) await watcher.drained();
      if (watcher.isClosed) return;
      pieces = [];
      bytes = 0;
    }
    if (pieces.length > 0 && !watcher.write(Buffer.concat(pieces))) await watcher.drained();
  }

  /** Reads the log until nothing is left between the watcher and the cache, and joins in that very moment. */
  async #catchUp(): Promise<void> {
    const watcher = this.#watcher;
    while (!watcher.isClosed) {
      const { revision: newest } = this.#cache;
      // The store may have lost since what this watch was given before it joined.
      if (!this.#cache.isKnown(watcher.storeGeneration, watcher.revision)) return this.#fail(this.#tooOld());
      if (watcher.revision === newest) return this.#hub.join(watcher);
      const changes = await this.#cache.since(watcher.revision);
      if (!changes) return this.#fail(this.#tooOld());
      const bytes = watcher.encode(changes);
      // Without any, the cache was loaded anew meanwhile, and ends where the watcher is.
      const last = changes.at(-1);
      if (last) watcher.seen(last.storeGeneration, last.revision);
      if (bytes && !watcher.write(bytes)) await watcher.drained();
    }
  }

  #tooOld(): GoneError {
    return new GoneError(`too old resource version: ${this.#versionText()} (${this.#cache.resourceVersion})`);
  }

  #versionText(): string {
    return encodeResourceVersion(this.#watcher);
  }
}
