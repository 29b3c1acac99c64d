/**
 * Fans out the changes of one type to its watchers in this process. A flush encodes each change once per format and
 * selector, and makes one write per watcher, however many changes it has. Those writes dominate the cost, so the next
 * flush waits about as long as the last one took.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Turn } from '../../runtime/process/turn.js';
import type { ChangeEvent } from '../../runtime/views/change.js';
import type { Position } from '../../runtime/views/lineage.js';
import type { ResourceCache } from '../../runtime/views/resource-cache.js';
import { GoneError, InternalError } from '../../schemas/errors.js';
import { skipItem } from '../../runtime/process/skipped-items.js';
import { errorLine } from './watch-format.js';
import type { Watcher } from './watcher.js';
import { WatcherGroups } from './watcher-groups.js';

/** The longest that a change waits to be batched. With 2 ms, changes reached 1,000 watchers no sooner. */
const COALESCE_MS_MAX = 25;
const BOOKMARK_MS = 60_000;

export class WatchHub {
  readonly #groups = new WatcherGroups();
  #pending: ChangeEvent[] = [];
  #isScheduled = false;
  #lastTookMs = 0;
  #bookmarks: Timer | undefined;
  /** The newest change that has been flushed, or the cache's revision when there was nothing to flush. */
  #flushed: number;
  /** The end of the last flush since the cache was loaded. */
  #lastFlush: Position | undefined;
  readonly #unsubscribe: () => void;
  #isFinished = false;

