/**
 * Keeps one type's cache in sync with commits from many processes (docs/concepts/protocol.md, Changes).
 *
 * Events are only hints. They are applied strictly in revision order, and those that arrive early are buffered briefly.
 * Any gaps that remain are filled from the change log, with one read at a time for all gaps. The history of a new store
 * generation is read from the store before any of its events are applied. If the cache holds commits that the store has
 * lost, it is reloaded.
 */
import { backOffMs, withJitter } from '../../schemas/back-off.js';
import { ServiceUnavailableError } from '../../schemas/errors.js';
import { feed as limits, freshness as freshnessLimits } from '../../schemas/limits.js';
import type { Clock, Timer } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { Random } from '../process/random.js';
import type { Turn } from '../process/turn.js';
import { type Newest, type StoreReads, StoreUnavailableError } from '../snapshots/snapshot-store.js';
import { GapWait } from './gap-wait.js';
import { ReorderBuffer } from './reorder-buffer.js';
import type { NewestReader } from './newest-reader.js';
import type { Committed, TypeCache } from './type-cache.js';
import { GenerationBumpPendingError } from './type-load.js';

export interface ChangeFeedDependencies {
  readonly store: StoreReads;
  readonly newest: NewestReader;
  readonly clock: Clock;
  readonly random: Random;
  readonly turn: Turn;
  readonly logger: Logger;
  /** Requests that a host bump the type's store generation. May be called any number of times. */
  readonly requestGenerationBump: (type: string) => void;
  /** The highest store generation of the type that this process has seen in direct reads and earlier feeds. */
  readonly generationFloor: (type: string) => number;
}

const freshTriesMax = 3;

export class ChangeFeed {
  readonly #buffer = new ReorderBuffer();
  readonly #gapWait: GapWait;
  /** The highest store generation seen. Changes from a lower one are dropped. */
  #seenGeneration = 0;
  /**
   * The store generation up to which the cache knows the store's history. No changes are applied while it is behind the
   * highest one seen.
   */
  #syncedGeneration = -1;
  /** The highest revision known to exist in the highest store generation seen. */
  #knownRevision = 0;
  #timer: Timer | undefined;
  /** The cache's revision when the timer was set. If the cache has advanced since, the timer starts no read. */
  #gapRevision = 0;
  #isLoading = false;
  #isStopped = false;
  #work: Promise<void> | undefined;
  #failures = 0;
  #sharedRead: Promise<Newest> | undefined;
  #sharedWait: Promise<void> | undefined;

  constructor(
    readonly cache: TypeCache,
    private readonly dependencies: ChangeFeedDependencies,
  ) {
    this.#gapWait = new GapWait(dependencies.clock);
  }

  get seenGeneration(): number {
    return this.#seenGeneration;
  }

