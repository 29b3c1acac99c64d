/** Implements views on top of this process's caches. */
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { Clock, Timer } from '../process/clock.js';
import { skipItem } from '../process/skipped-items.js';
import { type Sliced, Slicer } from '../process/slicer.js';
import type { Turn } from '../process/turn.js';
import type { ChangeEvent } from './change.js';
import { InitialParseCache, type ObjectOf, ownObject } from './initial-parse-cache.js';
import { hasMetadataFeed } from './metadata-feed.js';
import { ALL_ROUTES, NO_ROUTES, type Routes, SUMMARIES } from './pod-routes.js';
import type { CacheEntry, CacheReader, ResourceCache, ResourceCaches } from './resource-cache.js';
import { type View, type ViewChange, Views, type ViewSpec } from './view.js';
import { attribute, type Contained, type SetAsideError } from '../containment/containment.js';
import { viewWork } from '../containment/work.js';

const catchUpMs = 60_000;
/** How long an unused view stays open. A failed controller or actor restarts within this time and reuses its views. */
const unusedMs = 10_000;
/** Larger views are filled in slices. A host that filled them in one turn could lose its lease at every start. */
const FILL_AT_ONCE_MAX = 2_048;
/** Long, so that a view also fills soon on a busy host. */
const FILL_SLICE_MS = 100;
/** Views that fill together stay this close, so they share the cache's parsed objects. */
const FILL_STEP_ENTRIES = 64;
/** A view starts to fill where the others are, and wraps around. */
const fillPositions = new WeakMap<ResourceCache, number>();
const NONE = {};
const NO_VALUES: readonly string[] = [];

interface ViewDependencies extends Contained {
  readonly turn?: Turn;
  readonly fillAtOnceMax?: number | undefined;
}

interface OpenView {
  readonly view: Promise<LiveView<unknown>>;
  /** The cache that feeds the view, once it is loaded. */
  cache?: ResourceCache;
  readonly releaseCache: () => void;
  /** The number of borrowers that have not released the view. */
  refCount: number;
  /** Whether the view was requested through `of`, and so stays open permanently. */
  isPermanent: boolean;
  closeTimer: Timer | undefined;
}

/** A counted reference to a view. */
export interface ViewHandle {
  readonly view: Promise<View<unknown>>;
  /** If present, the view may lack items of the borrower until this resolves. */
  readonly complete: Promise<unknown> | undefined;
  /** Whether the view's type was deleted, so that it will never change again. */
  isObsolete(): boolean;
  /** Keeps the cache as after a list, until following it has cost as much as loading it again. */
  markRead(): void;
  /** Releases the reference. Call it only once. */
  release(): void;
}

export class LiveViews extends Views {
  readonly #views = new Map<ViewSpec<unknown>, OpenView>();
  readonly #initialParses = new InitialParseCache();
  readonly #slicer: Slicer | undefined;

  /** `clock` is needed only to close views that were borrowed through `acquire` and, with `turn`, to fill large ones. */
  constructor(
    private readonly caches: ResourceCaches,
    private readonly clock?: Clock,
    private readonly deps: ViewDependencies = {},
  ) {
    super();
    this.#slicer = clock && deps.turn && new Slicer(clock, deps.turn, FILL_SLICE_MS);
  }

