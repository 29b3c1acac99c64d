/** `--encryption-config FILE`: what a store keeps is encrypted as an EncryptionConfiguration of Kubernetes says. */
import { encryptedLimits, isEncrypted } from '../../runtime/snapshots/encryption/is-encrypted.js';
import type { EncryptionPorts } from '../../runtime/snapshots/encryption/open-encryption.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import type { StoreLimits } from '../../runtime/snapshots/store-limits.js';

export interface EncryptionOptions {
  readonly encryptionConfig?: string | undefined;
}

export interface StoreEncryption {
  /** The store is to be opened with these. */
  readonly limits: Partial<StoreLimits>;
  /** The same store, encrypted; the store itself where nothing is or is to be encrypted, and then no more code is loaded. Throws StoreUnusableError. Repeatable. */
  before<S extends SnapshotStore>(store: S, ports: EncryptionPorts): Promise<S>;
}

/** Throws one line for a file that can't be used, so that no store is opened for it. */
export async function encryptionOf({ encryptionConfig }: EncryptionOptions): Promise<StoreEncryption> {
  const opening = () => import('../../runtime/snapshots/encryption/open-encryption.js');
  if (encryptionConfig === undefined)
    return {
      limits: {},
      before: async (store, ports) =>
        (await isEncrypted(store)) ? (await opening()).openEncryption(store, undefined, ports) : store,
    };
  const file = (await import('./encryption-file.js')).encryptionFile(encryptionConfig);
  file.parse(file.read());
  return {
    limits: encryptedLimits,
    before: async (store, ports) => (await opening()).openEncryption(store, file, ports),
  };
}
