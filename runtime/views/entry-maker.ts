/** Makes the entries of one type from committed bytes. */
import {
  type AlikeMetadata,
  LikeMetadata,
  parseCanonical,
  splice,
  spliceOffset,
  spliceOffsetIn,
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
  type EntryFacts,
  isUntied,
  type LeftBytes,
  type ParsedObjects,
  resourceVersionOf,
  SlabEntry,
} from './cache-entry.js';
import type { ChangeEvent } from './change.js';
import { DetachedEntry } from './detached-entry.js';
import type { CacheEntry } from './resource-cache.js';
import { RecentTexts, SharedTexts } from './shared-texts.js';
import type { SlabArena } from './slab-arena.js';

/** One state of one object. `object`, if given, is what `bytes` say, parsed; so are `uid` and `selectables`, which together spare to parse them. */
export interface CommittedState {
  readonly key: ObjectKey;
  readonly storeGeneration: number;
  readonly revision: number;
  readonly bytes: Uint8Array;
  readonly object?: KubeObject | undefined;
  readonly uid?: string | undefined;
  readonly selectables?: Selectables | undefined;
}

/** What an entry is made of that has only been read. */
interface Loaded {
  readonly metadata: AlikeMetadata;
  readonly fields?: Readonly<Record<string, string>> | undefined;
}

/** How many sets of labels are remembered for one type: enough for the labels of as many workloads. */
const textSetsMax = 1_024;

export class EntryMaker {
  /** Undefined where objects may be stored in several versions. */
  readonly #prefixLength: number | undefined;
  readonly #hasFields: boolean;
  #namespace: string | undefined;
  readonly #labels = new SharedTexts(textSetsMax);
  readonly #fields = new RecentTexts();
  readonly #metadata = new LikeMetadata();

  constructor(
    private readonly definition: KindDefinition,
    private readonly arena: SlabArena,
    private readonly parsed: ParsedObjects,
  ) {
    this.#hasFields = Object.keys(definition.selectableFields).length > 0;
    this.#prefixLength = definition.custom ? undefined : spliceOffset(definition.kind, apiVersionOf(definition));
  }

  /** The entry of a commit that was just made. It keeps a parsed object that comes with the commit, since listeners are about to read it; otherwise the first reader parses it. For a new object, call the entry's `announced` after the listeners. */
  committed(state: CommittedState, before: CacheEntry | undefined): SlabEntry {
    const { storeGeneration, revision } = state;
    const resourceVersion = resourceVersionOf(storeGeneration, revision);
    const object = objectOf(state, resourceVersion);
    const entry = new SlabEntry(
      this.#factsOf(state, object, before),
      storeGeneration,
      revision,
      this.parsed,
      object ?? (before ? undefined : 'created'),
    );
    entry.hold(state.bytes, this.arena, this.#prefixLength);
    if (object && before) this.parsed.used(entry);
    return entry;
  }

  /** The entry of a state that is being loaded; `left`, if given, will know where its bytes are. Throws StoreUnusableError where what is needed of its bytes is damaged: the metadata, and the rest if it has selectable fields. */
  loaded({ key, storeGeneration, revision, bytes }: Omit<StoredSnapshot, 'slot'>, left?: LeftBytes): SlabEntry {
    const { metadata, fields } = this.#read(key, bytes);
    const labels = this.#labels.shared(metadata.labels);
    const facts = { key, namespace: this.#namespaceOf(key), labels, fields: this.#fields.shared(fields) };
    const object = isUntied(metadata) ? 'untied' : undefined;
    const entry = new SlabEntry(facts, storeGeneration, revision, this.parsed, object, left);
    if (!left) entry.hold(bytes, this.arena, this.#prefixLength);
    return entry;
  }

  /** An entry that is nobody's current one: a deleted object, a state from the log. */
  detached(state: CommittedState): DetachedEntry {
    const { storeGeneration, revision } = state;
    const resourceVersion = resourceVersionOf(storeGeneration, revision);
    const bytes = splice(state.bytes, this.#offsetIn(state.bytes), resourceVersion);
    const object = objectOf(state, resourceVersion);
    const facts = this.#factsOf(state, object, undefined);
    return new DetachedEntry(facts, storeGeneration, revision, resourceVersion, bytes, object);
  }

  /** The change that an entry of the log describes. */
  changeOf({ kind, key, bytes, storeGeneration, revision, previous, previousRevision }: LogEntry): ChangeEvent {
    return {
      kind: kind === 'put' ? (previousRevision > 0 ? 'modified' : 'added') : kind === 'delete' ? 'deleted' : 'marker',
      storeGeneration,
      revision,
      key: key ?? '',
      entry: bytes && key !== undefined ? this.detached({ key, bytes, storeGeneration, revision }) : undefined,
      previous,
    };
  }

  #offsetIn(bytes: Uint8Array): number {
    return this.#prefixLength ?? spliceOffsetIn(bytes);
  }

  /** What a selector sees of an object. */
  fieldsOf(object: KubeObject): Readonly<Record<string, string>> | undefined {
    return this.#fields.shared(fieldsOf(this.definition, object));
  }

  /** The entry is no longer anybody's current one. */
  release(entry: SlabEntry): void {
    if (entry.slab) this.arena.release(entry.slab, entry.length);
  }

  /** One of the two ways to know them must be there. */
  #factsOf(state: KnownState, object: KubeObject | undefined, before: CacheEntry | undefined): EntryFacts {
    const namespace = before ? before.namespace : this.#namespaceOf(state.key);
    const key = before?.key ?? state.key;
    const isKnown = knownFacts(state);
    const uid = isKnown ? state.uid : object!.metadata.uid;
    const labels = isKnown ? state.selectables.labels : object!.metadata.labels;
    const fields = isKnown ? state.selectables.fields : fieldsOf(this.definition, object!);
    return { key, namespace, uid, labels: this.#labels.shared(labels), fields: this.#fields.shared(fields) };
  }

  /** One text for all that come in a row from the same. */
  #namespaceOf(key: ObjectKey): string | undefined {
    const { namespace } = splitKey(key);
    if (namespace !== this.#namespace) this.#namespace = namespace;
    return this.#namespace;
  }

  #read(key: ObjectKey, bytes: Uint8Array): Loaded {
    try {
      if (!this.#hasFields) return { metadata: this.#metadata.in(bytes) };
      const object = parseCanonical(bytes);
      return { metadata: object.metadata, fields: fieldsOf(this.definition, object) };
    } catch (error) {
      const why = (error as Error).message;
      throw new StoreUnusableError(`the stored object ${this.definition.type}/${key} is damaged: ${why}`);
    }
  }
}

/** Undefined where nobody needs it yet. */
function objectOf(state: CommittedState, resourceVersion: string): KubeObject | undefined {
  const committed = state.object ?? (knownFacts(state) ? undefined : parseCanonical(state.bytes));
  // The committed object may share its metadata with the one before it.
  return committed && { ...committed, metadata: { ...committed.metadata, resourceVersion } };
}

type KnownState = Pick<CommittedState, 'key' | 'uid' | 'selectables'>;

const knownFacts = (state: KnownState): state is KnownState & { uid: string; selectables: Selectables } =>
  state.uid !== undefined && state.selectables !== undefined;

/** Values of the kind's selectable fields; undefined if there are none. */
export function fieldsOf(definition: KindDefinition, object: KubeObject): Record<string, string> | undefined {
  let fields: Record<string, string> | undefined;
  for (const field in definition.selectableFields) {
    const value = definition.selectableFields[field]!(object);
    if (value !== '') (fields ??= {})[field] = value;
  }
  return fields;
}