  of<P>(spec: ViewSpec<P>): Promise<View<P>> {
    const open = this.#getOrOpen(spec as ViewSpec<unknown>);
    open.isPermanent = true;
    const view = open.view as Promise<View<unknown>> as Promise<View<P>>;
    if (!this.#isRouted(spec as ViewSpec<unknown>)) return view;
    const complete = spec.readsSummaries ? this.caches.borrow(spec.type, SUMMARIES).cache : this.caches.of(spec.type);
    return Promise.all([view, complete]).then(() => view);
  }

  /** Borrows a view. It is closed some time after the last borrower releases it. `routes` limits the objects it needs. */
  acquire<P>(spec: ViewSpec<P>, routes: Routes = spec.readsSummaries ? SUMMARIES : ALL_ROUTES): ViewHandle {
    const routed = this.#isRouted(spec as ViewSpec<unknown>) ? this.caches.borrow(spec.type, routes) : undefined;
    const open = this.#getOrOpen(spec as ViewSpec<unknown>);
    open.refCount++;
    open.closeTimer?.cancel();
    return {
      view: open.view,
      complete: routed?.cache,
      isObsolete: () => this.#isObsolete(spec as ViewSpec<unknown>, open),
      markRead: () => open.cache && this.#cachesFor(spec as ViewSpec<unknown>).hold(open.cache)(),
      release: () => {
        routed?.release();
        if (--open.refCount > 0 || open.isPermanent) return;
        open.closeTimer = this.clock?.after(unusedMs, () => this.#close(spec as ViewSpec<unknown>, open));
      },
    };
  }

  /**
   * Reads one namespace from the store's index into a view that never changes. Returns undefined if there is no index,
   * the namespace is very large, or the read fails.
   */
  async copyNamespace<P>(spec: ViewSpec<P>, namespace: string): Promise<View<P> | undefined> {
    const copy = await this.caches.forNamespace(spec.type, { namespace, limit: 0, avoidsCache: true });
    if (!copy) return undefined;
    const empty = new LiveView(spec, copy, this.deps, () => false);
    const view = await empty.fill(this.#initialParses.parserFor(copy), this.#slicer);
    view.close();
    return view;
  }

  #close(spec: ViewSpec<unknown>, open: OpenView): void {
    if (open.refCount > 0 || open.isPermanent) return;
    if (this.#views.get(spec) === open) this.#views.delete(spec);
    open.view.then((view) => view.close()).catch(() => {}); // A view that failed to open needs no closing.
    open.releaseCache();
  }

  #getOrOpen(spec: ViewSpec<unknown>): OpenView {
    const open = this.#views.get(spec);
    return open && !this.#isObsolete(spec, open) ? open : this.#open(spec);
  }

  /** A custom type that was deleted has no cache, and gets a new one if it is recreated. */
  #isObsolete(spec: ViewSpec<unknown>, { cache }: OpenView): boolean {
    return cache !== undefined && cache !== this.#cachesFor(spec).loaded(spec.type);
  }

  #cachesFor({ type, ofTies, isInMetadataFeed }: ViewSpec<unknown>): ResourceCaches {
    const needsOnlyMetadata = (ofTies !== undefined || isInMetadataFeed === true) && hasMetadataFeed(type);
    return (needsOnlyMetadata ? this.caches.metadata : undefined) ?? this.caches;
  }

