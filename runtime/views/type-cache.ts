/**
 * The ResourceCache implementation. It applies commits in revision order, and serves lists, pages, watches and views
 * from one slab-backed entry per object.
 */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';
import { ServiceUnavailableError } from '../../schemas/errors.js';
import type { Clock } from '../process/clock.js';
import { pastLists as pastLimits } from '../../schemas/limits.js';
import {
  type GenerationRecord,
  type PastState,
  type Selectables,
  type StoredSnapshot,
  StoreUnavailableError,
  type StoreReads,
} from '../snapshots/snapshot-store.js';
import { skipItem } from '../process/skipped-items.js';
import { type ParsedObjects, resourceVersionOf, type SlabEntry } from './cache-entry.js';
import type { ChangeEvent } from './change.js';
import { ChangeWindow, type WindowedChange } from './change-window.js';
import { type CommittedState, EntryFactory } from './entry-factory.js';
import type { Freshness } from './freshness.js';
import { LazyObjects } from './lazy-objects.js';
import { storeGenerationAt, isInHistory, type Position } from './lineage.js';
import { NodeIndex, nodeOf } from './node-index.js';
import { inNamespace, selectPage, statesBefore } from './pages.js';
import type { PastList, PastLists } from './past-lists.js';
import type { CacheEntry, CacheReader, ChangeListener, Page, PageQuery, ResourceCache } from './resource-cache.js';
import { DetachedEntry } from './detached-entry.js';
import { SlabArena } from './slab-arena.js';
import { SortedEntries } from './sorted-entries.js';
import { hideSummary, isSummaryEntry } from './summary-entry.js';
import { type LoadedType, loadType } from './type-load.js';
import type { WindowBudget } from './window-budget.js';

export { fieldsOf } from './entry-factory.js';

/**
 * A commit as the cache receives it. `bytes` are canonical, and `object` is their parsed form. If `uid` and
 * `selectables` are given instead, the bytes are parsed only on demand.
 */
export interface Committed {
  readonly kind: 'put' | 'delete' | 'marker';
  readonly storeGeneration: number;
  readonly revision: number;
  readonly key: ObjectKey | undefined;
  readonly bytes: Uint8Array | undefined;
  readonly object?: KubeObject | undefined;
  readonly uid?: string | undefined;
  readonly selectables?: Selectables | undefined;
}

/** An object to put into a cache, or to take out of it if there is no `state`, without a commit. */
export interface Amendment {
  readonly key: ObjectKey;
  readonly state?: Omit<StoredSnapshot, 'slot'>;
}

export interface TypeCacheDependencies {
  readonly store: StoreReads;
  readonly clock: Clock;
  readonly parsed: ParsedObjects;
  readonly pastLists: PastLists;
  readonly freshness: Freshness;
  readonly windowChangesMax: number;
  readonly windowBytesMax: number;
  readonly windowBudget: WindowBudget;
}

const logPageEntries = 1_000;
/** The most revisions between compaction checks. */
const COMPACT_EVERY = 4_096;
/** The window pins the slabs that a compaction has emptied, so an early one pays only if the window is this small. */
const QUIET_WINDOW_BYTES = 2 * 1024 * 1024;
const readTriesMax = 3;

interface Waiter {
  readonly storeGeneration: number;
  readonly revision: number;
  readonly wake: () => void;
}

export class TypeCache implements ResourceCache {
  readonly type: string;
  storeGeneration = 0;
  revision = 0;
  #entries = new Map<ObjectKey, SlabEntry>();
  readonly #order = new SortedEntries();
  /** Built by the first list of a node's objects. */
  #byNode: NodeIndex | undefined;
  readonly #window: ChangeWindow;
  /** The value tells whether the listener sees summaries. */
  readonly #listeners = new Map<ChangeListener, boolean>();
  readonly #waiting = new Set<Waiter>();
  /**
   * Each type has its own arena. In a shared one, a retained change of a quiet type would pin megabytes of busy types'
   * bytes.
   */
  readonly #arena = new SlabArena();
  readonly #lazyObjects: LazyObjects;
  #compactedAt = 0;
  #factory: EntryFactory;
  #generations: readonly GenerationRecord[] = [];
  readonly withSummaries: CacheReader = {
    get: (key) => this.#entries.get(key),
    list: (namespace) => this.#list(namespace),
    subscribe: (listener) => this.#subscribe(listener, true),
  };

