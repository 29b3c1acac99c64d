/**
 * Records in the store which keys may have encrypted its data, so that a missing key is detected at startup, before
 * anything is served or written.
 */
import { type SnapshotStore, StoreUnusableError } from '../snapshot-store.js';
import { keysRecord } from './is-encrypted.js';
import type { KeyRing, KeyTrace } from './key-ring.js';
import { secretRecords } from './secret-records.js';

const namedMax = 3;
const logPageEntries = 1_000;

const isSame = (one: KeyTrace, other: KeyTrace): boolean =>
  one.prefix === other.prefix && one.fingerprint === other.fingerprint;

async function notedKeys(store: Pick<SnapshotStore, 'getRecord'>): Promise<readonly KeyTrace[]> {
  const bytes = await store.getRecord(keysRecord);
  return bytes ? (JSON.parse(Buffer.from(bytes).toString()) as KeyTrace[]) : [];
}

const write = (store: SnapshotStore, keys: readonly KeyTrace[]): Promise<void> =>
  store.putRecord(keysRecord, Buffer.from(JSON.stringify(keys)));

/** Adds the keys that are not recorded yet. */
export async function noteKeys(store: SnapshotStore, keys: readonly KeyTrace[]): Promise<void> {
  const noted = await notedKeys(store);
  const fresh = keys.filter((key) => !noted.some((known) => isSame(key, known)));
  if (fresh.length > 0) await write(store, [...noted, ...fresh]);
}

/**
 * Scans the store if a recorded key is missing from the ring. Throws StoreUnusableError if an object or record needs
 * such a key. Removes the missing keys from the record once the change log no longer needs them either.
 */
export async function forgetUnused(
  store: SnapshotStore,
  ring: KeyRing,
  fileName: string | undefined,
  readOnly = false,
): Promise<void> {
  const noted = await notedKeys(store);
  const present = noted.filter((key) => ring.traces.some((known) => isSame(key, known)));
  if (present.length === noted.length) return;
  const unread = new Unread(ring);
  await lookAtObjects(store, unread);
  await lookAtRecords(store, unread);
  if (unread.count > 0) throw new StoreUnusableError(unread.why(fileName));
  if (!readOnly && !(await isInLog(store, ring))) await write(store, present);
}

/** Collects the objects that no key in the ring can decrypt. */
class Unread {
  readonly #keys = new Set<string>();
  readonly #first: string[] = [];
  count = 0;

  constructor(private readonly ring: KeyRing) {}

  look(type: string, bytes: Uint8Array, about: string): void {
    const key = this.ring.missingKey(type, bytes, about);
    if (key === undefined) return;
    this.#keys.add(key);
    if (this.count++ < namedMax) this.#first.push(about);
  }

  why(fileName: string | undefined): string {
    const rest = this.count > namedMax ? ` and ${this.count - namedMax} more` : '';
    const remedy = fileName
      ? `add it, as it was, to the providers in ${fileName}`
      : 'start with --encryption-config FILE, where FILE has that key';
    return `${this.#first.join(', ')}${rest} can't be read without ${[...this.#keys].join(' and ')}: ${remedy}`;
  }
}

async function lookAtRecords(store: SnapshotStore, unread: Unread): Promise<void> {
  for (const name of secretRecords) {
    const bytes = await store.getRecord(name);
    if (bytes) unread.look('secrets', bytes, `records/${name}`);
  }
}

async function lookAtObjects(store: SnapshotStore, unread: Unread): Promise<void> {
  for (const type of await store.types())
    for await (const page of store.load(type))
      for (const { key, bytes } of page) unread.look(type, bytes, `${type}/${key}`);
}

/** Whether the change log, which keeps earlier states for some minutes, has an entry that needs a missing key. */
async function isInLog(store: SnapshotStore, ring: KeyRing): Promise<boolean> {
  for (const type of await store.types()) {
    for (let from = 0; ; ) {
      const read = await store.readLog(type, from, logPageEntries);
      if (read.kind === 'behind') {
        from = read.oldest - 1;
        continue;
      }
      const { entries } = read;
      if (entries.some(({ key, bytes }) => bytes && ring.missingKey(type, bytes, `${type}/${key}`))) return true;
      if (entries.length === 0) break;
      from = entries.at(-1)!.revision;
    }
  }
  return false;
}