  #isRouted(spec: ViewSpec<unknown>): boolean {
    return this.#cachesFor(spec).isRouted?.(spec.type) ?? false;
  }

  #open(spec: ViewSpec<unknown>): OpenView {
    const borrowed = this.#cachesFor(spec).borrow(spec.type, NO_ROUTES); // Its readers hold the routes.
    const view = borrowed.cache.then((cache) => {
      open.cache = cache;
      const empty = new LiveView(spec, cache, this.deps, () => this.#isObsolete(spec, open));
      return empty.fill(this.#initialParses.parserFor(cache), this.#slicer);
    });
    const open: OpenView = {
      view,
      releaseCache: borrowed.release,
      refCount: 0,
      isPermanent: false,
      closeTimer: undefined,
    };
    this.#views.set(spec, open);
    view.catch(() => this.#views.delete(spec)); // The next caller retries.
    return open;
  }
}

type Listener<P> = (change: ViewChange<P>) => void;

interface Index {
  readonly name: string;
  readonly keys: Map<string, Set<ObjectKey>>;
}

class LiveView<P> implements View<P> {
  readonly type: string;
  readonly unreadable = new Map<ObjectKey, Error>();
  readonly #items = new Map<ObjectKey, P>();
  /**
   * Indexes are built on first use, because most are never queried and types can be large. They are kept in an array,
   * because every change iterates over them.
   */
  readonly #indexes: Index[] = [];
  readonly #listeners = new Set<Listener<P>>();
  /** Listeners by index name, then by value. */
  readonly #listenersOf = new Map<string, Map<string, Set<Listener<P>>>>();
  readonly #source: CacheReader;
  readonly #unsubscribe: () => void;
  /** The unreadable objects that are set aside, which may end without a change. */
  #setAside: { readonly keys: Set<ObjectKey>; readonly timer: Timer | undefined } | undefined;

  constructor(
    private readonly spec: ViewSpec<P>,
    private readonly cache: ResourceCache,
    private readonly deps: ViewDependencies,
    readonly isObsolete: () => boolean,
  ) {
    this.type = spec.type;
    this.#source = (spec.readsSummaries ? cache.withSummaries : undefined) ?? cache;
    this.#unsubscribe = this.#source.subscribe((changes) => {
      for (const change of changes)
        if (change.kind !== 'marker') this.#attribute(change.key, () => this.#apply(change));
    });
  }

  /** Adds the existing objects. Nothing may read the view until this has finished. */
  fill(parse: ObjectOf, slicer: Slicer | undefined): this | Promise<this> {
    const entries = this.#source.list();
    const isLarge = entries.length > (this.deps.fillAtOnceMax ?? FILL_AT_ONCE_MAX);
    if (slicer && isLarge && !this.spec.isUrgent) return slicer.run(this.#fillInSteps(entries, parse));
    for (const entry of entries) this.#add(entry, parse);
    return this;
  }

  *#fillInSteps(entries: readonly CacheEntry[], parse: ObjectOf): Sliced<this> {
    const from = fillPositions.get(this.cache) ?? 0;
    for (let i = from; i < from + entries.length; i++) {
      const entry = entries[i % entries.length]!;
      // Otherwise the subscription has applied a later state.
      if (this.#source.get(entry.key) === entry) this.#add(entry, parse);
      if (i % FILL_STEP_ENTRIES !== 0) continue;
      fillPositions.set(this.cache, i % entries.length);
      yield;
    }
    return this;
  }

  #add(entry: CacheEntry, parse: ObjectOf): void {
    const item = this.#attribute(entry.key, () => this.#project(entry.key, entry, parse));
    if (item !== undefined) this.#items.set(entry.key, item);
  }

  /** Stops updating the view. */
  close(): void {
    this.#unsubscribe();
    this.#setAside?.timer?.cancel();
  }

  get revision(): number {
    return this.cache.revision;
  }

  get storeGeneration(): number {
    return this.cache.storeGeneration;
  }

  get size(): number {
    return this.#items.size;
  }

  get(key: ObjectKey): P | undefined {
    const item = this.#items.get(key);
    if (item === undefined && this.unreadable.has(key)) throw this.unreadable.get(key)!;
    return item;
  }

  all(): IterableIterator<[ObjectKey, P]> {
    return this.#items.entries();
  }

  *by(index: string, value: string): IterableIterator<P> {
    for (const key of this.#index(index)?.get(value) ?? []) yield this.#items.get(key)!;
  }

  #index(name: string): ReadonlyMap<string, ReadonlySet<ObjectKey>> | undefined {
    const known = this.#indexes.find((index) => index.name === name);
    if (known || !this.spec.indexes?.[name]) return known?.keys;
    const keys = new Map<string, Set<ObjectKey>>();
    for (const [key, item] of this.#items)
      for (const value of this.#attribute(key, () => this.#valuesOf(name, key, item))) addTo(keys, value, key);
    this.#indexes.push({ name, keys });
    return keys;
  }

  onChange(listener: Listener<P>): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  onChangeOf(index: string, value: string, listener: Listener<P>): () => void {
    const byValue = this.#listenersOf.get(index) ?? new Map<string, Set<Listener<P>>>();
    const listeners = byValue.get(value) ?? new Set();
    this.#listenersOf.set(index, byValue.set(value, listeners.add(listener)));
    return () => {
      if (listeners.delete(listener) && listeners.size === 0) byValue.delete(value);
    };
  }

  async reached(revision: number): Promise<void> {
    // A committed revision arrives eventually unless the store loses it, so keep waiting rather than act on stale data.
    const { storeGeneration } = this.cache;
    while (!(await this.cache.reached(revision, catchUpMs)) && this.cache.storeGeneration === storeGeneration);
  }

  fresh(): Promise<void> {
    return this.cache.fresh();
  }

  #attribute<T>(key: ObjectKey, fn: () => T): T {
    return attribute(this.deps, viewWork(this.type, key), fn);
  }

  #refusalOf(key: ObjectKey): SetAsideError | undefined {
    const { containment } = this.deps;
    const refusal = containment?.refusalOf(viewWork(this.type, key));
    if (refusal)
      (this.#setAside ??= { keys: new Set(), timer: containment?.recheckLater(() => this.#recheck()) }).keys.add(key);
    return refusal;
  }

  #recheck(): void {
    const { keys } = this.#setAside!;
    this.#setAside = undefined;
    for (const key of keys) {
      const entry = this.#source.get(key);
      if (entry && (this.spec.fallback || this.unreadable.has(key)) && !this.#refusalOf(key))
        this.#attribute(key, () => this.#apply({ kind: 'modified', key, entry, revision: this.revision }));
    }
  }

  #apply(change: Pick<ChangeEvent, 'kind' | 'key' | 'entry' | 'revision'>): void {
    this.unreadable.delete(change.key);
    const after = change.kind === 'deleted' ? undefined : this.#project(change.key, change.entry!);
    if (this.unreadable.has(change.key)) return; // To listeners, a missing item would mean a deletion.
    const before = this.#replace(change.key, after);
    if (before === undefined && after === undefined) return;
    const event: ViewChange<P> = { key: change.key, before, after, revision: change.revision };
    this.#notify(this.#listeners, event);
    if (this.#listenersOf.size === 0) return;
    for (const [index, byValue] of this.#listenersOf) {
      const values = this.#valuesOf(index, change.key, after);
      const former = this.#valuesOf(index, change.key, before).filter((value) => !values.includes(value));
      for (const value of [...values, ...former]) this.#notify(byValue.get(value) ?? [], event);
    }
  }

  #project(key: ObjectKey, entry: CacheEntry, objectOf = ownObject): P | undefined {
    const { spec } = this;
    try {
      if (spec.concerns && !spec.concerns(entry.key, entry.fields ?? NONE)) return undefined;
      const refusal = this.#refusalOf(key);
      if (refusal) throw refusal;
      return spec.ofTies ? spec.ofTies(entry.ties) : spec.project(objectOf(entry), entry.key);
    } catch (error) {
      if (spec.fallback) skipItem('view', `${this.type}/${key}`, error);
      else this.#markUnreadable(key, error as Error);
      return spec.fallback?.(entry);
    }
  }

  #notify(listeners: Iterable<Listener<P>>, event: ViewChange<P>): void {
    for (const listener of listeners) {
      try {
        listener(event);
      } catch (error) {
        skipItem('view-listener', `${this.type}/${event.key}`, error);
      }
    }
  }

  #markUnreadable(key: ObjectKey, cause: Error): void {
    this.unreadable.set(key, new Error(`cannot read ${this.type} ${key}: ${cause.message}`));
    skipItem('view', `${this.type}/${key}`, cause);
  }

  #valuesOf(index: string, key: ObjectKey, item: P | undefined): readonly string[] {
    if (index === 'key') return [key];
    try {
      return item === undefined ? NO_VALUES : this.spec.indexes![index]!(item);
    } catch (error) {
      if (item === this.#items.get(key)) this.#markUnreadable(key, error as Error);
      return NO_VALUES;
    }
  }

  #replace(key: ObjectKey, after: P | undefined): P | undefined {
    const before = this.#items.get(key);
    if (after === undefined) this.#items.delete(key);
    else this.#items.set(key, after);
    for (const { name, keys } of this.#indexes) {
      const oldValues = this.#valuesOf(name, key, before);
      const newValues = this.#valuesOf(name, key, after);
      // The common case.
      if (oldValues.length === newValues.length && oldValues.every((value, i) => value === newValues[i])) continue;
      for (const value of oldValues) unindex(keys, value, key);
      for (const value of newValues) addTo(keys, value, key);
    }
    return before;
  }
}

function addTo(index: Map<string, Set<ObjectKey>>, value: string, key: ObjectKey): void {
  const keys = index.get(value);
  if (keys) keys.add(key);
  else index.set(value, new Set([key]));
}

function unindex(index: Map<string, Set<ObjectKey>>, value: string, key: ObjectKey): void {
  const keys = index.get(value);
  keys?.delete(key);
  if (keys?.size === 0) index.delete(value);
}
