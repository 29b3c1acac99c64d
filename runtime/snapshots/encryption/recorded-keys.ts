/**
 * Records in the store which keys may have encrypted its data, so that a missing key is detected at startup, before
 * anything is served or written.
 */
import { type KeyIdentity, type SnapshotStore, StoreUnavailableError, StoreUnusableError } from '../snapshot-store.js';
import { keysRecord } from './is-encrypted.js';
import type { KeyRing } from './key-ring.js';
import { secretRecords } from './secret-records.js';

const namedMax = 3;
const logPageEntries = 1_000;

export const isSame = (key: KeyIdentity, other: KeyIdentity): boolean =>
  key.prefix === other.prefix && key.fingerprint === other.fingerprint;

export async function readRecordedKeys(store: Pick<SnapshotStore, 'getRecord'>): Promise<readonly KeyIdentity[]> {
  const bytes = await store.getRecord(keysRecord);
  return bytes ? (JSON.parse(Buffer.from(bytes).toString()) as KeyIdentity[]) : [];
}

const write = (store: SnapshotStore, keys: readonly KeyIdentity[]): Promise<void> =>
  store.putRecord(keysRecord, Buffer.from(JSON.stringify(keys)));

/** Adds the keys that are not recorded yet. */
export async function recordKeys(store: SnapshotStore, keys: readonly KeyIdentity[]): Promise<void> {
  const recorded = await readRecordedKeys(store);
  const fresh = keys.filter((key) => !recorded.some((known) => isSame(key, known)));
  if (fresh.length > 0) await write(store, [...recorded, ...fresh]);
}

/** A running host or gateway. */
export interface PeerKeys {
  /** Its role and name, such as `gateway m1`. */
  readonly process: string;
  /** The keys with which it can decrypt. Absent for a host that has not answered. */
  readonly keys?: readonly KeyIdentity[];
}

/**
 * A host that has not answered cannot have a key that no host has ever recorded. A KMS key that has been rotated is no
 * obstacle, because the others fetch it from the KMS. Throws StoreUnavailableError.
 */
export async function assertOthersCanDecrypt(
  store: SnapshotStore,
  writers: readonly KeyIdentity[],
  peers: readonly PeerKeys[],
): Promise<void> {
  const recorded = await readRecordedKeys(store);
  const canDecrypt = ({ keys = recorded }: PeerKeys): boolean =>
    writers.every((key) =>
      keys.some((known) => isSame(key, known) || [key, known].every(({ prefix }) => prefix.includes(':kms:'))),
    );
  if (peers.every(canDecrypt)) return;
  const names = peers.flatMap((peer) => (canDecrypt(peer) ? [] : peer.process)).sort();
  throw new StoreUnavailableError(
    `${names.join(', ')} could not read what this --encryption-config encrypts: first list its key second on all hosts and gateways, or stop them all`,
  );
}

/**
 * Scans the store if a recorded key is missing from the ring. Throws StoreUnusableError if an object or record needs
 * such a key. Removes the missing keys from the record once the change log no longer needs them either.
 */
export async function checkRecordedKeys(
  store: SnapshotStore,
  ring: KeyRing,
  fileName: string | undefined,
  readOnly = false,
): Promise<void> {
  const recorded = await readRecordedKeys(store);
  const present = recorded.filter((key) => ring.identities.some((known) => isSame(key, known)));
  if (present.length === recorded.length) return;
  await assertDecryptsAll(store, ring, fileName);
  if (!readOnly && !(await isInLog(store, ring))) await write(store, present);
}

/** Reads the whole store. Throws StoreUnusableError if an object or record needs a key that the ring lacks. */
export async function assertDecryptsAll(
  store: SnapshotStore,
  ring: Pick<KeyRing, 'missingKey'>,
  fileName: string | undefined,
): Promise<void> {
  const unreadable = new UnreadableObjects(ring);
  await checkObjects(store, unreadable);
  await checkRecords(store, unreadable);
  if (unreadable.count > 0) throw new StoreUnusableError(unreadable.describe(fileName));
}

/** Collects the objects that no key in the ring can decrypt. */
class UnreadableObjects {
  readonly #keys = new Set<string>();
  readonly #first: string[] = [];
  count = 0;

  constructor(private readonly ring: Pick<KeyRing, 'missingKey'>) {}

  check(type: string, bytes: Uint8Array, context: string): void {
    const key = this.ring.missingKey(type, bytes, context);
    if (key === undefined) return;
    this.#keys.add(key);
    if (this.count++ < namedMax) this.#first.push(context);
  }

  describe(fileName: string | undefined): string {
    const rest = this.count > namedMax ? ` and ${this.count - namedMax} more` : '';
    const fix = fileName
      ? `add the original key back to the providers in ${fileName}`
      : 'start with --encryption-config FILE, where FILE contains that key';
    return `cannot decrypt ${this.#first.join(', ')}${rest} without ${[...this.#keys].join(' and ')}: ${fix}`;
  }
}

async function checkRecords(store: SnapshotStore, unreadable: UnreadableObjects): Promise<void> {
  for (const name of secretRecords) {
    const bytes = await store.getRecord(name);
    if (bytes) unreadable.check('secrets', bytes, `records/${name}`);
  }
}

async function checkObjects(store: SnapshotStore, unreadable: UnreadableObjects): Promise<void> {
  for (const type of await store.types())
    for await (const page of store.load(type))
      for (const { key, bytes } of page) unreadable.check(type, bytes, `${type}/${key}`);
}

/** Whether the change log, which keeps earlier states for some minutes, has an entry that needs a missing key. */
async function isInLog(store: SnapshotStore, ring: KeyRing): Promise<boolean> {
  for (const type of await store.types()) {
    for (let from = 0; ;) {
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
