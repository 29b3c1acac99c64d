/**
 * The port for durable state. The memory, LMDB and Redis adapters pass the same contract suite
 * (test/contract/snapshot-store.ts). It defines these parts of docs/concepts/protocol.md: owner tokens, guards,
 * check-only entries, request deduplication, unknown outcomes and store generations.
 */
import type { Guard } from '../../schemas/messages/resource.js';
import type { IndexedCounts, StorePart } from './store-part.js';

/**
 * A type's name in the store, such as `pods` or `deployments.apps`. Each type has contiguous revisions, starting with a
 * marker at revision 1.
 */
export type StoreType = string;

/** The fencing token of a shard (`type#slot`). The store accepts a commit only with exactly the recorded token. */
export interface OwnerToken {
  readonly storeGeneration: number;
  readonly epoch: number;
  /** The incarnation of the owning process. */
  readonly incarnation: string;
}

export function formatToken(token: OwnerToken): string {
  return `${token.storeGeneration}.${token.epoch}.${token.incarnation}`;
}

/** The labels and selectable fields of an object, which watches with selectors need. */
export interface Selectables {
  readonly labels?: Readonly<Record<string, string>>;
  readonly fields?: Readonly<Record<string, string>>;
}

export interface CommitEntry {
  readonly slot: number;
  readonly token: OwnerToken;
  /** The object's key. Undefined for a marker, which takes a revision but has no object. */
  readonly key: string | undefined;
  /** The revision that the object must currently have, or 0 if it must not exist. Undefined only for markers. */
  readonly expected: number | undefined;
  readonly guards?: readonly Guard[];
  /**
   * `put`, `delete` and `marker` take a revision and are logged. `check` only verifies the token, the guards and
   * `expected`.
   */
  readonly write:
    | { readonly kind: 'put'; readonly bytes: Uint8Array }
    | { readonly kind: 'delete'; readonly bytes: Uint8Array }
    | { readonly kind: 'marker' }
    | { readonly kind: 'check' };
  /** The selectables before the write. Absent for creates. */
  readonly previous?: Selectables;
  /** The selectables of the written object, so that readers of the log need not parse it. */
  readonly selectables?: Selectables;
  /** Set for an update of an object that is being deleted. It may use the space that is reserved for deletes. */
  readonly isTerminating?: boolean;
  /** Set for a write of a status, which may use most of that space. Otherwise it would stay green while a disk is full. */
  readonly isStatus?: boolean;
  /** The request's id, which is recorded to deduplicate retries. */
  readonly askId?: string;
}

export type CommitOutcome =
  /** The entry is as durable as configured. `revision` is its new revision or, for a check, the type's latest. */
  | { readonly kind: 'committed'; readonly storeGeneration: number; readonly revision: number }
  | { readonly kind: 'not-owner' }
  | { readonly kind: 'guard-failed'; readonly guard: Guard; readonly found: string | null }
  | { readonly kind: 'conflict'; readonly found: number }
  /** Nothing was written, because the store was restarted, replaced or restored. Call `bumpGeneration` first. */
  | { readonly kind: 'generation' }
  /** Nothing was written, because the store lacks the disk space or memory for this kind of write. */
  | { readonly kind: 'full'; readonly lacksMemory?: boolean };

export const DISK_FULL = 'the store is full: delete objects or free disk space';
export const MEMORY_FULL = 'the store is full: delete objects or increase the maxmemory of Redis';

/**
 * No reply arrived. The commit may have been applied, or may still be applied until the shard is claimed again. It must
 * never be reported as failed.
 */
export class UnknownOutcomeError extends Error {
  override readonly name = 'UnknownOutcomeError';
}

/**
 * The store is unavailable. The operation was not sent, or was rejected before it had any effect, so it is safe to
 * retry.
 */
export class StoreUnavailableError extends Error {
  override readonly name = 'StoreUnavailableError';
}

/**
 * The type needs a generation bump (`bumpGeneration`) first, and nothing was done. Thrown by operations that have no
 * `generation` outcome.
 */
