/**
 * The change feeds of all types that a process caches. Routes each bus message to its type's feed. Used only by
 * processes that share the store with others.
 */
import type { Bus, Subscription } from '../../bus/bus.js';
import { changesSubject, headsSubject, generationBumpSubject } from '../../bus/subjects.js';
import { ServiceUnavailableError } from '../../schemas/errors.js';
import { ask as askLimits, feed as limits } from '../../schemas/limits.js';
import type { ChangesMessage, HeadsMessage, GenerationBumpMessage } from '../../schemas/messages/changes.js';
import { type Clock, sleep } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { Random } from '../process/random.js';
import type { Turn } from '../process/turn.js';
import type { SnapshotStore } from '../snapshots/snapshot-store.js';
import { ChangeFeed, type ChangeFeedDependencies } from './change-feed.js';
import type { Freshness } from './freshness.js';
import { NewestReader } from './newest-reader.js';
import type { Committed, TypeCache } from './type-cache.js';

export interface FeedPorts {
  readonly store: SnapshotStore;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly random: Random;
  readonly turn: Turn;
  readonly logger: Logger;
}

/** The retry interval of a consistent read while the store is unavailable. */
const RETRY_MS = 100;

export class ChangeFeeds implements Freshness {
  readonly #feeds = new Map<string, ChangeFeed>();
  readonly #subscriptions = new Map<string, Subscription>();
  readonly #feedDependencies: ChangeFeedDependencies;
  /** By type: when a generation bump was last requested, by the monotonic clock. */
  readonly #bumpRequestedMs = new Map<string, number>();

  constructor(private readonly ports: FeedPorts) {
    const { store, clock, random, turn, logger } = ports;
    const newest = new NewestReader(store, clock, turn);
    this.#feedDependencies = {
      store,
      newest,
      clock,
      random,
      turn,
      logger,
      requestGenerationBump: (type) => this.#requestGenerationBump(type),
    };
  }

  /**
   * Loads the cache and keeps it in sync from then on. Throws ServiceUnavailableError or the store's error, after which
   * it may be called again with a new cache.
   */
  async follow(cache: TypeCache): Promise<void> {
    const { type } = cache;
    const feed = new ChangeFeed(cache, this.#feedDependencies);
    this.#feeds.set(type, feed);
    this.#subscribeOnce(headsSubject, (message) => this.#handleHeads(message as HeadsMessage));
    this.#subscribeOnce(changesSubject(type), (message) => this.#handleChanges(message as ChangesMessage));
    try {
      await feed.start();
    } catch (error) {
      this.unfollow(type);
      throw error;
    }
  }

  /** See Freshness.fresh. An unavailable store may be failing over, so reads wait for it as long as writes do. */
  fresh(type: string): Promise<void> {
    const beganMs = this.ports.clock.monotonic();
    return this.#fresh(type).catch((error: unknown) => this.#retryFresh(type, beganMs, error));
  }

  #fresh(type: string): Promise<void> {
    return this.#feeds.get(type)?.fresh() ?? Promise.reject(new Error(`${type} is not being watched`));
  }

  async #retryFresh(type: string, beganMs: number, failure: unknown): Promise<void> {
    const { clock } = this.ports;
    for (let error = failure; ; ) {
      const isTimedOut = clock.monotonic() - beganMs >= askLimits.unavailableAfterMs;
      if (isTimedOut || !(error instanceof ServiceUnavailableError)) throw error;
      await sleep(clock, RETRY_MS);
      try {
        return await this.#fresh(type);
      } catch (next) {
        error = next;
      }
    }
  }

  /** Accepts this process's own commits directly, without waiting for the bus. */
  offer(type: string, storeGeneration: number, commits: readonly Committed[]): void {
    this.#feeds.get(type)?.offer(storeGeneration, commits);
  }

  /** Makes every feed check the change log, because the bus was disconnected or dropped events. */
  resync(): void {
    for (const feed of this.#feeds.values()) feed.resync();
  }

  stop(): void {
    for (const subscription of this.#subscriptions.values()) subscription.unsubscribe();
    this.#subscriptions.clear();
    for (const feed of this.#feeds.values()) feed.stop();
  }

  #subscribeOnce(subject: string, handler: (message: unknown) => void): void {
    if (this.#subscriptions.has(subject)) return;
    this.#subscriptions.set(subject, this.ports.bus.subscribe(subject, handler));
  }

  /** Stops following a type. Idempotent. */
  unfollow(type: string): void {
    this.#feeds.get(type)?.stop();
    this.#feeds.delete(type);
    const subject = changesSubject(type);
    this.#subscriptions.get(subject)?.unsubscribe();
    this.#subscriptions.delete(subject);
  }

  #handleChanges({ type, storeGeneration, entries }: ChangesMessage): void {
    const feed = this.#feeds.get(type);
    if (!feed) return;
    const commits = entries.map(({ kind, revision, key, bytes, uid, selectables }) => {
      return { kind, storeGeneration, revision, key, bytes, uid, selectables };
    });
    feed.offer(storeGeneration, commits);
  }

  #handleHeads({ heads }: HeadsMessage): void {
    for (const { type, storeGeneration, revision } of heads) this.#feeds.get(type)?.head(storeGeneration, revision);
  }

  #highestGeneration(): number {
    return Math.max(0, ...[...this.#feeds.values()].map((feed) => feed.seenGeneration));
  }

  #requestGenerationBump(type: string): void {
    const nowMs = this.ports.clock.monotonic();
    if (nowMs - (this.#bumpRequestedMs.get(type) ?? Number.NEGATIVE_INFINITY) < limits.bumpRequestIntervalMs) return;
    this.#bumpRequestedMs.set(type, nowMs);
    this.ports.bus.publish(generationBumpSubject, {
      types: [type],
      storeGeneration: this.#highestGeneration(),
    } satisfies GenerationBumpMessage);
  }
}
