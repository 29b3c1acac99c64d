/**
 * The little that startup needs to know about encryption. It is separate, so that the rest is loaded only when needed.
 */
import type { SnapshotStore } from '../snapshot-store.js';
import { STORE_LIMITS, type StoreLimits } from '../store-limits.js';

/** The name of the record that lists the keys that may have encrypted something. */
export const keysRecord = 'encryption/keys';

const noKeysBytes = '[]'.length;

/** Whether anything in the store may be encrypted. */
export async function isEncrypted(store: Pick<SnapshotStore, 'getRecord'>): Promise<boolean> {
  return ((await store.getRecord(keysRecord))?.length ?? 0) > noKeysBytes;
}

/**
 * The most that encryption adds to a batch entry: the key's name (up to 253 bytes), the provider's overhead and the
 * selectables.
 */
const entryOverheadMax = 2_560;

const { batchBytesMax, batchEntriesMax } = STORE_LIMITS;
export const encryptedLimits: Partial<StoreLimits> = {
  batchBytesMax: batchBytesMax + batchEntriesMax * entryOverheadMax,
};
