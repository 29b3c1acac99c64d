/** The cache entry of an object. A process has one per object, shared by the resource actor, watches and views. */
import {
  type SharedMetadata,
  readMetadata,
  parseCanonical,
  spliceInto,
  splicedLength,
  findSpliceOffset,
} from '../../schemas/meta/canonical.js';
import {
  type KubeObject,
  type ObjectKey,
  type ObjectMeta,
  type OwnershipInfo,
  ownershipInfoOf,
} from '../../schemas/meta/object.js';
import { encodeResourceVersion } from '../../schemas/meta/resource-version.js';
import type { Clock } from '../process/clock.js';
import { freezeInTests } from '../process/frozen-objects.js';
import { type Parsed, ParsedRing } from './parsed-ring.js';
import type { CacheEntry } from './resource-cache.js';
import type { Slab, SlabArena } from './slab-arena.js';

/**
 * Limits which entries keep their parsed object. New objects keep it only briefly, for immediate readers: if it lived
 * longer, the garbage collector would copy it, which costs as much as parsing it again. Objects that are updated or
 * read later are tracked separately, because they are likely to be used again.
 */
export class ParsedObjects {
  readonly #created: ParsedRing;
  readonly #used: ParsedRing;

  constructor(usedMax: number, createdMax: number, clock: Clock) {
    this.#used = new ParsedRing(usedMax, clock);
    this.#created = new ParsedRing(createdMax, clock);
  }

  /** Tracks the entry of a new object, or the last state of a deleted one. */
  trackCreated(entry: Parsed): void {
    this.#created.remember(entry);
  }

  trackUsed(entry: Parsed): void {
    this.#used.remember(entry);
  }
}

export interface EntryFields {
  readonly key: ObjectKey;
  readonly namespace: string | undefined;
  readonly uid: string;
  readonly labels: Readonly<Record<string, string>> | undefined;
  readonly fields: Readonly<Record<string, string>> | undefined;
}

/**
 * What is known about an object that is not parsed. `trackCreated`: it is new and listeners are still being called.
 * `untied`: it has no owner references, finalizers or deletion timestamp.
 */
type Unparsed = 'created' | 'untied';

/** Whether the bytes were stored or read since the last sweep (`recent`) or not (`idle`), or must stay in memory. */
type Use = 'recent' | 'idle' | 'pinned';

/** Lazily loads bytes that were left in the store, and passes them to the entry's `storeBytes`. */
export interface LazyByteSource {
  fetch(entry: SlabEntry): void;
}

/** A cache entry whose bytes are in a slab. There may be 100,000 of them, so it stores nothing that can be derived. */
export class SlabEntry implements CacheEntry {
  readonly key: ObjectKey;
  readonly namespace: string | undefined;
  readonly labels: Readonly<Record<string, string>> | undefined;
  /** Recomputed when the type's definition changes. */
  fields: Readonly<Record<string, string>> | undefined;
  length = 0;
  /** Undefined while the bytes are only in the store. */
  slab: Slab | undefined;
  #offset = 0;
  #object: KubeObject | Unparsed | undefined;
  #use: Use = 'recent';

  /**
   * Unless `lazySource` is given, the caller must call `storeBytes` next. A parsed `object` must include its
   * resourceVersion, and the caller must register the entry with `parsed`.
   */
  constructor(
    facts: Omit<EntryFields, 'uid'>,
    readonly storeGeneration: number,
    readonly revision: number,
    private readonly parsed: ParsedObjects,
    object?: KubeObject | Unparsed,
    private lazySource?: LazyByteSource,
  ) {
    this.key = facts.key;
    this.namespace = facts.namespace;
    this.labels = freezeInTests(facts.labels);
    this.fields = facts.fields;
    this.#object = freezeInTests(object);
  }

  /** Copies canonical bytes into the arena, inserting the resourceVersion. */
  storeBytes(bytes: Uint8Array, arena: SlabArena, prefixLength = findSpliceOffset(bytes)): void {
    const { resourceVersion } = this;
    this.length = splicedLength(bytes, resourceVersion);
    this.slab = arena.reserve(this.length);
    this.#offset = this.slab.used - this.length;
    spliceInto(this.slab.buffer, this.#offset, bytes, prefixLength, resourceVersion);
  }

  get name(): string {
    return this.namespace === undefined ? this.key : this.key.slice(this.namespace.length + 1);
  }

  get uid(): string {
    return this.#metadata.uid;
  }

  get #metadata(): ObjectMeta {
    return typeof this.#object === 'object' ? this.#object.metadata : readMetadata(this.bytes);
  }

  get resourceVersion(): string {
    return resourceVersionOf(this.storeGeneration, this.revision);
  }

  get bytes(): Buffer {
    if (!this.slab) this.lazySource!.fetch(this);
    if (this.#use === 'idle') this.#use = 'recent';
    return this.slab!.buffer.subarray(this.#offset, this.#offset + this.length);
  }

  pin(): void {
    if (!this.slab) this.lazySource!.fetch(this);
    this.#use = 'pinned';
  }

  /**
   * Drops the bytes if they were not read since the previous call, and returns how many were dropped. `lazySource` must
   * be able to fetch them again. Slices returned earlier stay valid.
   */
  unloadIfIdle(arena: SlabArena, lazySource: LazyByteSource): number {
    if (!this.slab || this.#use === 'pinned') return 0;
    if (this.#use === 'recent') {
      this.#use = 'idle';
      return 0;
    }
    arena.release(this.slab, this.length);
    this.slab = undefined;
    this.lazySource = lazySource;
    return this.length;
  }

  /** Callers retain the result, so an object without ties returns the entry itself, which costs no extra memory. */
  get ties(): OwnershipInfo {
    if (this.#object === 'untied') return this;
    const metadata = this.#metadata;
    return isUntied(metadata) ? this : ownershipInfoOf(this.key, metadata);
  }

  get object(): KubeObject {
    return typeof this.#object === 'object' ? this.#object : this.#parse(this.#object === 'created');
  }

  #parse(isCreated: boolean): KubeObject {
    const object = freezeInTests(parseCanonical(this.bytes));
    this.#object = object;
    if (!isCreated) this.parsed.trackUsed(this);
    return object;
  }

  /**
   * Called after all listeners have seen this new object. Until then its parsed form is exempt from eviction, even if
   * its batch is larger than the limit.
   */
  markAnnounced(): void {
    if (typeof this.#object === 'object') this.parsed.trackCreated(this);
    else if (this.#object === 'created') this.#object = undefined;
  }

  /** Frees the parsed object. It is parsed again on the next access. */
  dropParsed(): void {
    this.#object = undefined;
  }

  /** Copies the bytes to another slab. Slices returned earlier stay valid. */
  move(arena: SlabArena): void {
    const { slab, length } = this;
    const start = this.#offset;
    this.slab = arena.reserve(length);
    this.#offset = this.slab.used - length;
    slab!.buffer.copy(this.slab.buffer, this.#offset, start, start + length);
    arena.release(slab!, length);
  }
}

export const isUntied = ({ ownerReferences, finalizers, deletionTimestamp }: SharedMetadata): boolean =>
  ownerReferences === undefined && finalizers === undefined && deletionTimestamp === undefined;

export const resourceVersionOf = (storeGeneration: number, revision: number): string =>
  encodeResourceVersion({ storeGeneration, revision });
