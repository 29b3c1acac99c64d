/** Creates the cache entries of one type from committed bytes. */
import {
  type SharedMetadata,
  SharedMetadataReader,
  parseCanonical,
  splicedLength,
  spliceInto,
  spliceOffset,
  findSpliceOffset,
} from '../../schemas/meta/canonical.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { apiVersionOf } from '../../schemas/meta/group-version.js';
import { type KubeObject, type ObjectKey, splitKey } from '../../schemas/meta/object.js';
import {
  type LogEntry,
  type Selectables,
  type StoredSnapshot,
  StoreUnusableError,
} from '../snapshots/snapshot-store.js';
import {
  type EntryFields,
  isUntied,
  type LazyByteSource,
  type ParsedObjects,
  resourceVersionOf,
  SlabEntry,
} from './cache-entry.js';
import type { ChangeEvent } from './change.js';
import { DetachedEntry } from './detached-entry.js';
import { isSummary } from '../../schemas/messages/pod-summary.js';
import { SummaryEntry } from './summary-entry.js';
import type { CacheEntry } from './resource-cache.js';
import { RecentStringMapInterner, StringMapInterner } from './string-map-interner.js';
import type { SlabArena } from './slab-arena.js';

/**
 * One state of an object. The optional fields repeat what is in `bytes`: either `object`, or both `uid` and
 * `selectables`, makes it unnecessary to parse them.
 */
export interface CommittedState {
  readonly key: ObjectKey;
  readonly storeGeneration: number;
  readonly revision: number;
  readonly bytes: Uint8Array;
  readonly object?: KubeObject | undefined;
  readonly uid?: string | undefined;
  readonly selectables?: Selectables | undefined;
}

/** The parts of a loaded object that its entry needs. */
interface Loaded {
  readonly metadata: SharedMetadata;
  readonly fields?: Readonly<Record<string, string>> | undefined;
}

/** How many distinct label sets are interned per type. A workload's objects usually share one. */
const labelSetsMax = 1_024;

const allocatePooled = (length: number): Buffer => Buffer.allocUnsafe(length);

export class EntryFactory {
  /**
   * The offset at which the resourceVersion is inserted. Undefined for custom types, whose objects may be stored in
   * several versions, and for metadata caches.
   */
  readonly #prefixLength: number | undefined;
  readonly #hasFields: boolean;
  #namespace: string | undefined;
  readonly #labels = new StringMapInterner(labelSetsMax);
  readonly #fields = new RecentStringMapInterner();
  readonly #metadata = new SharedMetadataReader();
  /** Whether it has ever created the entry of a summary. */
  hasSummaries = false;

  constructor(
    private readonly definition: KindDefinition,
    private readonly arena: SlabArena,
    private readonly parsed: ParsedObjects,
  ) {
    this.#hasFields = Object.keys(definition.selectableFields).length > 0;
    const isUniform = !definition.custom && !('hasStubs' in definition);
    this.#prefixLength = isUniform ? spliceOffset(definition.kind, apiVersionOf(definition)) : undefined;
  }