export class GenerationBumpNeededError extends Error {
  override readonly name = 'GenerationBumpNeededError';
}

/**
 * Thrown by `open` if the directory or server cannot be used. The message is one line that gives the cause and the fix.
 */
export class StoreUnusableError extends Error {
  override readonly name = 'StoreUnusableError';

  constructor(
    message: string,
    /** Whether a retry may succeed without intervention, for example because the server is still starting. */
    readonly isRetryable = false,
  ) {
    super(message);
  }
}

export interface StoredSnapshot {
  readonly key: string;
  readonly slot: number;
  readonly revision: number;
  readonly storeGeneration: number;
  /** The object without its resourceVersion, which readers insert (schemas/meta/canonical.ts). */
  readonly bytes: Uint8Array;
}

export interface LogEntry {
  readonly revision: number;
  readonly storeGeneration: number;
  readonly kind: 'put' | 'delete' | 'marker';
  readonly key: string | undefined;
  /** The new object for a put, or the last state for a delete. */
  readonly bytes: Uint8Array | undefined;
  readonly previous: Selectables | undefined;
  readonly selectables: Selectables | undefined;
  /** The key's previous revision, or 0 for a create. It lets a reader undo the entry. */
  readonly previousRevision: number;
}

/** The result of `readLog`. `behind` means that the revision after `from` has been trimmed from the log. */
export type LogRead =
  | { readonly kind: 'entries'; readonly entries: readonly LogEntry[]; readonly newest: number }
  | { readonly kind: 'behind'; readonly oldest: number };

/** An object's state before it changed. `bytes` is undefined if it did not exist. */
export interface PastState {
  readonly key: string;
  readonly revision: number;
  readonly storeGeneration: number;
  readonly bytes: Uint8Array | undefined;
}

export function pastStateOf(key: string, snapshot: Omit<StoredSnapshot, 'key' | 'slot'> | undefined): PastState {
  if (!snapshot) return { key, revision: 0, storeGeneration: 0, bytes: undefined };
  const { revision, storeGeneration, bytes } = snapshot;
  return { key, revision, storeGeneration, bytes };
}

/**
 * The result of `readPast`. `upTo` is the last log entry examined, if any. `behind` means that some of the states are
 * no longer available.
 */
export type PastRead =
  | {
      readonly kind: 'states';
      readonly states: readonly PastState[];
      readonly upTo: { readonly storeGeneration: number; readonly revision: number } | undefined;
    }
  | { readonly kind: 'behind' };

export interface Newest {
  /** Identifies the server process that replied: Redis' run_id, or the embedded store's incarnation. */
  readonly runId: string;
  readonly storeGeneration: number;
  readonly revision: number;
  /**
   * True if the type records a different server process. The numbers are then meaningless until `bumpGeneration`. Never
   * true for a new type.
   */
  readonly raiseDue?: boolean;
  /** Set, with `raiseDue`, if the type's server is one of several and is unavailable. One line for users. */
  readonly problem?: string;
}

export interface AskRecord {
  readonly askId: string;
  readonly slot: number;
  readonly revision: number;
  readonly key: string;
}

export interface RecordedOwner {
  /** Undefined if the shard was never claimed, was released, or its claim was voided by a generation bump. */
  readonly token: OwnerToken | undefined;
  /** Whether the owner's lease has expired. Always true in the embedded store, whose lock excludes other processes. */
  readonly leaseExpired: boolean;
  /**
   * The last owner's incarnation, even if its claim was released or voided. That host may reclaim the shard without
   * waiting.
   */
  readonly last?: string;
}

export interface GenerationRecord {
  readonly storeGeneration: number;
  /** The latest revision that had survived when this generation began. */
  readonly startedAfter: number;
}

/** The part of the store that a cache uses. */
export type StoreReads = Pick<
  SnapshotStore,
  'newest' | 'scan' | 'readWithNeighbours' | 'load' | 'readLog' | 'readPast' | 'generations'