  constructor(
    readonly cache: ResourceCache,
    private readonly clock: Clock,
    private readonly turn: Turn,
  ) {
    this.#flushed = cache.revision;
    this.#unsubscribe = cache.subscribe((changes, isReload) =>
      isReload ? this.#handleReload() : this.#changed(changes),
    );
  }

  get watchers(): number {
    return this.#groups.all.size;
  }

  /**
   * Starts sending the changes after the watcher's revision. The caller must have just checked that the watcher has
   * caught up with the cache.
   */
  join(watcher: Watcher): void {
    if (this.#isFinished) return watcher.close();
    this.#groups.add(watcher);
    watcher.sink.onClose(() => this.remove(watcher));
    this.#scheduleBookmarks();
  }

  /** Idempotent. */
  remove(watcher: Watcher): void {
    this.#groups.delete(watcher);
  }

  /** Flushes pending changes and closes all watches cleanly. Watchers that join later are closed immediately. */
  finish(): void {
    this.#flush();
    this.#unsubscribe();
    this.#isFinished = true;
    this.closeAll();
  }

  /** Closes all watches cleanly, for shutdown. */
  closeAll(): void {
    this.#bookmarks?.cancel();
    this.#bookmarks = undefined;
    for (const watcher of this.#groups.all) this.#closeWatcher(watcher);
  }

  /**
   * Flushes pending changes and sends a bookmark. A watcher that is still catching up gets none, because it would skip
   * changes.
   */
  bookmark(watcher: Watcher): void {
    this.#flush();
    const isLocal = this.#groups.all.has(watcher);
    if (isLocal && !watcher.isClosed) watcher.bookmark(this.cache.resourceVersion);
  }

  #closeWatcher(watcher: Watcher): void {
    this.remove(watcher);
    watcher.close();
  }

  #changed(changes: readonly ChangeEvent[]): void {
    if (this.watchers === 0) {
      this.#pending = [];
      this.#flushed = this.cache.revision;
      return;
    }
    for (const change of changes) this.#pending.push(change);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    const waitMs = Math.min(this.#lastTookMs, COALESCE_MS_MAX);
    if (waitMs < 1) this.turn.afterThisTurn(() => this.#timedFlush());
    else this.clock.after(waitMs, () => this.#timedFlush());
  }

  /**
   * Handles a reload of the cache. Watchers that were sent changes which the store has since lost get an error. The
   * others catch up from the log, which also has the unflushed changes if the store still has them.
   */
  #handleReload(): void {
    this.#pending = [];
    this.#flushed = this.cache.revision;
    this.#advanceIdleWatchers();
    this.#lastFlush = undefined;
    for (const watcher of Array.from(this.#groups.all)) {
      if (!this.cache.isKnown(watcher.storeGeneration, watcher.revision)) this.#expire(watcher);
      else if (watcher.revision !== this.cache.revision) {
        this.remove(watcher);
        watcher.onBehind();
      }
    }
  }

  /** A flush skips the watchers that its changes cannot match, so their positions lag until they are needed. */
  #advanceIdleWatchers(): void {
    const last = this.#lastFlush;
    if (!last) return;
    for (const watcher of this.#groups.all)
      if (watcher.revision < last.revision) watcher.advanceTo(last.storeGeneration, last.revision);
  }

  /** Measures until the end of the turn, because transports do their work after the write calls return. */
  #timedFlush(): void {
    const startedMs = this.clock.monotonic();
    this.#flush();
    this.turn.afterThisTurn(() => {
      this.#lastTookMs = this.clock.monotonic() - startedMs;
      this.#isScheduled = false;
      if (this.#pending.length > 0) this.#changed([]);
    });
  }

  #flush(): void {
    const changes = this.#pending;
    if (changes.length === 0) return;
    this.#pending = [];
    const before = this.#flushed;
    const last = changes.at(-1) as ChangeEvent;
    this.#flushed = last.revision;
    if (last.storeGeneration !== this.#lastFlush?.storeGeneration) this.#expireLost(firstOfNewestGeneration(changes));
    this.#lastFlush = { storeGeneration: last.storeGeneration, revision: last.revision };
    for (const [watchers, routed] of this.#groups.route(changes)) {
      const shared = new SharedBytes(routed, before);
      for (const watcher of watchers) this.#tryDeliver(watcher, shared, last);
    }
  }

  #expireLost(bumped: ChangeEvent): void {
    this.#advanceIdleWatchers();
    for (const watcher of this.#groups.all)
      if (bumped.storeGeneration > watcher.storeGeneration && bumped.revision <= watcher.revision)
        this.#expire(watcher);
  }

  /** A watch that cannot encode a change ends with an error, because its client must not miss the change unaware. */
  #tryDeliver(watcher: Watcher, shared: SharedBytes, last: ChangeEvent): void {
    try {
      this.#deliver(watcher, shared, last);
    } catch (error) {
      watcher.write(errorLine(new InternalError((error as Error).message).toStatus()));
      this.#closeWatcher(watcher);
      skipItem('watch', this.cache.type, error);
    }
  }

  #deliver(watcher: Watcher, shared: SharedBytes, last: ChangeEvent): void {
    const bytes = shared.of(watcher);
    watcher.advanceTo(last.storeGeneration, Math.max(watcher.revision, last.revision));
    if (!bytes) return;
    // A client is too slow only if it has not read earlier flushes. A single flush may be larger than the limit.
    if (!watcher.isOverfull) return void watcher.write(bytes);
    this.remove(watcher);
    watcher.abort();
  }

  /** Closes, with a 410, a watch that was sent changes which the store has since lost. */
  #expire(watcher: Watcher): void {
    watcher.write(errorLine(new GoneError('too old resource version: the store has lost later changes').toStatus()));
    this.#closeWatcher(watcher);
  }

  /** A closure created in `join` would retain that watcher and its connection, even after it has closed. */
  #scheduleBookmarks(): void {
    this.#bookmarks ??= this.clock.after(BOOKMARK_MS, () => this.#sendBookmarks());
  }

  #sendBookmarks(): void {
    this.#bookmarks = undefined;
    if (this.watchers === 0) return;
    this.#flush();
    for (const watcher of this.#groups.all) if (watcher.options.bookmarks) watcher.bookmark(this.cache.resourceVersion);
    this.#scheduleBookmarks();
  }
}

/** Returns the first change of the latest store generation. Revisions from there on that were sent earlier are lost. */
function firstOfNewestGeneration(changes: readonly ChangeEvent[]): ChangeEvent {
  const { storeGeneration } = changes.at(-1) as ChangeEvent;
  return changes.find((change) => change.storeGeneration === storeGeneration) as ChangeEvent;
}

/** Encodes one flush once for all watchers of a group. */
class SharedBytes {
  #bytes: Buffer | undefined;
  #isEncoded = false;

  constructor(
    private readonly changes: readonly ChangeEvent[],
    private readonly before: number,
  ) {}

  of(watcher: Watcher): Buffer | undefined {
    const isOwn = watcher.revision > this.before || (watcher.isFirst && watcher.options.format.hasFirst);
    if (isOwn) return watcher.encode(this.changes);
    if (!this.#isEncoded) {
      this.#bytes = watcher.encode(this.changes);
      this.#isEncoded = true;
    }
    return this.#bytes;
  }
}
