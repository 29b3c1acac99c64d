/** Encrypts the store's records that hold private keys. */
import type { SnapshotStore } from '../snapshot-store.js';
import { type KeyRing, neededNow } from './key-ring.js';

type Records = Pick<SnapshotStore, 'getRecord' | 'putRecord' | 'keepRecord'>;

/** The records that hold private keys. They are encrypted with the providers for `secrets`. */
export const secretRecords = [
  'certificates/ca',
  'certificates/server',
  'certificates/admin',
  'certificates/front-proxy-ca',
  'certificates/front-proxy-client',
  'keys/service-accounts',
] as const;

const SECRETS = 'secrets';
const isSecretRecord = (name: string): boolean => secretRecords.some((secret) => secret === name);
const aboutRecord = (name: string): string => `records/${name}`;

/** Wraps record reads and writes, using whichever key ring is current at the time. */
export function encryptedRecords(store: Records, ring: () => KeyRing): Records {
  const seal = (name: string, bytes: Uint8Array) =>
    isSecretRecord(name) ? ring().seal(SECRETS, bytes, aboutRecord(name)) : bytes;
  const open = (name: string, bytes: Uint8Array) => neededNow(() => ring().open(SECRETS, bytes, aboutRecord(name)));
  return {
    async getRecord(name) {
      const bytes = await store.getRecord(name);
      return bytes && open(name, bytes);
    },
    putRecord: (name, bytes) => store.putRecord(name, seal(name, bytes)),
    keepRecord: async (name, bytes) => open(name, await store.keepRecord(name, seal(name, bytes))),
  };
}

/** Rewrites the records that are not encrypted with the current write key. Idempotent. */
export async function renewRecords(store: Records, ring: KeyRing): Promise<void> {
  for (const name of secretRecords) {
    const bytes = await store.getRecord(name);
    if (!bytes || !ring.isOutdated(SECRETS, bytes)) continue;
    const clear = neededNow(() => ring.open(SECRETS, bytes, aboutRecord(name)));
    await store.putRecord(name, ring.seal(SECRETS, clear, aboutRecord(name)));
  }
}
