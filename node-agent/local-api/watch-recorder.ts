/** Passes the events of one watch to its client, and applies them to the cached list. */
import { type ApiRead, isAtMost } from './api-read.js';
import { CachedList, INITIAL_EVENTS_END, parseDocument, type WatchEvent } from './cached-list.js';
import { type CacheKey, RESPONSE_BYTES_MAX, type ResponseCache } from './response-cache.js';

const NEWLINE = 0x0a;

export class WatchRecorder {
  /**
   * Set if the client resumes from a later version than the cached list has, as after a crash of the agent. The watch
   * must then start at this version, or no event could be applied to the list again.
   */
  readonly earlierVersion: string | undefined;
  /** The version up to which the watch has delivered all changes. Undefined until the initial events have ended. */
  #position: string | undefined;
  #initial: CachedList | undefined;

  constructor(
    private readonly cache: ResponseCache,
    private readonly key: CacheKey,
    private readonly read: ApiRead,
  ) {
    const { version, watch } = read;
    if (watch?.sendsInitialEvents) {
      // Only a bookmark tells the initial events from later ones.
      if (watch.allowsBookmarks) this.#initial = new CachedList();
      return;
    }
    const cached = cache.get(key);
    if (cached?.body instanceof CachedList && cached.version !== version && isAtMost(cached.version, version))
      this.earlierVersion = cached.version;
    this.#position = this.earlierVersion ?? version;
  }

  /** Yields only whole events. If the connection breaks, the watch ends cleanly and the client resumes it. */
  async *record(body: AsyncIterable<Buffer>) {
    let partial: Buffer[] = [];
    let partialBytes = 0;
    try {
      for await (let chunk of body) {
        for (let end = chunk.indexOf(NEWLINE) + 1; end > 0; end = chunk.indexOf(NEWLINE) + 1) {
          const line = Buffer.concat([...partial, chunk.subarray(0, end)]);
          [partial, partialBytes, chunk] = [[], 0, chunk.subarray(end)];
          if (this.#apply(parseDocument(line) ?? {})) yield line;
        }
        partial.push(chunk);
        partialBytes += chunk.length;
        if (partialBytes > RESPONSE_BYTES_MAX) return;
      }
    } catch {
      // The connection broke.
    }
  }

  /** Returns whether the client needs the event. */
  #apply(event: WatchEvent): boolean {
    const version = event.object?.metadata?.resourceVersion ?? '';
    if (event.type === 'ERROR') {
      // The list is too old to catch up, and must not fail the client's next watch too.
      if (this.earlierVersion !== undefined) this.cache.remove(this.key);
    } else if (this.#initial) this.#collect(this.#initial, event, version);
    else if (this.#position !== undefined) {
      this.cache.apply(this.key, this.#position, event);
      this.#position = version;
    }
    return this.earlierVersion === undefined || !isAtMost(version, this.read.version);
  }

  #collect(list: CachedList, event: WatchEvent, version: string): void {
    const { kind, apiVersion = '', metadata } = event.object ?? {};
    list.apply(event);
    if (kind === 'Table') this.#initial = undefined;
    else if (list.bytes > RESPONSE_BYTES_MAX) {
      this.#initial = undefined;
      this.cache.remove(this.key);
    } else if (event.type === 'BOOKMARK' && metadata?.annotations?.[INITIAL_EVENTS_END] === 'true') {
      [list.kind, list.apiVersion] = [`${kind}List`, apiVersion];
      this.cache.put(this.key, { contentType: 'application/json', version, body: list });
      [this.#initial, this.#position] = [undefined, version];
    }
  }
}