>;

export interface SnapshotStore {
  /**
   * Checks each entry of a batch independently, then atomically writes those that passed. Resolves with the outcomes in
   * entry order, once they are durable. Batches of one type become visible and durable in revision order. Throws
   * UnknownOutcomeError.
   */
  commit(type: StoreType, entries: readonly CommitEntry[]): Promise<readonly CommitOutcome[]>;

  /** Commits one batch per type. An adapter may use a single transaction for all of them. */
  commitAll(
    batches: ReadonlyMap<StoreType, readonly CommitEntry[]>,
  ): Promise<ReadonlyMap<StoreType, readonly CommitOutcome[] | Error>>;

  /** Returns the recorded owner of a shard. */
  owner(type: StoreType, slot: number): Promise<RecordedOwner>;

  /**
   * Claims each slot whose recorded token still matches `seen`, with the next epoch. Returns the new tokens of the
   * slots that were granted. The first claim of a new type commits its marker (revision 1). If the store may have lost
   * that type earlier, its generation is above `seenGeneration`.
   */
  claim(
    type: StoreType,
    slots: readonly number[],
    incarnation: string,
    seen?: ReadonlyMap<number, OwnerToken | undefined>,
    seenGeneration?: number,
  ): Promise<ReadonlyMap<number, OwnerToken>>;

  /** Releases shards, so that the next claim need not wait for the lease to expire. */
  release(type: StoreType, slots: readonly number[], incarnation: string): Promise<void>;

  setGuards(type: StoreType, guards: ReadonlyMap<string, string | null>): Promise<void>;
  /**
   * Like `setGuards`, but only if every guard in `seen` still has that value (null means absent). Otherwise writes
   * nothing and resolves with false.
   */
  swapGuards(
    type: StoreType,
    guards: ReadonlyMap<string, string | null>,
    seen: ReadonlyMap<string, string | null>,
  ): Promise<boolean>;
  guard(type: StoreType, name: string): Promise<string | null>;
  /** Returns all guards of a type. Those that change during the call may be missing or outdated. */
  guards(type: StoreType): Promise<ReadonlyMap<string, string>>;

  /** Returns the latest durable revision of each type, read after the call. */
  newest(types: readonly StoreType[]): Promise<ReadonlyMap<StoreType, Newest>>;

  /**
   * Scans all objects of a type, in a store that can return them cheaply later (`readWithNeighbours`), so that callers
   * need not keep their bytes. Each object is visited once, all as of the same revision, and its `bytes` are valid only
   * during the call. Works only as the type's first read, and returns false after that. If it returns false or is
   * absent, use `load`.
   */
  scan?(type: StoreType, visit: (snapshot: StoredSnapshot) => void): boolean;

  /**
   * After `scan`, returns an object's current state with any neighbours that cost nothing extra to read, or nothing
   * if the object is gone. The `bytes` are valid until the next read.
   */
  readWithNeighbours?(type: StoreType, key: string): readonly StoredSnapshot[];

  /**
   * Yields the objects in pages of bounded size, in no particular order. A paused consumer holds no transaction open.
   * With `part`, it may leave out the objects that are not in it, and may yield an object twice.
   */
  load(type: StoreType, slots?: readonly number[], part?: StorePart): AsyncIterable<readonly StoredSnapshot[]>;

  /**
   * Builds the index through which `load` reads a part of a namespaced type, unless it is complete. It may return
   * without one if the store has changed meanwhile. Absent in a store that needs none.
   */
  ensureIndex?(type: StoreType): Promise<void>;

  /** Counts at most `countMax` objects of the namespace. Returns undefined while the type has no complete index. */
  countIndexed?(type: StoreType, namespace: string, countMax: number): Promise<IndexedCounts | undefined>;

  get(type: StoreType, key: string): Promise<StoredSnapshot | undefined>;

