/**
 * Adds the objects of new routes to a cache, and removes those of dropped ones. The change feed keeps running meanwhile,
 * so the other routes do not stall. It must already deliver the changes of exactly the current routes.
 */
import { ServiceUnavailableError } from '../../schemas/errors.js';
import { encodeSummary } from '../../schemas/messages/pod-summary.js';
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { Turn } from '../process/turn.js';
import {
  type Newest,
  type StoredSnapshot,
  type StoreReads,
  StoreUnavailableError,
} from '../snapshots/snapshot-store.js';
import type { ChangeFeed } from './change-feed.js';
import { covers, isOnRoutes, limitToRoutes, partOf, type Routes, SUMMARIES, withNeededObject } from './pod-routes.js';
import type { CacheEntry } from './resource-cache.js';
import { isSummaryEntry } from './summary-entry.js';
import type { Amendment, TypeCache } from './type-cache.js';

const DROPPED_PER_TURN = 256;

const isEntryOn = (routes: Routes, { key, fields = {} }: CacheEntry): boolean =>
  isOnRoutes(routes, { key, selectables: { fields } });

/** Removes the objects that are on none of the routes, or reduces them to summaries. Reads nothing. */
export async function dropOtherRoutes(cache: TypeCache, routes: Routes, turn: Turn): Promise<void> {
  const keepsSummaries = covers(routes, SUMMARIES);
  const isDropped = (entry: CacheEntry): boolean =>
    !(keepsSummaries && isSummaryEntry(entry)) && !isEntryOn(routes, entry);
  const keys = [...cache.entries()].filter(isDropped).map(({ key }) => key);
  for (let from = 0; from < keys.length; from += DROPPED_PER_TURN) {
    const entries = keys.slice(from, from + DROPPED_PER_TURN).flatMap((key) => cache.withSummaries.get(key) ?? []);
    cache.amend(entries.filter(isDropped).map((entry) => (keepsSummaries ? toSummary(entry) : { key: entry.key })));
    await new Promise<void>((resolve) => turn.afterThisTurn(resolve));
  }
}

function toSummary({ key, storeGeneration, revision, bytes, object }: CacheEntry): Amendment {
  return { key, state: { key, storeGeneration, revision, bytes: encodeSummary(bytes, object) } };
}

/**
 * Loads the objects on the `missing` routes as they were at the cache's revision at the start. Any later state, and any
 * later deletion, comes from the feed.
 */
export class RouteLoad {
  readonly #cache: TypeCache;
  readonly #changed = new Set<ObjectKey>();
  #startRevision = 0;
  #isAmending = false;
  /** The feed has reloaded the whole cache, with all current routes. */
  #isOvertaken = false;

  constructor(
    private readonly feed: Pick<ChangeFeed, 'cache' | 'fresh'>,
    private readonly store: Pick<StoreReads, 'newest' | 'load'>,
    private readonly routes: { readonly current: Routes; readonly missing: Routes },
  ) {
    this.#cache = feed.cache;
  }

  /** Throws ServiceUnavailableError. The objects that it has added by then stay, and the feed keeps them current. */
  async run(): Promise<void> {
    await this.feed.fresh();
    this.#startRevision = this.#cache.revision;
    const unsubscribe = this.#cache.withSummaries.subscribe((changes, isReload) => {
      if (isReload) this.#isOvertaken ||= !this.#isAmending;
      else for (const { key } of changes) this.#changed.add(key);
    });
    try {
      await this.#addAll();
    } catch (error) {
      throw error instanceof StoreUnavailableError ? new ServiceUnavailableError(error.message) : error;
    } finally {
      unsubscribe();
    }
  }

  async #addAll(): Promise<void> {
    const cache = this.#cache;
    const { storeGeneration } = cache;
    const source = await this.#readNewest(storeGeneration);
    const part = { ...partOf(this.routes.missing), skips: (key: ObjectKey) => cache.get(key) !== undefined };
    for await (const page of this.store.load(cache.type, undefined, part)) {
      await this.#assertSameServer(source);
      if (this.#isOvertaken) return;
      this.#add(page);
    }
    await this.#assertSameServer(source);
    // The objects that changed during the load are missing until the feed has delivered them.
    await this.feed.fresh();
    if (cache.storeGeneration !== storeGeneration && !this.#isOvertaken) throw this.#replacedError();
  }

  #add(page: readonly StoredSnapshot[]): void {
    const amendments = page.flatMap((snapshot): Amendment[] => {
      if (!this.#isNeeded(snapshot)) return [];
      const whole = withNeededObject(this.routes.current, snapshot);
      const state = limitToRoutes(this.routes.current, whole);
      const isNewForm = state === whole || !this.#cache.withSummaries.get(snapshot.key);
      return state && isNewForm ? [{ key: snapshot.key, state }] : [];
    });
    this.#isAmending = true;
    try {
      this.#cache.amend(amendments);
    } finally {
      this.#isAmending = false;
    }
  }

  #isNeeded({ key, revision }: StoredSnapshot): boolean {
    return revision <= this.#startRevision && !this.#changed.has(key) && !this.#cache.get(key);
  }

  async #assertSameServer({ runId, storeGeneration }: Newest): Promise<void> {
    if ((await this.#readNewest(storeGeneration)).runId !== runId) throw this.#replacedError();
  }

  /** Throws unless the server that replies has the history of the cache. */
  async #readNewest(storeGeneration: number): Promise<Newest> {
    const { type } = this.#cache;
    const newest = (await this.store.newest([type])).get(type)!;
    if (newest.raiseDue || newest.storeGeneration !== storeGeneration || newest.revision < this.#startRevision)
      throw this.#replacedError();
    return newest;
  }

  #replacedError(): ServiceUnavailableError {
    return new ServiceUnavailableError(`the store was replaced while ${this.#cache.type} was being read`);
  }
}