  /**
   * Loads the cache, buffering the changes that arrive meanwhile. Throws ServiceUnavailableError, including when the
   * store is unavailable.
   */
  async start(): Promise<void> {
    // Catch-ups wait for this load. If two loads ran concurrently, the older one could finish last.
    this.#work = this.#load().finally(() => {
      this.#work = undefined;
    });
    try {
      await this.#work;
    } catch (error) {
      if (error instanceof GenerationBumpPendingError) this.dependencies.requestGenerationBump(this.cache.type);
      throw error instanceof StoreUnavailableError ? new ServiceUnavailableError(error.message) : error;
    } finally {
      if (this.#syncedGeneration >= 0) this.#drain();
    }
  }

  /**
   * Calls `change`, which alters the routes of this feed, at a moment when the store is not being read. The buffered
   * changes were filtered for the earlier routes, so they are read again. Throws ServiceUnavailableError after `stop`.
   */
  async refilter(change: () => void): Promise<void> {
    while (this.#work) await this.#work.catch(() => {});
    if (this.#isStopped) throw this.#behindError();
    change();
    this.#buffer.clear(); // The next drain finds the gap.
    this.#drain();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
    this.#buffer.clear();
  }

  /**
   * Accepts commits of one store generation, from the bus or from this process. They may be unordered or duplicated.
   */
  offer(storeGeneration: number, changes: readonly Committed[]): void {
    if (this.#isStopped || !this.#acceptGeneration(storeGeneration)) return;
    let fits = true;
    for (const change of changes) {
      this.#gapWait.noteArrival(change.revision);
      if (change.revision <= this.cache.revision && this.#syncedGeneration === this.#seenGeneration) continue;
      this.#knownRevision = Math.max(this.#knownRevision, change.revision);
      fits = this.#buffer.add(change) && fits;
    }
    this.#drain();
    if (!fits) this.#catchUpInBackground();
  }

  /** Accepts a head: the type's latest revision, as some process read it from the store. */
  head(storeGeneration: number, revision: number): void {
    if (this.#isStopped || !this.#acceptGeneration(storeGeneration)) return;
    this.#knownRevision = Math.max(this.#knownRevision, revision);
    this.#drain();
  }

  /** Checks the change log after a random delay, because the bus was disconnected or dropped events. */
  resync(): void {
    if (this.#isStopped) return;
    this.dependencies.clock.after(this.dependencies.random.next() * limits.retryFirstMs, () =>
      this.#catchUpInBackground(),
    );
  }

  /** See Freshness.fresh. Calls that share a read of the latest revision also share the wait. */
  fresh(): Promise<void> {
    const read = this.dependencies.newest.of(this.cache.type);
    if (read !== this.#sharedRead || !this.#sharedWait) {
      this.#sharedRead = read;
      this.#sharedWait = this.#freshAfter(read);
    }
    return this.#sharedWait;
  }

  async #freshAfter(read: Promise<Newest>): Promise<void> {
    const { raiseDue, storeGeneration, revision } = await read;
    if (raiseDue) throw this.#requestGenerationBump();
    this.#acceptFloor();
    if (!this.#acceptGeneration(storeGeneration)) throw this.#staleStoreError();
    this.#knownRevision = Math.max(this.#knownRevision, revision);
    if (this.#hasRevision(revision)) return;
    const { cache } = this;
    if (
      this.#syncedGeneration === this.#seenGeneration &&
      (await cache.reached(revision, limits.holdMs, storeGeneration))
    )
      return;
    await this.#withTimeout(this.#catchUpTo(storeGeneration, revision));
  }

  async #catchUpTo(storeGeneration: number, revision: number): Promise<void> {
    for (let tries = 1; !this.#hasRevision(revision); tries++) {
      // After a generation bump, the awaited revision may no longer exist.
      if (this.#seenGeneration > storeGeneration || tries > freshTriesMax) throw this.#behindError();
      try {
        await this.#catchUp();
      } catch (error) {
        throw error instanceof ServiceUnavailableError ? error : this.#behindError();
      }
    }
  }

  #withTimeout(work: Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = this.dependencies.clock.after(freshnessLimits.catchUpMs, () => reject(this.#behindError()));
      work.then(resolve, reject).finally(() => timer.cancel());
    });
  }

  #behindError(): ServiceUnavailableError {
    return new ServiceUnavailableError(`this process's cache of ${this.cache.type} is behind the store`);
  }

  /** The error for a stale store server that does not know it has been replaced. */
  #staleStoreError(): ServiceUnavailableError {
    return new ServiceUnavailableError(`the store returned stale data for ${this.cache.type}`);
  }

  #requestGenerationBump(): GenerationBumpPendingError {
    this.dependencies.requestGenerationBump(this.cache.type);
    return new GenerationBumpPendingError(this.cache.type);
  }

  #hasRevision(revision: number): boolean {
    return this.#syncedGeneration === this.#seenGeneration && !this.#isLoading && this.cache.revision >= revision;
  }

  /** Records a store generation, and returns false if it is outdated. A new one discards the buffered changes. */
  #acceptGeneration(storeGeneration: number): boolean {
    if (storeGeneration > this.#seenGeneration) {
      this.#seenGeneration = storeGeneration;
      this.#knownRevision = 0;
      this.#buffer.clear();
    }
    return storeGeneration === this.#seenGeneration;
  }

  #acceptFloor(): void {
    this.#acceptGeneration(this.dependencies.generationFloor(this.cache.type));
  }

  /** Applies the buffered changes that are next in order, and schedules a catch-up if any are missing. */
  #drain(): void {
    if (this.#isLoading) return;
    if (this.#syncedGeneration === this.#seenGeneration) {
      const ready = this.#buffer.takeAfter(this.cache.revision);
      if (ready.length > 0) this.cache.applyCommits(ready);
    }
    if (this.#isBehind) this.#scheduleGapCheck();
  }

  get #isBehind(): boolean {
    return this.#syncedGeneration < this.#seenGeneration || this.#knownRevision > this.cache.revision;
  }

  #scheduleGapCheck(): void {
    if (this.#timer || this.#work || this.#isStopped) return;
    this.#gapRevision = this.cache.revision;
    const { clock, random, turn } = this.dependencies;
    const mayStillArrive =
      this.#syncedGeneration === this.#seenGeneration && !this.#buffer.lacksBytesAfter(this.cache.revision);
    const waitMs = (mayStillArrive ? this.#gapWait.ms : limits.holdMs) + random.next() * limits.holdJitterMs;
    // A busy process runs its timers before reading pending messages, so let the turn finish first.
    const timer = clock.after(waitMs, () => turn.afterThisTurn(() => this.#timer === timer && this.#checkGap()));
    this.#timer = timer;
  }

  #checkGap(): void {
    this.#timer = undefined;
    if (!this.#isBehind) return;
    const hasAdvanced = this.#syncedGeneration === this.#seenGeneration && this.cache.revision > this.#gapRevision;
    if (hasAdvanced) return this.#scheduleGapCheck();
    this.#gapWait.giveUp(this.cache.revision + 1);
    this.#catchUpInBackground();
  }

  #cancelTimer(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #catchUpInBackground(): void {
    this.#catchUp().catch(() => {}); // The failure is already logged and a retry is scheduled.
  }

  /** Catches up with the store. Concurrent calls share one run. */
  #catchUp(): Promise<void> {
    if (this.#isStopped) return Promise.reject(this.#behindError());
    this.#work ??= this.#run().finally(() => {
      this.#work = undefined;
      if (!this.#timer) this.#drain();
    });
    return this.#work;
  }

  async #run(): Promise<void> {
    this.#cancelTimer();
    try {
      await this.#readLog();
      this.#failures = 0;
    } catch (error) {
      if (!this.#isStopped) this.#retryLater(error as Error);
      throw error;
    }
  }

  #retryLater(error: Error): void {
    const { clock, random, logger } = this.dependencies;
    if (this.#failures++ === 0)
      logger.warn({ type: this.cache.type, error: error.message }, 'failed to read the change log');
    const delayMs = backOffMs(this.#failures - 1, limits.retryFirstMs, limits.retryMaxMs);
    this.#timer = clock.after(withJitter(delayMs, random), () => {
      this.#timer = undefined;
      this.#catchUpInBackground();
    });
  }

  /** Applies the change log from the cache's revision to its end. */
  async #readLog(): Promise<void> {
    const { cache, dependencies } = this;
    for (;;) {
      if (this.#syncedGeneration < this.#seenGeneration) await this.#syncGenerations();
      const expected = Math.max(cache.revision, this.#knownRevision);
      const read = await dependencies.store.readLog(cache.type, cache.revision, limits.logPageEntries);
      if (this.#isStopped) return;
      if (read.kind === 'behind') {
        await this.#load();
        continue;
      }
      const bumped = read.entries.find((entry) => entry.storeGeneration > this.#syncedGeneration);
      if (bumped) {
        this.#acceptGeneration(bumped.storeGeneration);
        continue;
      }
      if (this.#syncedGeneration < this.#seenGeneration) continue;
      const isStale = read.entries.some(
        (entry) => entry.revision > cache.revision && !cache.isOfHistory(entry, this.#syncedGeneration),
      );
      if (isStale) throw this.#staleStoreError();
      this.#applyAll(read.entries.filter((entry) => entry.revision > cache.revision));
      // If the log ends before an announced revision, the store may have lost its tail.
      if (read.newest < expected && !(await this.#shouldKeepReading(expected))) return;
      if (read.newest <= cache.revision) return;
    }
  }

  #applyAll(entries: readonly Committed[]): void {
    const { cache } = this;
    if (entries.length > 0) cache.applyCommits(entries);
    this.#buffer.dropUpTo(cache.revision);
    const ready = this.#buffer.takeAfter(cache.revision);
    if (ready.length > 0) cache.applyCommits(ready);
  }

  /**
   * Checks the store after the log ended before `expected`. Returns true if reading must continue, because a new
   * generation has begun or the revision exists after all. Otherwise forgets the announced revisions.
   */
  async #shouldKeepReading(expected: number): Promise<boolean> {
    const newest = await this.#readNewest();
    if (newest.storeGeneration > this.#syncedGeneration) return true;
    if (newest.revision >= expected) return true;
    this.#buffer.clear();
    this.#knownRevision = this.cache.revision;
    return false;
  }

  async #syncGenerations(): Promise<void> {
    const { cache, dependencies } = this;
    const newest = await this.#readNewest();
    const generations = await dependencies.store.generations(cache.type);
    const current = Math.max(newest.storeGeneration, generations.at(-1)?.storeGeneration ?? 0);
    if (!this.#acceptGeneration(current)) throw this.#behindError();
    if (cache.adoptGenerations(generations, current)) this.#syncedGeneration = current;
    else await this.#load();
  }

  async #readNewest(): Promise<Newest> {
    const { cache, dependencies } = this;
    const newest = (await dependencies.store.newest([cache.type])).get(cache.type);
    if (newest?.raiseDue) throw this.#requestGenerationBump();
    return newest ?? { runId: '', storeGeneration: 0, revision: 0 };
  }

  async #load(): Promise<void> {
    this.#isLoading = true;
    this.#acceptFloor();
    try {
      await this.cache.load(this.#seenGeneration);
    } finally {
      this.#isLoading = false;
    }
    this.#syncedGeneration = this.cache.storeGeneration;
    this.#acceptGeneration(this.#syncedGeneration);
    this.#buffer.dropUpTo(this.cache.revision);
  }
}
