/**
 * Adds encryption at rest to any store. Objects are encrypted on their way to snapshots and the change log, and
 * decrypted on the way back. Object keys, revisions and owners stay in plaintext, because the store needs them.
 */
import type { CommitEntry, PastRead, SnapshotStore, StoredSnapshot, StoreType } from '../snapshot-store.js';
import { type KeyRing, MissingKeyError, requireKey } from './key-ring.js';
import { decryptEntry, decryptSnapshot, encryptEntry } from './encrypted-entries.js';
import { encryptedRecords } from './secret-records.js';

export interface KeySource {
  /** The current key ring. It is replaced when the configuration changes. */
  readonly ring: KeyRing;
  /** Called for a log entry that cannot be decrypted. Readers treat the log as trimmed up to that entry. */
  reportUnreadable(error: MissingKeyError): void;
  /** The current problem with a KMS plugin, if there is one. */
  readonly kmsError?: string | undefined;
  /** Why the configuration file is not in effect, or would not start a process. */
  readonly reloadError?: string | undefined;
  /** Applies a changed configuration file now. Never rejects. */
  reload?(): Promise<void>;
  /** Called when the store is closed. */
  close(): void;
}

type Overrides = Partial<SnapshotStore>;

/** Wraps a store in a proxy that also exposes its members beyond the SnapshotStore port. */
export function encryptedStore<S extends SnapshotStore>(store: S, keys: KeySource): S {
  const overrides: Overrides = {
    ...writeOverrides(store, keys),
    ...readOverrides(store, keys),
    ...encryptedRecords(store, () => keys.ring),
  };
  const methods = new Map<PropertyKey, unknown>(Object.entries(overrides));
  return new Proxy(store, {
    get(target, name) {
      if (methods.has(name)) return methods.get(name);
      const value: unknown = Reflect.get(target, name, target);
      if (typeof value !== 'function') return value;
      const method: unknown = value.bind(target);
      methods.set(name, method);
      return method;
    },
  });
}

function writeOverrides(store: SnapshotStore, keys: KeySource): Overrides {
  const encrypt = (type: StoreType, entries: readonly CommitEntry[]) =>
    keys.ring.encrypts(type) ? entries.map((entry) => encryptEntry(keys.ring, type, entry)) : entries;
  return {
    commit: (type, entries) => store.commit(type, encrypt(type, entries)),
    commitAll: (batches) => store.commitAll(new Map([...batches].map(([type, all]) => [type, encrypt(type, all)]))),
    kmsError: () => keys.kmsError,
    encryptionError: () => keys.reloadError,
    async reloadEncryption() {
      await keys.reload?.();
      return keys.reloadError;
    },
    async countOutdated(type) {
      if (!keys.ring.isNamed(type)) return 0;
      let count = 0;
      for await (const page of store.load(type))
        count += page.filter(({ bytes }) => keys.ring.isOutdated(type, bytes)).length;
      return count;
    },
    decryptionKeys: () => keys.ring.readers,
    encrypts: (type) => keys.ring.encrypts(type),
    writeBlocker: (type) => keys.ring.writeBlocker(type),
    async isOutdated(type, key) {
      if (!keys.ring.isNamed(type)) return false;
      const found = await store.get(type, key);
      return found !== undefined && keys.ring.isOutdated(type, found.bytes);
    },
    close() {
      keys.close();
      return store.close();
    },
  };
}

function readOverrides(store: SnapshotStore, keys: KeySource): Overrides {
  const decrypt = (type: StoreType, snapshot: StoredSnapshot): StoredSnapshot =>
    requireKey(() => decryptSnapshot(keys.ring, type, snapshot));
  /** Treats history that cannot be decrypted as trimmed, because a log entry may outlive its key. */
  const orElse = <T>(read: () => T, otherwise: () => T): T => {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof MissingKeyError)) throw error;
      keys.reportUnreadable(error);
      return otherwise();
    }
  };
  return {
    scan: (type, visit) => store.scan?.(type, (snapshot) => visit(decrypt(type, snapshot))) ?? false,
    readWithNeighbours: (type, key) =>
      store.readWithNeighbours?.(type, key).map((snapshot) => decrypt(type, snapshot)) ?? [],
    async *load(type, slots, part) {
      for await (const page of store.load(type, slots, part)) yield page.map((snapshot) => decrypt(type, snapshot));
    },
    async get(type, key) {
      const found = await store.get(type, key);
      return found && decrypt(type, found);
    },
    async readLog(type, from, entriesMax) {
      const read = await store.readLog(type, from, entriesMax);
      if (read.kind === 'behind') return read;
      let oldest = 0;
      const entries = read.entries.map((entry) =>
        orElse(
          () => decryptEntry(keys.ring, type, entry),
          () => {
            oldest = entry.revision + 1;
            return entry;
          },
        ),
      );
      return oldest > 0 ? { kind: 'behind', oldest } : { ...read, entries };
    },
    async readPast(type, at, from, entriesMax) {
      const read = await store.readPast(type, at, from, entriesMax);
      if (read.kind === 'behind') return read;
      return orElse<PastRead>(
        () => ({ ...read, states: read.states.map((state) => decryptSnapshot(keys.ring, type, state)) }),
        () => ({ kind: 'behind' }),
      );
    },
  };
}
