/**
 * Adds encryption at rest to any store. Objects are encrypted on their way to snapshots and the change log, and
 * decrypted on the way back. Object keys, revisions and owners stay in plaintext, because the store needs them.
 */
import type { CommitEntry, PastRead, SnapshotStore, StoredSnapshot, StoreType } from '../snapshot-store.js';
import { type KeyRing, MissingKeyError, neededNow } from './key-ring.js';
import { openedEntry, openedSnapshot, sealedEntry } from './sealed-entries.js';
import { encryptedRecords } from './secret-records.js';

export interface Keys {
  /** The current key ring. It is replaced when the configuration changes. */
  readonly ring: KeyRing;
  /** Called for a log entry that cannot be decrypted. Readers treat the log as trimmed up to that entry. */
  unreadable(error: MissingKeyError): void;
  /** The current problem with a KMS plugin, if there is one. */
  readonly trouble?: string | undefined;
  /** Called when the store is closed. */
  close(): void;
}

type Own = Partial<SnapshotStore>;

/** Wraps a store in a proxy that also exposes its members beyond the SnapshotStore port. */
export function encryptedStore<S extends SnapshotStore>(store: S, keys: Keys): S {
  const own: Own = { ...writes(store, keys), ...reads(store, keys), ...encryptedRecords(store, () => keys.ring) };
  const methods = new Map<PropertyKey, unknown>(Object.entries(own));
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

function writes(store: SnapshotStore, keys: Keys): Own {
  const sealed = (type: StoreType, entries: readonly CommitEntry[]) =>
    keys.ring.seals(type) ? entries.map((entry) => sealedEntry(keys.ring, type, entry)) : entries;
  return {
    commit: (type, entries) => store.commit(type, sealed(type, entries)),
    commitAll: (batches) => store.commitAll(new Map([...batches].map(([type, all]) => [type, sealed(type, all)]))),
    keyTrouble: () => keys.trouble,
    whyUnwritable: (type) => keys.ring.whyUnwritable(type),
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

function reads(store: SnapshotStore, keys: Keys): Own {
  const opened = (type: StoreType, snapshot: StoredSnapshot): StoredSnapshot =>
    neededNow(() => openedSnapshot(keys.ring, type, snapshot));
  /** Treats history that cannot be decrypted as trimmed, because a log entry may outlive its key. */
  const orElse = <T>(read: () => T, otherwise: () => T): T => {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof MissingKeyError)) throw error;
      keys.unreadable(error);
      return otherwise();
    }
  };
  return {
    survey: (type, visit) => store.survey?.(type, (snapshot) => visit(opened(type, snapshot))) ?? false,
    near: (type, key) => store.near?.(type, key).map((snapshot) => opened(type, snapshot)) ?? [],
    async *load(type, slots) {
      for await (const page of store.load(type, slots)) yield page.map((snapshot) => opened(type, snapshot));
    },
    async get(type, key) {
      const found = await store.get(type, key);
      return found && opened(type, found);
    },
    async readLog(type, from, entriesMax) {
      const read = await store.readLog(type, from, entriesMax);
      if (read.kind === 'behind') return read;
      let oldest = 0;
      const entries = read.entries.map((entry) =>
        orElse(
          () => openedEntry(keys.ring, type, entry),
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
        () => ({ ...read, states: read.states.map((state) => openedSnapshot(keys.ring, type, state)) }),
        () => ({ kind: 'behind' }),
      );
    },
  };
}
