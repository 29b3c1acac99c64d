/**
 * A feed's current content in one process: the projections of all objects of its type. Its position is a digest of the
 * content, so all hosts agree on it regardless of the changes they observed, and a newly started host does not mistake
 * an up-to-date agent for a stale one.
 */
import { createHash } from 'node:crypto';
import type { Clock } from '../../../runtime/process/clock.js';
import type { ChangeEvent } from '../../../runtime/views/change.js';
import type { ResourceCache, ResourceCaches } from '../../../runtime/views/resource-cache.js';
import { customResourceDefinition } from '../../../schemas/custom/custom-resource-definition.js';
import type { FeedDifference, FeedSnapshot, NodeFeed } from '../../../schemas/messages/node-link-feeds.js';
import { FeedPosition } from './feed-position.js';
import { pagesOf } from './feed-pages.js';

const DIGEST_BITS = 64;

export class FeedContent {
  readonly #items = new Map<string, unknown>();
  readonly #position: FeedPosition<string>;
  readonly #listeners = new Set<(difference: FeedDifference) => void>();
  #digest = 0n;
  #loading: Promise<void> | undefined;
  #cache: ResourceCache | undefined;

  constructor(
    readonly feed: NodeFeed<unknown>,
    private readonly caches: ResourceCaches,
    clock: Clock,
  ) {
    this.#position = new FeedPosition(clock);
  }

  /** Loads the type on first use. Rejects while the store is unavailable; the next call retries. */
  load(): Promise<void> {
    this.#loading ??= this.#load().catch((error: unknown) => {
      this.#loading = undefined;
      throw error;
    });
    return this.#loading;
  }

  /** Call after `load()`. */
  hasGapAt(position: string): boolean {
    return this.#position.hasGapAt(position);
  }

  /** Call after `load()`. */
  snapshot(replaces: readonly string[]): FeedSnapshot[] {
    const pages = pagesOf(this.#items);
    const about = { kind: 'snapshot', feed: this.feed.name, replaces, position: this.#text() } as const;
    return pages.map((items, page) => ({ ...about, page, pages: pages.length, items }));
  }

  /** The listener is called at most once per turn and page of changes. */
  onDifference(listener: (difference: FeedDifference) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async #load(): Promise<void> {
    if (this.feed.isCustom) return this.#awaitDefinition();
    const cache = await this.caches.of(this.feed.type);
    for (const entry of cache.list()) this.#put(entry.key, this.feed.project(entry.object));
    this.#position.begin(this.#text());
    cache.subscribe((changes) => this.#fold(changes));
  }

  /** The feed is empty until its custom type is defined. */
  async #awaitDefinition(): Promise<void> {
    const definitions = await this.caches.of(customResourceDefinition.type);
    this.#position.begin(this.#text());
    definitions.subscribe((changes) => {
      if (changes.some(({ key }) => key === this.feed.type)) void this.#followDefined();
    });
    if (definitions.get(this.feed.type)) await this.#followDefined();
  }

  /** Retried on each change of the definition, because the type is served only shortly after it is created. */
  async #followDefined(): Promise<void> {
    const cache = await this.caches.of(this.feed.type).catch(() => undefined);
    if (!cache || cache === this.#cache) return;
    this.#cache = cache;
    const items = cache.list().map(({ key, object }): [string, unknown] => [key, this.feed.project(object)]);
    for (const page of pagesOf(new Map(items.filter(([, item]) => item !== undefined)))) this.#move(page);
    cache.subscribe((changes) => this.#fold(changes));
  }

  #fold(changes: readonly ChangeEvent[]): void {
    const touched = new Map<string, unknown>();
    for (const { kind, key, entry } of changes)
      if (entry) touched.set(key, kind === 'deleted' ? undefined : this.feed.project(entry.object));
    const different = new Map([...touched].filter(([key, item]) => textOf(item) !== textOf(this.#items.get(key))));
    for (const page of pagesOf(different)) this.#move(page);
  }

  #move(page: readonly (readonly [key: string, item: unknown])[]): void {
    if (page.length === 0) return;
    const after = this.#text();
    for (const [key, item] of page) this.#put(key, item);
    const position = this.#text();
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

  #text(): string {
    return this.#digest.toString(36);
  }
}

const textOf = (item: unknown): string | undefined => JSON.stringify(item);

/** The feed's digest is the sum of these, so it does not depend on the order of the items. */
function digestOf(key: string, item: unknown): bigint {
  if (item === undefined) return 0n;
  return createHash('sha256')
    .update(JSON.stringify([key, item]))
    .digest()
    .readBigUInt64BE();
}
