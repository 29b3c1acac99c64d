/**
 * A process's copy of one resource type. It serves GET, LIST and WATCH, feeds the views and, in embedded mode, holds
 * the state of the resource actors. All of them share one entry per object, whose bytes are kept in slabs and parsed on
 * demand.
 */
import type { KubeObject, ObjectKey, OwnershipInfo } from '../../schemas/meta/object.js';
import type { ChangeEvent } from './change.js';
import type { VersionConverter } from './converted-cache.js';
import type { Position } from './lineage.js';
import type { NamespaceQuery } from './namespace-lists.js';
import type { Routes } from './pod-routes.js';

/** One state of an object. Entries are immutable; a change creates a new one. */
export interface CacheEntry {
  readonly key: ObjectKey;
  readonly namespace: string | undefined;
  readonly name: string;
  readonly uid: string;
  readonly storeGeneration: number;
  readonly revision: number;
  readonly resourceVersion: string;
  readonly labels: Readonly<Record<string, string>> | undefined;
  /** The selectable fields other than metadata.name and metadata.namespace. */
  readonly fields: Readonly<Record<string, string>> | undefined;
  /**
   * UTF-8 JSON, including the resourceVersion. It is a view into a slab, so holding it or the entry retains the whole
   * slab.
   */
  readonly bytes: Uint8Array;
  /** Ownership and deletion metadata, available without parsing the whole object. Immutable. */
  readonly ties: OwnershipInfo;
  /** The parsed object. Immutable. Only a few are cached, so do not retain it for long. */
  readonly object: KubeObject;
  /**
   * Keeps the bytes in memory for the life of the entry. Call it before committing a write that replaces the entry,
   * because the store then no longer has them. Absent if they are always in memory. Throws ServiceUnavailableError.
   */
  pin?(): void;
}

export interface Page {
  readonly entries: readonly CacheEntry[];
  /** The key after which the next page starts, if there is one. */
  readonly next: ObjectKey | undefined;
  /** The number of entries after this page, for a query without `matches`. */
  readonly remaining: number;
}

/** Selects a page of entries in key order. `limit` counts only matching entries. */
export interface PageQuery {
  readonly namespace?: string;
  /** Set if `matches` accepts only objects with this `spec.nodeName`, which an index then finds. */
  readonly node?: string;
  readonly after?: ObjectKey;
  readonly limit?: number;
  readonly matches?: (entry: CacheEntry) => boolean;
}

export type CacheReader = Pick<ResourceCache, 'get' | 'list' | 'subscribe'>;

export interface ResourceCache {
  readonly type: string;
  readonly storeGeneration: number;
  /** The latest revision applied. */
  readonly revision: number;
  readonly resourceVersion: string;
  readonly size: number;
  /**
   * These three methods, without hiding the summaries of pods (pod-summary.ts). The others serve API clients, and a
   * process that does so has no summaries.
   */
  readonly withSummaries?: CacheReader;

  get(key: ObjectKey): CacheEntry | undefined;

  /** Returns the current entries of one namespace or of all, sorted by key. */
  list(namespace?: string): readonly CacheEntry[];

  /** Returns a page of the current entries. */
  page(query: PageQuery): Page;

  /**
   * Returns a page as of an earlier version, which the cache must have `reached`. Returns undefined if that version is
   * no longer available (410 Gone). Throws ServiceUnavailableError.
   */
  pageAt(version: Position, query: PageQuery): Promise<Page | undefined>;

  /**
   * Resolves when the cache holds all commits from before the call. Calls in one event-loop turn share one read of the
   * store. Throws ServiceUnavailableError.
   */
  fresh(): Promise<void>;
  /** True if the cache is always current, so that callers may skip `fresh`. */
  readonly isAlwaysFresh?: boolean;

  /**
   * Resolves with true once the cache has reached `revision` and at least `storeGeneration`, or with false after
   * `timeoutMs`.
   */
  reached(revision: number, timeoutMs: number, storeGeneration?: number): Promise<boolean>;

  /** Returns the changes after `revision` in order, or undefined if the change log no longer has them (410 Gone). */
  since(revision: number): Promise<readonly ChangeEvent[] | undefined>;

  /** Whether a client may resume from this store generation and revision. See docs/concepts/protocol.md, Revisions. */
  isKnown(storeGeneration: number, revision: number): boolean;

  /**
   * Calls `listener` with each batch of changes in revision order, after they are applied. The listener must not throw.
   * Returns a function that unsubscribes.
   */
  subscribe(listener: ChangeListener): () => void;
}

/**
 * `isReload` is true if the type was reloaded, because the store lost recent commits or the change log was trimmed too
 * far, and if the routes of the cache have changed. `changes` is then an unordered diff: enough to update derived state, but not the actual history.
 */
export type ChangeListener = (changes: readonly ChangeEvent[], isReload?: boolean) => void;

export interface ResourceCaches {
  /**
   * Caches of stubs, for readers that need only metadata (metadata-feed.ts). Absent in a process whose caches are its
   * store's only copy, or that runs no controllers.
   */
  readonly metadata?: ResourceCaches | undefined;
  /** Returns the cache of a type, loading it on first use. The process follows the type from then on. */
  of(type: string): Promise<ResourceCache>;
  /**
   * Like `of`, but the cache may be released after `release`, which is idempotent. With `routes`, a routed cache may
   * lack the objects on other routes.
   */
  borrow(type: string, routes?: Routes): { readonly cache: Promise<ResourceCache>; readonly release: () => void };
  /** Whether the type's cache holds only the routes that its readers need. */
  isRouted?(type: string): boolean;
  /** Returns the cache for one list or watch. It is released if the type keeps changing and nobody reads it. */
  forList(type: string): ResourceCache | Promise<ResourceCache>;
  /**
   * Returns the objects of one namespace as of now, or as of a continued list, if reading them alone is cheaper than
   * loading the type. Returns undefined at once if the type is loaded, unless the query avoids the cache.
   */
  forNamespace(type: string, query: NamespaceQuery): Promise<ResourceCache | undefined> | undefined;
  /** Like `forList`, for one object. Returns undefined if reading that object alone is cheaper or quicker. */
  forGet(type: string): ResourceCache | Promise<ResourceCache> | undefined;
  /** Keeps a cache from `forList` until the returned function is called. */
  hold(cache: ResourceCache): () => void;
  /** Calls `listener` with each cache that has been loaded. */
  onLoad(listener: (cache: ResourceCache) => void): void;
  /** Calls `listener` with each cache that is released, and so no longer updated. */
  onRelease(listener: (cache: ResourceCache) => void): void;
  /** A consistent read of one object that needs no cache. Throws ServiceUnavailableError. */
  readFromStore(type: string, key: ObjectKey): Promise<CacheEntry | undefined>;
  /** Returns the cache of a type if it is loaded. This neither keeps it nor makes a routed one complete. */
  loaded(type: string): ResourceCache | undefined;
  /**
   * Returns the cache of a type in a version other than the storage version, converting it on first use. `onEnd` is
   * called when that cache is no longer updated; the next call then creates a new one.
   */
  converted(version: VersionConverter, onEnd: (cache: ResourceCache) => void): Promise<ResourceCache>;
}
