/**
 * A feed's items and position in one process. The position is a digest of the items, so all hosts agree on it
 * regardless of the changes they observed, and a newly started host does not mistake an up-to-date agent for a stale
 * one.
 */
import { createHash } from 'node:crypto';
import type { Clock } from '../../../runtime/process/clock.js';
import type { FeedDifference, FeedSnapshot } from '../../../schemas/messages/node-link-feeds.js';
import { type FeedPage, pagesOf } from './feed-pages.js';
import { FeedPosition } from './feed-position.js';

const DIGEST_BITS = 64;

export class FeedState {
  readonly #items = new Map<string, unknown>();
  readonly #position: FeedPosition<string>;
  readonly #listeners = new Set<(difference: FeedDifference) => void>();
  #digest = 0n;

  /** `prefix` starts every position, so that a message for another view of the feed never applies to this one. */
  constructor(
    readonly name: string,
    clock: Clock,
    private readonly prefix = '',
  ) {
    this.#position = new FeedPosition(clock);
  }

  get position(): string {
    return this.prefix + this.#digest.toString(36);
  }

  /** Marks the initial items as complete. Later changes are differences. */
  begin(): void {
    this.#position.begin(this.position);
  }

  hasGapAt(position: string): boolean {
    return this.#position.hasGapAt(position);
  }

  snapshot(replaces: readonly string[]): FeedSnapshot[] {
    const pages = pagesOf(this.#items);
    const about = { kind: 'snapshot', feed: this.name, replaces, position: this.position } as const;
    return pages.map((items, page) => ({ ...about, page, pages: pages.length, items }));
  }

  /** The listener is called once for each page of changes. */
  onDifference(listener: (difference: FeedDifference) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Sets these items. An undefined item is deleted. */
  update(items: ReadonlyMap<string, unknown>): void {
    const different = [...items].filter(([key, item]) => !isSame(item, this.#items.get(key)));
    if (this.#position.current === undefined) for (const [key, item] of different) this.#put(key, item);
    else if (different.length > 0) for (const page of pagesOf(new Map(different))) this.#move(page);
  }

  /** Sets these items and deletes all others. */
  replace(items: ReadonlyMap<string, unknown>): void {
    const gone = [...this.#items.keys()].filter((key) => !items.has(key));
    this.update(new Map([...items, ...gone.map((key) => [key, undefined] as const)]));
  }

  #move(page: FeedPage): void {
    const after = this.position;
    for (const [key, item] of page) this.#put(key, item);
    const { position } = this;
    this.#position.move(position);
    const changed = page.filter(([, item]) => item !== undefined);
    const gone = page.filter(([, item]) => item === undefined).map(([key]) => key);
    for (const listener of this.#listeners) listener({ kind: 'difference', after, position, changed, gone });
  }

  #put(key: string, item: unknown): void {
    const before = this.#items.get(key);
    const sum = this.#digest + digestOf(key, item) - digestOf(key, before);
    this.#digest = BigInt.asUintN(DIGEST_BITS, sum);
    if (item === undefined) this.#items.delete(key);
    else this.#items.set(key, item);
  }
}

const isSame = (a: unknown, b: unknown): boolean => a === b || JSON.stringify(a) === JSON.stringify(b);

/** The feed's digest is the sum of these, so it does not depend on the order of the items. */
function digestOf(key: string, item: unknown): bigint {
  if (item === undefined) return 0n;
  return createHash('sha256')
    .update(JSON.stringify([key, item]))
    .digest()
    .readBigUInt64BE();
}
