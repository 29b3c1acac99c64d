/** This agent's view of one feed that is broadcast to all agents. */
import {
  type FeedDifference,
  type FeedName,
  type FeedSnapshot,
  INITIAL_POSITION,
} from '../../schemas/messages/node-link-feeds.js';
import { FeedCopy } from './feed-copy.js';

/** A copy of a feed on disk. */
export interface SavedFeed<Item> {
  readonly position: string;
  readonly items: readonly (readonly [key: string, item: Item])[];
}

export class SubscribedFeed<Item> {
  readonly #copy = new FeedCopy<Item, string>(INITIAL_POSITION);
  /** The pages received so far of an incoming snapshot. */
  #pages = new Map<number, FeedSnapshot<Item>>();
  #isFollowed = false;
  /** The position of the preloaded items. */
  #savedPosition = INITIAL_POSITION;
  #wasDamaged = false;
  #adjusted: { readonly items: Map<string, Item>; adjust(this: void, item: Item): Item } | undefined;
  readonly #listeners = new Set<(keys: readonly string[]) => void>();

  constructor(readonly feed: FeedName<Item>) {}

  get position(): string {
    return this.#copy.position;
  }

  /**
   * Returns undefined if the item does not exist, or if the node link has not confirmed that it serves the feed. The
   * caller should then query the node-link.
   */
  get(key: string): Item | undefined {
    return this.#isFollowed ? this.#copy.items.get(key) : undefined;
  }

  /** All known items. */
  get items(): ReadonlyMap<string, Item> {
    return this.#adjusted?.items ?? this.#copy.items;
  }

  /** The items without adjustments. */
  get received(): ReadonlyMap<string, Item> {
    return this.#copy.items;
  }

  /** The items are unknown, not absent: the copy on disk was damaged, and no snapshot has arrived. */
  get isDamaged(): boolean {
    return this.#wasDamaged && this.position === INITIAL_POSITION;
  }

  /** The state to persist, without adjustments. */
  get saved(): SavedFeed<Item> {
    return { position: this.position, items: [...this.#copy.items] };
  }

  /**
   * Provides the previous agent's items until a snapshot replaces them. The position stays the initial one, so readers
   * that wait for the feed do not replace the kernel's rules with an older state.
   */
  preload(saved: SavedFeed<Item> | 'damaged'): void {
    if (saved === 'damaged') return void (this.#wasDamaged = true);
    this.#copy.move(INITIAL_POSITION, saved.items, []);
    this.#savedPosition = saved.position;
  }

  /** Continues from the position of the preloaded items, unless a snapshot has arrived. Idempotent. */
  resume(): void {
    if (this.position !== INITIAL_POSITION || this.#savedPosition === INITIAL_POSITION) return;
    this.#copy.move(this.#savedPosition, [], []);
    this.#savedPosition = INITIAL_POSITION;
    this.#notify([...this.#copy.items.keys()]);
  }

  /** Passes each item of `items` through a function, which returns its argument if it changes nothing. */
  adjust(adjust: ((item: Item) => Item) | undefined): void {
    const before = this.items;
    this.#adjusted = adjust && {
      adjust,
      items: new Map([...this.#copy.items].map(([key, item]) => [key, adjust(item)])),
    };
    const changed = [...this.items].flatMap(([key, item]) => (item === before.get(key) ? [] : [key]));
    if (changed.length > 0) this.#notify(changed);
  }

  /**
   * Calls `listener` with the keys of items that may have changed or been deleted. After a snapshot, these are all
   * keys.
   */
  onChange(listener: (keys: readonly string[]) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Records whether the control plane serves this feed, according to the last heartbeat response. */
  setFollowed(isFollowed: boolean): void {
    this.#isFollowed = isFollowed;
  }

  /** Applies a message. Returns false if an earlier message was missed. */
  receive(message: FeedDifference<Item> | FeedSnapshot<Item>): boolean {
    if (message.kind === 'snapshot') {
      this.#collect(message);
      return true;
    }
    const { after, position, changed, gone } = message;
    if (position === this.position) return true;
    const isNext = this.#copy.follow(after, position, changed, gone);
    if (isNext) this.#notify([...changed.map(([key]) => key), ...gone]);
    return isNext;
  }

  /** If a page is lost, the copy stays unchanged and the next heartbeat reports its old position again. */
  #collect(page: FeedSnapshot<Item>): void {
    if (!page.replaces.includes(this.position)) return;
    if ([...this.#pages.values()].some(({ position }) => position !== page.position)) this.#pages.clear();
    this.#pages.set(page.page, page);
    if (this.#pages.size < page.pages) return;
    const items = new Map([...this.#pages.values()].flatMap((one) => one.items));
    this.#pages.clear();
    const gone = [...this.#copy.items.keys()].filter((key) => !items.has(key));
    this.#copy.move(page.position, items, gone);
    this.#notify([...items.keys(), ...gone]);
  }

  #notify(keys: readonly string[]): void {
    if (this.#adjusted) {
      const { items, adjust } = this.#adjusted;
      for (const key of keys) {
        const item = this.#copy.items.get(key);
        if (item === undefined) items.delete(key);
        else items.set(key, adjust(item));
      }
    }
    for (const listener of this.#listeners) listener(keys);
  }
}
