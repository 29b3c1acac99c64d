/** The broadcast content of a feed: the projections of all objects of its type. */
import type { Clock } from '../../../runtime/process/clock.js';
import type { CacheEntry, ResourceCaches } from '../../../runtime/views/resource-cache.js';
import type { NodeFeed } from '../../../schemas/messages/node-link-feeds.js';
import { tryItem } from '../../../runtime/process/skipped-items.js';
import { FeedState } from './feed-state.js';
import { followType, loadOnce } from './follow-type.js';

/** Returns the item to broadcast, or undefined to omit it. */
export type ItemFilter<Item> = (item: Item, key: string) => Item | undefined;

export class FeedContent<Item = unknown> extends FeedState {
  #filter: ItemFilter<Item> | undefined;
  #isLoaded = false;

  constructor(
    readonly feed: NodeFeed<Item>,
    private readonly caches: ResourceCaches,
    clock: Clock,
  ) {
    super(feed.name, clock);
  }

  /** Loads the type on first use. Rejects while the store is unavailable; the next call retries. */
  readonly load = loadOnce(() =>
    followType(this.caches, this.feed, (entries) => {
      this.#isLoaded = true;
      this.#project(entries);
    }).then(() => this.begin()),
  );

  /** Applies the filter to all current and future items. */
  setFilter(filter: ItemFilter<Item>): void {
    this.#filter = filter;
    this.refresh((this.caches.loaded(this.feed.type)?.list() ?? []).map(({ key }) => key));
  }

  /** Call when the filter's result for these keys may have changed. */
  refresh(keys: Iterable<string>): void {
    const cache = this.#isLoaded && this.caches.loaded(this.feed.type);
    if (cache) this.#project(Array.from(keys, (key) => [key, cache.get(key)]));
  }

  #project(entries: Iterable<readonly [string, CacheEntry | undefined]>): void {
    const items = new Map<string, Item | undefined>();
    for (const [key, entry] of entries) {
      // After a failure, nodes keep the item that they have.
      tryItem('node-feed', `${this.feed.type}/${key}`, () => {
        const item = entry && this.feed.project(entry.object);
        items.set(key, item !== undefined && this.#filter ? this.#filter(item, key) : item);
      });
    }
    this.update(items);
  }
}
