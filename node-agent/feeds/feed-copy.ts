/**
 * An agent's copy of a feed: the items by key at one position. A delta that does not start at that position reveals a
 * missed message.
 */
export class FeedCopy<Item, Position extends string | number> {
  readonly #items = new Map<string, Item>();
  #position: Position;

  /** `position` is the initial position, before any message has arrived. */
  constructor(position: Position) {
    this.#position = position;
  }

  get position(): Position {
    return this.#position;
  }

  get items(): ReadonlyMap<string, Item> {
    return this.#items;
  }

  /**
   * Applies a delta. Returns false and changes nothing if the delta starts at another position; a snapshot is then
   * needed.
   */
  follow(after: Position, position: Position, changed: Iterable<readonly [string, Item]>, gone: Iterable<string>) {
    if (after !== this.#position) return false;
    this.move(position, changed, gone);
    return true;
  }

  /** Applies changes and moves to `position` without checking continuity. */
  move(position: Position, changed: Iterable<readonly [string, Item]>, gone: Iterable<string>): void {
    this.#position = position;
    for (const key of gone) this.#items.delete(key);
    for (const [key, item] of changed) this.#items.set(key, item);
  }

  /** Sets an item from the agent's own knowledge, without changing the position. */
  put(key: string, item: Item): void {
    this.#items.set(key, item);
  }

  drop(key: string): void {
    this.#items.delete(key);
  }
}