  /**
   * Stores the same object in other bytes, without a new revision, unless it has changed since `found` was read. Absent
   * in a store that is rewritten only while it is closed, like `dropLog`.
   */
  replaceBytes?(type: StoreType, found: StoredSnapshot, bytes: Uint8Array): Promise<void>;

  /** Removes the whole change log, so that readers that are not at the latest revision are `behind`. */
  dropLog?(type: StoreType): Promise<void>;

  /**
   * Whether the object is stored differently from how it would be written now, such as in plaintext or with an old key.
   * If so, even an unchanged update must be written. Absent without encryption.
   */
  isOutdated?(type: StoreType, key: string): Promise<boolean>;

  /**
   * Returns why objects of the type cannot be written although the store is available, or undefined if they can. Absent
   * without encryption.
   */
  writeBlocker?(type: StoreType): string | undefined;

  /**
   * Describes the current problem with the KMS plugin, or returns undefined if there is none. Absent without
   * encryption.
   */
  kmsError?(): string | undefined;

  /** Why the last reload has refused the file of `--encryption-config`, in one line. Absent without encryption. */
  encryptionError?(): string | undefined;

  /** Reloads that file now, and resolves with `encryptionError`. Never rejects. Absent without encryption. */
  reloadEncryption?(): Promise<string | undefined>;

  /** Counts the objects of the type for which `isOutdated` is true. Absent without encryption. */
  countOutdated?(type: StoreType): Promise<number>;

  /** Whether this process would encrypt an object of the type. Absent without encryption. */
  encrypts?(type: StoreType): boolean;

  /** The storage format that the processes of a shared store use. An embedded store lacks this method. */
  format?(): Promise<number>;

  /** The keys with which this process can decrypt. Absent without encryption. */
  decryptionKeys?(): readonly KeyIdentity[];

  /**
   * Returns why the store rejects some writes although it can be read, one line for each cause. The lines have no
   * details, because anonymous clients see them.
   */
  writeWarnings?(): readonly string[];

  /** Returns the servers that hold types but that this process cannot reach. Absent if there can be only one server. */
  unreachableServers?(): readonly string[];

  /** Returns at most `entriesMax` durable log entries after revision `from`, in order. */
  readLog(type: StoreType, from: number, entriesMax: number): Promise<LogRead>;

  /**
   * Returns the states at revision `at` of the objects that have changed since. Examines at most `entriesMax` log
   * entries after `from`, which is `at` or the end of the previous read. If an object appears more than once, its first
   * state is the one at `at`. A state is available for at least five minutes after the change, unless the log fills up
   * sooner.
   */
  readPast(type: StoreType, at: number, from: number, entriesMax: number): Promise<PastRead>;

  /** Returns the requests committed in these slots during the last 60 seconds. */
  asks(type: StoreType, slots: readonly number[]): Promise<readonly AskRecord[]>;

  generations(type: StoreType): Promise<readonly GenerationRecord[]>;

  /**
   * Bumps the store generation of each type that records a different server's run id. This voids all claims, and the
   * guards of bidders and auctioneers. Idempotent.
   */
  bumpGeneration(types: readonly StoreType[], seenGeneration: number): Promise<void>;

  /** Returns every type that has at least one revision. */
  types(): Promise<readonly StoreType[]>;

  /**
   * Records are small named values that belong to no type: CA and signing keys, the cluster id, address ranges. A write
   * is durable when it resolves.
   */
  getRecord(name: string): Promise<Uint8Array | undefined>;
  putRecord(name: string, bytes: Uint8Array): Promise<void>;
  /**
   * Writes the record only if it does not exist, and resolves with the stored value. Processes that start together thus
   * agree on one.
   */
  putRecordIfAbsent(name: string, bytes: Uint8Array): Promise<Uint8Array>;

  /** Flushes pending writes and releases the lock. */
  close(): Promise<void>;
}

/** Identifies an encryption key without revealing it, so that it can be stored and sent. */
export interface KeyIdentity {
  readonly prefix: string;
  readonly fingerprint: string;
}