  /**
   * Creates the entry for a new commit. It keeps the commit's parsed object, if there is one, because listeners are
   * about to read it; otherwise the first reader parses it. For a new object, call the entry's `announced` after the
   * listeners.
   */
  fromCommit(state: CommittedState, before: CacheEntry | undefined): SlabEntry {
    const { storeGeneration, revision } = state;
    const resourceVersion = resourceVersionOf(storeGeneration, revision);
    const object = objectOf(state, resourceVersion);
    const Entry = this.#classOf(state.bytes);
    const entry = new Entry(
      this.#entryFields(state, object, before),
      storeGeneration,
      revision,
      this.parsed,
      object ?? (before ? undefined : 'created'),
    );
    entry.storeBytes(state.bytes, this.arena, this.#prefixLength);
    if (object && before) this.parsed.trackUsed(entry);
    return entry;
  }

  /**
   * Creates the entry for a loaded snapshot. With `lazySource`, the bytes are not copied now but fetched on demand.
   * Throws StoreUnusableError if the part that must be parsed is corrupt: the metadata, or the whole object if the kind
   * has selectable fields.
   */
  fromSnapshot(
    { key, storeGeneration, revision, bytes }: Omit<StoredSnapshot, 'slot'>,
    lazySource?: LazyByteSource,
  ): SlabEntry {
    const { metadata, fields } = this.#read(key, bytes);
    const labels = this.#labels.intern(metadata.labels);
    const facts = { key, namespace: this.#namespaceOf(key), labels, fields: this.#fields.intern(fields) };
    const object = isUntied(metadata) ? 'untied' : undefined;
    const Entry = this.#classOf(bytes);
    const entry = new Entry(facts, storeGeneration, revision, this.parsed, object, lazySource);
    if (!lazySource) entry.storeBytes(bytes, this.arena, this.#prefixLength);
    return entry;
  }

  /** Like `fromCommit`, for a snapshot that listeners are about to read. Throws StoreUnusableError if it is corrupt. */
  fromAnnouncedSnapshot(snapshot: Omit<StoredSnapshot, 'slot'>, before: CacheEntry | undefined): SlabEntry {
    try {
      return this.fromCommit(snapshot, before);
    } catch (error) {
      throw this.#damagedError(snapshot.key, error as Error);
    }
  }

  /** The change window keeps this entry for minutes, and a slice of Node's buffer pool would retain the whole pool. */
  createDeleted(state: CommittedState): DetachedEntry {
    return this.createDetached(state, (length) => Buffer.allocUnsafeSlow(length));
  }

  /** Creates an entry that is not an object's current state: a deleted object, or a state from the change log. */
  createDetached(state: CommittedState, allocate = allocatePooled): DetachedEntry {
    const { storeGeneration, revision } = state;
    const resourceVersion = resourceVersionOf(storeGeneration, revision);
    const bytes = allocate(splicedLength(state.bytes, resourceVersion));
    spliceInto(bytes, 0, state.bytes, this.#offsetIn(state.bytes), resourceVersion);
    const object = objectOf(state, resourceVersion);
    const facts = this.#entryFields(state, object, undefined);
    return new DetachedEntry(facts, storeGeneration, revision, resourceVersion, bytes, object);
  }

  /** Converts a change log entry to a change event. */
  toChangeEvent({ kind, key, bytes, storeGeneration, revision, previous, previousRevision }: LogEntry): ChangeEvent {
    return {
      kind: kind === 'put' ? (previousRevision > 0 ? 'modified' : 'added') : kind === 'delete' ? 'deleted' : 'marker',
      storeGeneration,
      revision,
      key: key ?? '',
      entry: bytes && key !== undefined ? this.createDetached({ key, bytes, storeGeneration, revision }) : undefined,
      previous,
    };
  }

  /** Whether `bytes` and `entry` are both whole, or both summaries. */
  isSameForm(entry: SlabEntry, bytes: Uint8Array): boolean {
    return entry.constructor === this.#classOf(bytes);
  }

  #classOf(bytes: Uint8Array): typeof SlabEntry {
    if (this.definition.type !== 'pods' || !isSummary(bytes)) return SlabEntry;
    this.hasSummaries = true;
    return SummaryEntry;
  }

  #offsetIn(bytes: Uint8Array): number {
    return this.#prefixLength ?? findSpliceOffset(bytes);
  }

  /** Returns the values of an object's selectable fields. */
  fieldsOf(object: KubeObject): Readonly<Record<string, string>> | undefined {
    return this.#fields.intern(fieldsOf(this.definition, object));
  }

  /** Forgets the interned labels if most of them must be those of deleted objects. */
  forgetUnusedLabels(objects: number): void {
    this.#labels.clearIfLargerThan(2 * objects);
  }

  /** Releases the slab space of an entry that is no longer current. */
  release(entry: SlabEntry): void {
    if (entry.slab) this.arena.release(entry.slab, entry.length);
  }

  /** Requires either `object`, or `uid` and `selectables` in `state`. */
  #entryFields(state: KnownState, object: KubeObject | undefined, before: CacheEntry | undefined): EntryFields {
    const namespace = before ? before.namespace : this.#namespaceOf(state.key);
    const key = before?.key ?? state.key;
    const isKnown = hasEntryFields(state);
    const uid = isKnown ? state.uid : object!.metadata.uid;
    const labels = isKnown ? state.selectables.labels : object!.metadata.labels;
    const fields = isKnown ? state.selectables.fields : fieldsOf(this.definition, object!);
    return { key, namespace, uid, labels: this.#labels.intern(labels), fields: this.#fields.intern(fields) };
  }

  /** Returns the key's namespace, reusing one string for consecutive keys in the same namespace. */
  #namespaceOf(key: ObjectKey): string | undefined {
    const { namespace } = splitKey(key);
    if (namespace !== this.#namespace) this.#namespace = namespace;
    return this.#namespace;
  }

  #read(key: ObjectKey, bytes: Uint8Array): Loaded {
    try {
      if (!this.#hasFields) return { metadata: this.#metadata.read(bytes) };
      const object = parseCanonical(bytes);
      return { metadata: object.metadata, fields: fieldsOf(this.definition, object) };
    } catch (error) {
      throw this.#damagedError(key, error as Error);
    }
  }

  #damagedError(key: ObjectKey, { message }: Error): StoreUnusableError {
    return new StoreUnusableError(`the stored object ${this.definition.type}/${key} is damaged: ${message}`);
  }
}

/** Returns the parsed object with its resourceVersion, or undefined if parsing can be deferred. */
function objectOf(state: CommittedState, resourceVersion: string): KubeObject | undefined {
  const fromCommit = state.object ?? (hasEntryFields(state) ? undefined : parseCanonical(state.bytes));
  // Copy the metadata, which the committed object may share with its previous state.
  return fromCommit && { ...fromCommit, metadata: { ...fromCommit.metadata, resourceVersion } };
}

type KnownState = Pick<CommittedState, 'key' | 'uid' | 'selectables'>;

const hasEntryFields = (state: KnownState): state is KnownState & { uid: string; selectables: Selectables } =>
  state.uid !== undefined && state.selectables !== undefined;

/** Returns the non-empty values of the kind's selectable fields, or undefined if there are none. */
export function fieldsOf(definition: KindDefinition, object: KubeObject): Record<string, string> | undefined {
  let fields: Record<string, string> | undefined;
  for (const field in definition.selectableFields) {
    const value = definition.selectableFields[field]!(object);
    if (value !== '') (fields ??= {})[field] = value;
  }
  return fields;
}
