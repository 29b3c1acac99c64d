/**
 * The change feeds of all types that a process caches. Routes each bus message to its type's feed. Used only by
 * processes that share the store with others.
 */
import type { Bus, Subscription } from '../../bus/bus.js';
import { changesSubject, headsSubject, generationBumpSubject, metadataSubject } from '../../bus/subjects.js';
import { ServiceUnavailableError } from '../../schemas/errors.js';
import { feed as limits } from '../../schemas/limits.js';
import type { HeadsMessage, GenerationBumpMessage } from '../../schemas/messages/changes.js';
import type { Clock } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { Random } from '../process/random.js';
import type { Turn } from '../process/turn.js';
import { ChangeFeed, type ChangeFeedDependencies } from './change-feed.js';
import { DirectReads } from './direct-reads.js';
import type { Freshness } from './freshness.js';
import { decodeChangesMessage, decodeMetadataMessage, type FeedStore, reduceToMetadata } from './metadata-feed.js';
import { NewestReader } from './newest-reader.js';
import { retryWhileUnavailable } from './retry-while-unavailable.js';
import { dropOtherRoutes, RouteLoad } from './route-changes.js';
import type { RoutedFeed, RoutedType } from './routed-type.js';
import { routeReads } from './routed-store.js';
import type { Committed, TypeCache } from './type-cache.js';

export interface FeedPorts {
  readonly store: FeedStore;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly random: Random;
  readonly turn: Turn;
  readonly logger: Logger;
}

/** Where the commits of a type are published, and how a message yields its store generation and commits. */
interface Channel {
  readonly subjectOf: (type: string) => string;
  readonly decode: (message: unknown) => readonly [number, readonly Committed[]];
}

const OBJECTS: Channel = { subjectOf: changesSubject, decode: decodeChangesMessage };
const METADATA: Channel = { subjectOf: metadataSubject, decode: decodeMetadataMessage };

export class ChangeFeeds implements Freshness {
  readonly store: FeedStore;
  readonly directReads: DirectReads;
  readonly logger: Logger;
  readonly #feeds = new Map<string, ChangeFeed>();
  readonly #subscriptions = new Map<string, Subscription>();
  readonly #feedDependencies: ChangeFeedDependencies;
  /** By type: when a generation bump was last requested, by the monotonic clock. */
  readonly #bumpRequestedMs = new Map<string, number>();

  /** Creates feeds that deliver stubs instead of objects. */
  static ofMetadata(ports: FeedPorts): ChangeFeeds {
    return new ChangeFeeds({ ...ports, store: reduceToMetadata(ports.store) }, METADATA);
  }

  /** Creates feeds that deliver only the current routes of the types in `routed`. */
  static withRoutes(ports: FeedPorts, routed: ReadonlyMap<string, RoutedType>): ChangeFeeds {
    return new ChangeFeeds({ ...ports, store: routeReads(ports.store, routed) }, OBJECTS, routed, ports.store);
  }

  constructor(
    private readonly ports: FeedPorts,
    private readonly channel = OBJECTS,
    /** The types of which this process follows only the routes that it needs. */
    readonly routed?: ReadonlyMap<string, RoutedType>,
    readonly unroutedStore = ports.store,
  ) {
    const { store, clock, random, turn, logger } = ports;
    this.store = store;
    this.logger = logger;
    const newest = new NewestReader(store, clock, turn);
    this.#feedDependencies = {
      store,
      newest,
      clock,
      random,
      turn,
      logger,
      requestGenerationBump: (type) => this.#requestGenerationBump(type),
      generationFloor: (type) => this.directReads.seenGeneration(type),
    };
    this.directReads = new DirectReads({ ...this.#feedDependencies, store });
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
    const subject = this.channel.subjectOf(type);
    const handler = (message: unknown) => this.#feeds.get(type)?.offer(...this.channel.decode(message));
    const routed = this.routed?.get(type);
    if (routed) this.#subscriptions.set(subject, routed.follow(handler));
    else this.#subscribeOnce(subject, handler);
    try {
      await feed.start();
    } catch (error) {
      if (this.#feeds.get(type) === feed) this.unfollow(type);
      throw error;
    }
  }

  /** See Freshness.fresh. */
  fresh(type: string): Promise<void> {
    return retryWhileUnavailable(this.ports.clock, () => this.#fresh(type));
  }

  #fresh(type: string): Promise<void> {
    return this.#feeds.get(type)?.fresh() ?? Promise.reject(new Error(`${type} is not being watched`));
  }

  /** Accepts this process's own commits directly, without waiting for the bus. */
  offer(type: string, storeGeneration: number, commits: readonly Committed[]): void {
    const routed = this.routed?.get(type);
    this.#feeds.get(type)?.offer(storeGeneration, routed?.mask(commits) ?? commits);
  }

  /** Returns what changes the routes of a type's cache. Throws ServiceUnavailableError if the type is not followed. */
  routedFeed(type: string): RoutedFeed {
    const feed = this.#feeds.get(type);
    if (!feed) throw new ServiceUnavailableError(`this process no longer follows ${type}`);
    return {
      refilter: (change) => feed.refilter(change),
      dropOthers: (current) => dropOtherRoutes(feed.cache, current, this.ports.turn),
      load: (routes) => new RouteLoad(feed, this.unroutedStore, routes).run(),
    };
  }

  isFollowing(type: string): boolean {
    return this.#feeds.has(type);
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

  /** The latest store generation of a type that this process has seen, in its feed or in a direct read. */
  seenGeneration(type: string): number {
    return Math.max(this.#feeds.get(type)?.seenGeneration ?? 0, this.directReads.seenGeneration(type));
  }

  noteGeneration(type: string, storeGeneration: number): void {
    this.directReads.noteGeneration(type, storeGeneration);
  }

  /** Stops following a type. Idempotent. */
  unfollow(type: string): void {
    const feed = this.#feeds.get(type);
    feed?.stop();
    this.directReads.noteGeneration(type, feed?.seenGeneration ?? 0);
    this.#feeds.delete(type);
    const subject = this.channel.subjectOf(type);
    this.#subscriptions.get(subject)?.unsubscribe();
    this.#subscriptions.delete(subject);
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