  constructor(
    public definition: KindDefinition,
    private readonly dependencies: TypeCacheDependencies,
  ) {
    this.type = definition.type;
    this.#window = new ChangeWindow(
      dependencies.windowChangesMax,
      dependencies.windowBytesMax,
      dependencies.windowBudget,
    );
    this.#lazyObjects = new LazyObjects(this.type, dependencies.store, (key) => this.#entries.get(key), this.#arena);
    this.#factory = new EntryFactory(definition, this.#arena, dependencies.parsed);
  }

  get resourceVersion(): string {
    return resourceVersionOf(this.storeGeneration, this.revision);
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Switches to a new definition of the type, and recomputes the selectable fields. */
  redefine(definition: KindDefinition): void {
    const hasFields = [this.definition, definition].some(
      (candidate) => Object.keys(candidate.selectableFields).length > 0,
    );
    this.definition = definition;
    this.#byNode = undefined;
    this.#factory = new EntryFactory(definition, this.#arena, this.dependencies.parsed);
    if (hasFields) for (const entry of this.#entries.values()) entry.fields = this.#factory.fieldsOf(entry.object);
  }

  /**
   * Loads or reloads the whole type. After a reload, listeners receive the differences and must not treat them as a
   * continuation of earlier changes. Throws ServiceUnavailableError, including when the store is behind this cache.
   */
  async load(knownStoreGeneration = 0): Promise<void> {
    // A later store generation may start at a lower revision than this cache has.
    const min =
      knownStoreGeneration > this.storeGeneration ? { storeGeneration: knownStoreGeneration, revision: 0 } : this;
    const loaded = await loadType(
      this.type,
      this.dependencies.store,
      this.#factory,
      this.#lazyObjects,
      this.#entries,
      min,
    );
    const changes = this.#listeners.size > 0 ? this.#differences(loaded) : [];
    this.#order.touchAll();
    this.#byNode = undefined;
    const { entries, revision, storeGeneration, generations } = loaded;
    for (const entry of this.#entries.values()) if (entries.get(entry.key) !== entry) this.#factory.release(entry);
    this.#entries = entries;
    Object.assign(this, { revision, storeGeneration });
    this.#generations = generations;
    this.#window.clear();
    this.dependencies.pastLists.invalidate(this);
    this.#notify(changes, true);
    if (this.#waiting.size > 0) this.#wake();
  }

  /** Changes which objects a routed cache holds. Listeners receive the differences as after a reload. */
  amend(amendments: readonly Amendment[]): void {
    const { storeGeneration, revision } = this;
    // Creating an entry may throw, and must not leave changes that no listener has seen.
    const entries = amendments.map(
      ({ key, state }) => state && this.#factory.fromAnnouncedSnapshot(state, this.#entries.get(key)),
    );
    const changes = amendments.map(({ key }, i): ChangeEvent => {
      const [previous, entry] = [this.#entries.get(key), entries[i]];
      this.#replace(key, previous, entry);
      const kind = !entry ? 'deleted' : previous ? 'modified' : 'added';
      return { kind, storeGeneration, revision, key, entry: entry ?? previous, previous };
    });
    if (changes.length > 0) this.#notify(changes, true);
    for (const { kind, entry } of changes) if (kind === 'added') (entry as SlabEntry).markAnnounced();
  }

  #differences({ entries, revision, storeGeneration }: LoadedType): ChangeEvent[] {
    return Array.from(changedKeys(this.#entries, entries), (key) => {
      const previous = this.#entries.get(key);
      const entry = entries.get(key);
      const kind = !entry ? 'deleted' : previous ? 'modified' : 'added';
      return { kind, storeGeneration, revision, key, entry: entry ?? previous, previous };
    });
  }

  /**
   * Adopts the store's generation records. Returns false if the store has lost commits that this cache holds; the cache
   * must then be reloaded.
   */
  adoptGenerations(generations: readonly GenerationRecord[], current: number): boolean {
    if (!isInHistory(generations, current, this)) return false;
    this.#generations = generations;
    this.#enterStoreGeneration();
    return true;
  }

  /** Whether a log entry belongs to the history of store generation `current`. */
  isOfHistory(entry: Position, current: number): boolean {
    return entry.storeGeneration === current || isInHistory(this.#generations, current, entry);
  }

  /** Advances to a store generation that starts at the cache's revision, even before its first commit. */
  #enterStoreGeneration(): void {
    const reached = storeGenerationAt(this.#generations, this);
    if (reached === this.storeGeneration) return;
    this.storeGeneration = reached;
    if (this.#waiting.size > 0) this.#wake();
  }

  /** Returns the share of the process's budget that a released cache's recent changes take. */
  dropChanges(): void {
    this.#window.clear();
  }

  get(key: ObjectKey): CacheEntry | undefined {
    const entry = this.#entries.get(key);
    return isSummaryEntry(entry) ? undefined : entry;
  }

  entries(): Iterable<CacheEntry> {
    return this.#entries.values();
  }

  list(namespace?: string): readonly CacheEntry[] {
    const entries = this.#list(namespace);
    return this.#factory.hasSummaries ? entries.filter((entry) => !isSummaryEntry(entry)) : entries;
  }

  #list(namespace: string | undefined): readonly CacheEntry[] {
    if (namespace === undefined) return this.#order.snapshot(this.#entries);
    return inNamespace(this.#order.sorted(this.#entries), namespace);
  }

  page(query: PageQuery): Page {
    return selectPage(this.#candidates(query), query);
  }

  #candidates({ node }: PageQuery): readonly CacheEntry[] {
    if (!node) return this.#order.sorted(this.#entries);
    this.#byNode ??= new NodeIndex(this.#entries.values());
    return this.#byNode.sortedKeys(node).map((key) => this.#entries.get(key)!);
  }

  async pageAt({ storeGeneration, revision }: Position, query: PageQuery): Promise<Page | undefined> {
    let past: PastList | undefined;
    // Check again after every read of the store, because the history may have changed.
    while (this.isKnown(storeGeneration, revision)) {
      const held = this.#window.since(revision, this.revision);
      if (held) return selectPage(this.#candidates(query), query, statesBefore(held));
      if (!past || past.isInvalid) past = this.dependencies.pastLists.of(this, revision);
      const newer = this.#window.since(past.upTo, this.revision);
      if (newer) return selectPage(this.#candidates(query), query, statesBefore(newer, past.states));
      if (!(await this.#readPast(past))) return undefined;
    }
    return undefined;
  }

  /**
   * Reads more earlier states into `past`. Returns false if the store no longer has them or they exceed the memory
   * limit.
   */
  #readPast(past: PastList): Promise<boolean> {
    return past.readOnce(() => this.#readPastPage(past));
  }

  async #readPastPage(past: PastList): Promise<boolean> {
    const { type, dependencies, storeGeneration } = this;
    const read = await dependencies.store
      .readPast(type, past.revision, past.upTo, pastLimits.logPageEntries)
      .catch((error: Error) => {
        throw error instanceof StoreUnavailableError ? new ServiceUnavailableError(error.message) : error;
      });
    if (read.kind === 'behind') return false;
    // Either the store is behind the cache, or the cache has not yet seen that the store lost commits.
    if (!read.upTo || read.upTo.storeGeneration > storeGeneration || !this.isOfHistory(read.upTo, storeGeneration))
      throw new ServiceUnavailableError(`the store returned data for ${type} from a different store generation`);
    for (const state of read.states) past.add(state.key, this.#pastEntry(state));
    // Stop at the cache's revision, because later commits may still be lost.
    past.upTo = Math.max(past.upTo, Math.min(read.upTo.revision, this.revision));
    return dependencies.pastLists.evictToFit(past);
  }

  #pastEntry({ key, storeGeneration, revision, bytes }: PastState): CacheEntry | undefined {
    if (!bytes) return undefined;
    const entry = this.#factory.createDetached({ key, storeGeneration, revision, bytes });
    entry.dropParsed();
    return entry;
  }

  get isAlwaysFresh(): boolean {
    return this.dependencies.freshness.isConstant ?? false;
  }

  fresh(): Promise<void> {
    return this.dependencies.freshness.fresh(this.type);
  }

  reached(revision: number, timeoutMs: number, storeGeneration = 0): Promise<boolean> {
    if (this.revision >= revision && this.storeGeneration >= storeGeneration) return Promise.resolve(true);
    return new Promise((resolve) => {
      const timer = this.dependencies.clock.after(timeoutMs, () => {
        this.#waiting.delete(waiter);
        resolve(false);
      });
      const waiter = {
        revision,
        storeGeneration,
        wake: () => {
          timer.cancel();
          resolve(true);
        },
      };
      this.#waiting.add(waiter);
    });
  }

  async since(revision: number): Promise<readonly ChangeEvent[] | undefined> {
    for (let tries = 1; tries <= readTriesMax; tries++) {
      const held = this.#window.since(revision, this.revision);
      if (held) return held;
      const read = await this.#readSince(revision);
      if (read !== 'overtaken') return read;
      await this.fresh();
    }
    return undefined;
  }

  /**
   * Reads the changes after `revision` from the change log. Returns `overtaken` if the store lost its tail meanwhile,
   * so that the entries may not all belong to this cache's history.
   */
  async #readSince(revision: number): Promise<readonly ChangeEvent[] | undefined | 'overtaken'> {
    const { revision: upTo, storeGeneration } = this;
    const changes: ChangeEvent[] = [];
    for (let from = revision; from < upTo;) {
      const read = await this.dependencies.store.readLog(this.type, from, logPageEntries);
      if (read.kind === 'behind') return undefined;
      if (read.entries.length === 0) return 'overtaken';
      for (const entry of read.entries) {
        if (entry.revision > upTo) break;
        if (entry.storeGeneration > storeGeneration) return 'overtaken';
        if (!this.isOfHistory(entry, storeGeneration))
          throw new ServiceUnavailableError(`the store returned stale data for ${this.type}`);
        changes.push(this.#factory.toChangeEvent(entry));
      }
      from = read.entries.at(-1)!.revision;
    }
    // The cache was reloaded meanwhile, so the entries may belong to its previous history.
    if (!this.isKnown(storeGeneration, upTo)) return 'overtaken';
    // Commits that were applied during the read are in the window.
    return [...changes, ...(this.#window.since(upTo, this.revision) ?? [])];
  }

  isKnown(storeGeneration: number, revision: number): boolean {
    if (storeGeneration === this.storeGeneration) return true;
    return isInHistory(this.#generations, this.storeGeneration, { storeGeneration, revision });
  }

  subscribe(listener: ChangeListener): () => void {
    return this.#subscribe(listener, false);
  }

  #subscribe(listener: ChangeListener, seesSummaries: boolean): () => void {
    this.#listeners.set(listener, seesSummaries);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Applies commits, which must directly follow `revision` in order, and calls each listener once with all of them.
   * Returns the entry for each commit.
   */
  applyCommits(commits: readonly Committed[]): (CacheEntry | undefined)[] {
    const changes = commits.map((commit) => this.#applyCommit(commit));
    if (this.#generations.at(-1)?.startedAfter === this.revision) this.#enterStoreGeneration();
    this.#notify(changes);
    for (const { kind, entry } of changes)
      if (entry instanceof DetachedEntry) this.dependencies.parsed.trackCreated(entry);
      else if (kind === 'added') (entry as SlabEntry).markAnnounced();
    if (this.#waiting.size > 0) this.#wake();
    if (this.#isCompactionDue()) this.#compact();
    return changes.map((change) => change.entry);
  }

  /** A listener's defect must neither fail the commits, which are stored, nor hide them from other listeners. */
  #notify(changes: readonly ChangeEvent[], isReload?: true): void {
    const whole = this.#factory.hasSummaries ? changes.map(hideSummary) : changes;
    for (const [listener, seesSummaries] of this.#listeners) {
      try {
        listener(seesSummaries ? changes : whole, isReload);
      } catch (error) {
        skipItem('cache-listener', changes.length === 1 ? `${this.type}/${changes[0]!.key}` : this.type, error);
      }
    }
  }

  #applyCommit(commit: Committed): WindowedChange {
    if (commit.revision !== this.revision + 1)
      throw new Error(`${this.type}: revision ${commit.revision} does not follow ${this.revision}`);
    const { key } = commit;
    const before = key === undefined ? undefined : this.#entries.get(key);
    const entry =
      commit.kind === 'put'
        ? this.#put(commit, before)
        : commit.kind === 'delete'
          ? this.#delete(commit, before)
          : undefined;
    this.revision = commit.revision;
    this.storeGeneration = commit.storeGeneration;
    const change: WindowedChange = {
      kind: commit.kind === 'put' ? (before ? 'modified' : 'added') : commit.kind === 'delete' ? 'deleted' : 'marker',
      storeGeneration: commit.storeGeneration,
      revision: commit.revision,
      key: key ?? '',
      entry,
      previous: before,
      before,
    };
    this.#window.push(change);
    return change;
  }

  #put(commit: Committed, before: SlabEntry | undefined): SlabEntry {
    const entry = this.#factory.fromCommit(commit as CommittedState, before);
    this.#replace(entry.key, before, entry);
    return entry;
  }

  #delete(commit: Committed, before: SlabEntry | undefined): CacheEntry {
    this.#replace(commit.key!, before, undefined);
    return this.#factory.createDeleted(commit as CommittedState);
  }

  #replace(key: ObjectKey, before: SlabEntry | undefined, after: SlabEntry | undefined): void {
    if (after) this.#entries.set(key, after);
    else this.#entries.delete(key);
    this.#order.touch(key);
    this.#byNode?.move(key, nodeOf(before), nodeOf(after));
    if (before) this.#factory.release(before);
  }

  #wake(): void {
    for (const waiter of this.#waiting) {
      if (waiter.revision > this.revision || waiter.storeGeneration > this.storeGeneration) continue;
      this.#waiting.delete(waiter);
      waiter.wake();
    }
  }

  /** See LazyObjects.unloadIdle. */
  unloadIdle(typeBytesMin: number): number {
    const bytes = this.#lazyObjects.unloadIdle(this.#entries.values(), typeBytesMin);
    if (bytes > 0) this.#compact();
    return bytes;
  }

  #isCompactionDue(): boolean {
    if (this.#arena.hasTurnedOver && this.#window.bytes < QUIET_WINDOW_BYTES) return true;
    return Math.abs(this.revision - this.#compactedAt) >= COMPACT_EVERY;
  }

  #compact(): void {
    this.#compactedAt = this.revision;
    this.#factory.forgetUnusedLabels(this.size);
    const sparse = this.#arena.sparse();
    if (sparse.size > 0)
      for (const entry of this.#entries.values()) if (entry.slab && sparse.has(entry.slab)) entry.move(this.#arena);
    this.#arena.markCompacted();
  }
}

function* changedKeys(before: ReadonlyMap<ObjectKey, SlabEntry>, after: ReadonlyMap<ObjectKey, SlabEntry>) {
  for (const key of before.keys()) if (!after.has(key)) yield key;
  for (const [key, entry] of after) if (before.get(key) !== entry) yield key;
}
