/**
 * Keeps one type's cache in sync with commits from many processes (docs/protocol.md, Changes).
 *
 * Events are only hints. They are applied strictly in revision order, and those that arrive early are buffered briefly.
 * Any gaps that remain are filled from the change log, with one read at a time for all gaps. The history of a new store
 * generation is read from the store before any of its events are applied. If the cache holds commits that the store has
 * lost, it is reloaded.
 */
import { ServiceUnavailableError } from '../../schemas/errors.js';
import { feed as limits, freshness as freshnessLimits } from '../../schemas/limits.js';
import type { Clock, Timer } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { Random } from '../process/random.js';
import type { Turn } from '../process/turn.js';
import { type Newest, type SnapshotStore, StoreAwayError } from '../snapshots/snapshot-store.js';
import { HeldChanges } from './held-changes.js';
import type { NewestReader } from './newest-reader.js';
import type { Committed, TypeCache } from './type-cache.js';
import { RaiseDueError } from './type-load.js';

export interface FeedParts {
  readonly store: SnapshotStore;
  readonly newest: NewestReader;
  readonly clock: Clock;
  readonly random: Random;
  readonly turn: Turn;
  readonly logger: Logger;
  /** Requests that a host bump the type's store generation. May be called any number of times. */
  readonly askToRaise: (type: string) => void;
}

const freshTriesMax = 3;

export class ChangeFeed {
  readonly #held = new HeldChanges();
  /** The highest store generation seen. Changes from a lower one are dropped. */
  #seen = 0;
  /**
   * The store generation up to which the cache knows the store's history. No changes are applied while it is behind the
   * highest one seen.
   */
  #learnt = -1;
  /** The highest revision known to exist in the highest store generation seen. */
  #known = 0;
  #timer: Timer | undefined;
  /** The cache's revision when the timer was set. If the cache has advanced since, the timer starts no read. */
  #holeAt = 0;
  #isLoading = false;
  #isStopped = false;
  #work: Promise<void> | undefined;
  #failures = 0;
  #sharedRead: Promise<Newest> | undefined;
  #sharedWait: Promise<void> | undefined;

  constructor(
    readonly cache: TypeCache,
    private readonly parts: FeedParts,
  ) {}

