/** The one entry per object that the resource actor, the watch cache and the views of a process share. */
import {
  type AlikeMetadata,
  metadataIn,
  parseCanonical,
  spliceInto,
  splicedLength,
  spliceOffsetIn,
} from '../../schemas/meta/canonical.js';
import { type KubeObject, type ObjectKey, type ObjectMeta, type Ties, tiesOf } from '../../schemas/meta/object.js';
import { encodeResourceVersion } from '../../schemas/meta/resource-version.js';
import type { CacheEntry } from './resource-cache.js';
import type { Slab, SlabArena } from './slab-arena.js';

interface Parsed {
  forget(): void;
}

/**
 * Which entries keep their parsed form. Those of new objects are kept shortly, for whoever looks at once: what lives longer is copied by the collector, which costs as
 * much as to parse it again. An object that was changed or looked at later will be again.
 */
export class ParsedObjects {
  readonly #created: ParsedRing;
  readonly #used: ParsedRing;

  constructor(usedMax: number, createdMax: number) {
    this.#used = new ParsedRing(usedMax);
    this.#created = new ParsedRing(createdMax);
  }

  /** Also for the last state of one that is deleted. */
  created(entry: Parsed): void {
    this.#created.remember(entry);
  }

  used(entry: Parsed): void {
    this.#used.remember(entry);
  }
}

/** The oldest is forgotten first. */
class ParsedRing {
  readonly #ring: (Parsed | undefined)[];
  #next = 0;

  constructor(max: number) {
    this.#ring = Array.from({ length: max });
  }

  remember(entry: Parsed): void {
    this.#ring[this.#next]?.forget();
    this.#ring[this.#next] = entry;
    this.#next = (this.#next + 1) % this.#ring.length;
  }
}

export interface EntryFacts {
  readonly key: ObjectKey;
  readonly namespace: string | undefined;
  readonly uid: string;
  readonly labels: Readonly<Record<string, string>> | undefined;
  readonly fields: Readonly<Record<string, string>> | undefined;
}

/** What is known of an object without a parsed form: `created` if it is new and not all listeners have been called yet, `untied` if nothing ties it to other objects. */
type Unparsed = 'created' | 'untied';

/** Fetches bytes that were left in the store, and hands them over by `hold`. */
export interface LeftBytes {
  fetch(entry: SlabEntry): void;
}

/** There may be a hundred thousand of these, so nothing is kept that can be derived from the rest. */
export class SlabEntry implements CacheEntry {
  readonly key: ObjectKey;
  readonly namespace: string | undefined;
  readonly labels: Readonly<Record<string, string>> | undefined;
  /** Made anew where the type's definition changes. */
  fields: Readonly<Record<string, string>> | undefined;
  length = 0;
  /** Undefined while the bytes are `left` in the store. */
  slab: Slab | undefined;
  #offset = 0;
  #object: KubeObject | Unparsed | undefined;

  /** Without `left`, `hold` must follow. `object`, if given, has its resourceVersion, and `parsed` must be informed that this entry keeps it. */
  constructor(
    facts: Omit<EntryFacts, 'uid'>,
    readonly storeGeneration: number,
    readonly revision: number,
    private readonly parsed: ParsedObjects,
    object?: KubeObject | Unparsed,
    private readonly left?: LeftBytes,
  ) {
    this.key = facts.key;
    this.namespace = facts.namespace;
    this.labels = facts.labels;
    this.fields = facts.fields;
    this.#object = object;
  }

  /** Copies canonical bytes without resourceVersion. */
  hold(bytes: Uint8Array, arena: SlabArena, prefixLength = spliceOffsetIn(bytes)): void {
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
    return typeof this.#object === 'object' ? this.#object.metadata : metadataIn(this.bytes);
  }

  get resourceVersion(): string {
    return resourceVersionOf(this.storeGeneration, this.revision);
  }

  get bytes(): Buffer {
    if (!this.slab) this.left!.fetch(this);
    return this.slab!.buffer.subarray(this.#offset, this.#offset + this.length);
  }

  /** Callers keep the result. If nothing ties the object to others, it is the entry itself, which costs no memory. */
  get ties(): Ties {
    if (this.#object === 'untied') return this;
    const metadata = this.#metadata;
    return isUntied(metadata) ? this : tiesOf(this.key, metadata);
  }

  get object(): KubeObject {
    return typeof this.#object === 'object' ? this.#object : this.#parse(this.#object === 'created');
  }

  #parse(isCreated: boolean): KubeObject {
    const object = parseCanonical(this.bytes);
    this.#object = object;
    if (!isCreated) this.parsed.used(this);
    return object;
  }

  /** All listeners have been called with this new object. Until then its parsed form is kept for them, even if there is no room for its whole batch. */
  announced(): void {
    if (typeof this.#object === 'object') this.parsed.created(this);
    else if (this.#object === 'created') this.#object = undefined;
  }

  /** Frees the parsed form; it comes back when asked for. */
  forget(): void {
    this.#object = undefined;
  }

  /** Copies the bytes to another slab; slices handed out before stay valid. */
  move(arena: SlabArena): void {
    const { slab, length, bytes } = this;
    this.slab = arena.reserve(length);
    this.#offset = this.slab.used - length;
    bytes.copy(this.slab.buffer, this.#offset);
    arena.release(slab!, length);
  }
}

export const isUntied = ({ ownerReferences, finalizers, deletionTimestamp }: AlikeMetadata): boolean =>
  ownerReferences === undefined && finalizers === undefined && deletionTimestamp === undefined;

export const resourceVersionOf = (storeGeneration: number, revision: number): string =>
  encodeResourceVersion({ storeGeneration, revision });
