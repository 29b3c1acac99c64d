/**
 * Persists the last known DNS records. An agent that starts while the control plane is unavailable serves them until it
 * receives current ones.
 */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { writeFileAtomic } from '../../runtime/process/atomic-file.js';
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import type { EndpointSliceItem, ServiceItem } from '../../schemas/messages/service-feeds.js';
import { dnsLimits } from './dns-limits.js';
import type { FeedItems, RecordFeeds } from './feed-records.js';

/** A feed that the agent is subscribed to. */
export interface LiveItems<Item> extends FeedItems<Item> {
  /** Empty until the first snapshot has arrived. */
  readonly position: string;
}

interface Saved {
  readonly services: readonly (readonly [string, ServiceItem])[];
  readonly ends: readonly (readonly [string, EndpointSliceItem])[];
  readonly namespaces: readonly (readonly [string, true])[];
}

type LiveRecords = { readonly [Name in keyof RecordFeeds]: LiveItems<ItemOf<RecordFeeds[Name]>> };
type ItemOf<Feed> = Feed extends FeedItems<infer Item> ? Item : never;

export interface PersistedFeedsDependencies {
  readonly file: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class PersistedFeeds {
  #timer: Timer | undefined;
  #writing: Promise<void> = Promise.resolve();

  private constructor(
    readonly feeds: RecordFeeds,
    private readonly deps: PersistedFeedsDependencies,
  ) {
    for (const feed of [feeds.services, feeds.ends, feeds.namespaces]) feed.onChange(() => this.#saveLater());
  }

  static async open(live: LiveRecords, deps: PersistedFeedsDependencies): Promise<PersistedFeeds> {
    const saved = await load(deps.file);
    const feeds = {
      services: new SavedUntilLive(live.services, saved?.services),
      ends: new SavedUntilLive(live.ends, saved?.ends),
      namespaces: new SavedUntilLive(live.namespaces, saved?.namespaces),
    };
    return new PersistedFeeds(feeds, deps);
  }

  /** Saves pending changes first. */
  async stop(): Promise<void> {
    if (this.#timer) this.#save();
    await this.#writing;
  }

  #saveLater(): void {
    this.#timer ??= this.deps.clock.after(dnsLimits.saveRecordsMs, () => this.#save());
  }

  #save(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    const { services, ends, namespaces } = this.feeds;
    const saved: Saved = {
      services: [...services.items],
      ends: [...ends.items],
      namespaces: [...namespaces.items],
    };
    this.#writing = this.#writing
      .then(() => write(this.deps.file, JSON.stringify(saved)))
      .catch((error: Error) => this.deps.logger.warn({ error: error.message }, 'failed to save DNS records to disk'));
  }
}

/** Serves the saved items until the first live update replaces them completely. */
class SavedUntilLive<Item> implements FeedItems<Item> {
  readonly #listeners = new Set<(keys: readonly string[]) => void>();
  #saved: ReadonlyMap<string, Item> | undefined;

  constructor(
    private readonly live: LiveItems<Item>,
    saved: readonly (readonly [string, Item])[] = [],
  ) {
    this.#saved = live.position === '' ? new Map(saved) : undefined;
    live.onChange((keys) => {
      const before = this.#saved?.keys() ?? [];
      this.#saved = undefined;
      for (const listener of this.#listeners) listener([...before, ...keys]);
    });
  }

  get items(): ReadonlyMap<string, Item> {
    return this.#saved ?? this.live.items;
  }

  onChange(listener: (keys: readonly string[]) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}

async function load(file: string): Promise<Saved | undefined> {
  try {
    return JSON.parse(await readFile(file, 'utf8')) as Saved;
  } catch {
    return undefined; // The file does not exist yet, or a power failure truncated it.
  }
}

async function write(file: string, text: string): Promise<void> {
  ensureDirectory(path.dirname(file), 0o700);
  await writeFileAtomic(file, text, 0o600);
}