  get seenGeneration(): number {
    return this.#seen;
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
      if (error instanceof RaiseDueError) this.parts.askToRaise(this.cache.type);
      throw error instanceof StoreAwayError ? new ServiceUnavailableError(error.message) : error;
    }
    this.#drain();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
    this.#held.clear();
  }

  /**
   * Accepts commits of one store generation, from the bus or from this process. They may be unordered or duplicated.
   */
  offer(storeGeneration: number, changes: readonly Committed[]): void {
    if (this.#isStopped || !this.#isOfNewest(storeGeneration)) return;
    let fits = true;
    for (const change of changes) {
      if (change.revision <= this.cache.revision && this.#learnt === this.#seen) continue;
      this.#known = Math.max(this.#known, change.revision);
      fits = this.#held.add(change) && fits;
    }
    this.#drain();
    if (!fits) this.#catchUpAlone();
  }

  /** Accepts a head: the type's latest revision, as some process read it from the store. */
  head(storeGeneration: number, revision: number): void {
    if (this.#isStopped || !this.#isOfNewest(storeGeneration)) return;
    this.#known = Math.max(this.#known, revision);
    this.#drain();
  }

  /** Checks the change log after a random delay, because the bus was disconnected or dropped events. */
  lookAgain(): void {
    if (this.#isStopped) return;
    this.parts.clock.after(this.parts.random.next() * limits.retryFirstMs, () => this.#catchUpAlone());
  }

  /** See Freshness.fresh. Calls that share a read of the latest revision also share the wait. */
  fresh(): Promise<void> {
    const read = this.parts.newest.of(this.cache.type);
    if (read !== this.#sharedRead || !this.#sharedWait) {
      this.#sharedRead = read;
      this.#sharedWait = this.#freshAfter(read);
    }
    return this.#sharedWait;
  }

  async #freshAfter(read: Promise<Newest>): Promise<void> {
    const { raiseDue, storeGeneration, revision } = await read;
    if (raiseDue) throw this.#raiseDue();
    if (!this.#isOfNewest(storeGeneration)) throw this.#past();
    this.#known = Math.max(this.#known, revision);
    if (this.#holds(revision)) return;
    const { cache } = this;
    if (this.#learnt === this.#seen && (await cache.reached(revision, limits.holdMs, storeGeneration))) return;
    await this.#inTime(this.#catchUpTo(storeGeneration, revision));
  }

  async #catchUpTo(storeGeneration: number, revision: number): Promise<void> {
    for (let tries = 1; !this.#holds(revision); tries++) {
      // After a generation bump, the awaited revision may no longer exist.
      if (this.#seen > storeGeneration || tries > freshTriesMax) throw this.#behind();
      try {
        await this.#catchUp();
      } catch (error) {
        throw error instanceof ServiceUnavailableError ? error : this.#behind();
      }
    }
  }

  #inTime(work: Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = this.parts.clock.after(freshnessLimits.catchUpMs, () => reject(this.#behind()));
      work.then(resolve, reject).finally(() => timer.cancel());
    });
  }

  #behind(): ServiceUnavailableError {
    return new ServiceUnavailableError(`what is known of ${this.cache.type} here is behind the store`);
  }

  /** The error for a stale store server that does not know it has been replaced. */
  #past(): ServiceUnavailableError {
    return new ServiceUnavailableError(`the store answers for ${this.cache.type} from its past`);
  }

  #raiseDue(): RaiseDueError {
    this.parts.askToRaise(this.cache.type);
    return new RaiseDueError(this.cache.type);
  }

  #holds(revision: number): boolean {
    return this.#learnt === this.#seen && !this.#isLoading && this.cache.revision >= revision;
  }

  /** Records a store generation, and returns false if it is outdated. A new one discards the buffered changes. */
  #isOfNewest(storeGeneration: number): boolean {
    if (storeGeneration > this.#seen) {
      this.#seen = storeGeneration;
      this.#known = 0;
      this.#held.clear();
    }
    return storeGeneration === this.#seen;
  }

  /** Applies the buffered changes that are next in order, and schedules a catch-up if any are missing. */
  #drain(): void {
    if (this.#isLoading) return;
    if (this.#learnt === this.#seen) {
      const ready = this.#held.takeAfter(this.cache.revision);
      if (ready.length > 0) this.cache.fold(ready);
    }
    if (this.#isBehind) this.#wait();
  }

  get #isBehind(): boolean {
    return this.#learnt < this.#seen || this.#known > this.cache.revision;
  }

  #wait(): void {
    if (this.#timer || this.#work || this.#isStopped) return;
    this.#holeAt = this.cache.revision;
    const { clock, random, turn } = this.parts;
    const mayComeYet = this.#learnt === this.#seen && !this.#held.lacksBytesAfter(this.cache.revision);
    const waitMs = (mayComeYet ? limits.holeMs : limits.holdMs) + random.next() * limits.holdJitterMs;
    // A busy process runs its timers before reading pending messages, so let the turn finish first.
    const timer = clock.after(waitMs, () => turn.afterThisTurn(() => this.#timer === timer && this.#waited()));
    this.#timer = timer;
  }

  #waited(): void {
    this.#timer = undefined;
    if (!this.#isBehind) return;
    const isYounger = this.#learnt === this.#seen && this.cache.revision > this.#holeAt;
    if (isYounger) this.#wait();
    else this.#catchUpAlone();
  }

  #cancelTimer(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #catchUpAlone(): void {
    this.#catchUp().catch(() => {}); // The failure is already logged and a retry is scheduled.
  }

  /** Catches up with the store. Concurrent calls share one run. */
  #catchUp(): Promise<void> {
    if (this.#isStopped) return Promise.reject(this.#behind());
    this.#work ??= this.#run().finally(() => {
      this.#work = undefined;
      if (!this.#timer) this.#drain();
    });
    return this.#work;
  }

  async #run(): Promise<void> {
    this.#cancelTimer();
    try {
      await this.#follow();
      this.#failures = 0;
    } catch (error) {
      if (!this.#isStopped) this.#retryLater(error as Error);
      throw error;
    }
  }

  #retryLater(error: Error): void {
    const { clock, random, logger } = this.parts;
    if (this.#failures++ === 0)
      logger.warn({ type: this.cache.type, error: error.message }, 'the change log can not be read');
    const backOffMs = Math.min(limits.retryMaxMs, limits.retryFirstMs * 2 ** Math.min(this.#failures - 1, 10));
    this.#timer = clock.after(backOffMs * (0.5 + random.next() / 2), () => {
      this.#timer = undefined;
      this.#catchUpAlone();
    });
  }

  /** Applies the change log from the cache's revision to its end. */
  async #follow(): Promise<void> {
    const { cache, parts } = this;
    for (;;) {
      if (this.#learnt < this.#seen) await this.#learn();
      const expected = Math.max(cache.revision, this.#known);
      const read = await parts.store.readLog(cache.type, cache.revision, limits.logPageEntries);
      if (this.#isStopped) return;
      if (read.kind === 'behind') {
        await this.#load();
        continue;
      }
      const raised = read.entries.find((entry) => entry.storeGeneration > this.#learnt);
      if (raised) {
        this.#isOfNewest(raised.storeGeneration);
        continue;
      }
      if (this.#learnt < this.#seen) continue;
      const isPast = read.entries.some(
        (entry) => entry.revision > cache.revision && !cache.isOfHistory(entry, this.#learnt),
      );
      if (isPast) throw this.#past();
      this.#foldAll(read.entries.filter((entry) => entry.revision > cache.revision));
      // If the log ends before an announced revision, the store may have lost its tail.
      if (read.newest < expected && !(await this.#isCut(expected))) return;
      if (read.newest <= cache.revision) return;
    }
  }

  #foldAll(entries: readonly Committed[]): void {
    const { cache } = this;
    if (entries.length > 0) cache.fold(entries);
    this.#held.dropUpTo(cache.revision);
    const ready = this.#held.takeAfter(cache.revision);
    if (ready.length > 0) cache.fold(ready);
  }

  /**
   * Checks the store after the log ended before `expected`. Returns true if reading must continue, because a new
   * generation has begun or the revision exists after all. Otherwise forgets the announced revisions.
   */
  async #isCut(expected: number): Promise<boolean> {
    const newest = await this.#readNewest();
    if (newest.storeGeneration > this.#learnt) return true;
    if (newest.revision >= expected) return true;
    this.#held.clear();
    this.#known = this.cache.revision;
    return false;
  }

  async #learn(): Promise<void> {
    const { cache, parts } = this;
    const newest = await this.#readNewest();
    const generations = await parts.store.generations(cache.type);
    const current = Math.max(newest.storeGeneration, generations.at(-1)?.storeGeneration ?? 0);
    if (!this.#isOfNewest(current)) throw this.#behind();
    if (cache.learn(generations, current)) this.#learnt = current;
    else await this.#load();
  }

  async #readNewest(): Promise<Newest> {
    const { cache, parts } = this;
    const newest = (await parts.store.newest([cache.type])).get(cache.type);
    if (newest?.raiseDue) throw this.#raiseDue();
    return newest ?? { runId: '', storeGeneration: 0, revision: 0 };
  }

  async #load(): Promise<void> {
    this.#isLoading = true;
    try {
      await this.cache.load(this.#seen);
    } finally {
      this.#isLoading = false;
    }
    this.#learnt = this.cache.storeGeneration;
    this.#isOfNewest(this.#learnt);
    this.#held.dropUpTo(this.cache.revision);
  }
}
