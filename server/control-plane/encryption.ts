/** Encryption at rest, configured by a Kubernetes EncryptionConfiguration (`--encryption-config`). */
import { encryptedLimits, isEncrypted } from '../../runtime/snapshots/encryption/is-encrypted.js';
import type { EncryptionPorts } from '../../runtime/snapshots/encryption/open-encryption.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import type { StoreLimits } from '../../runtime/snapshots/store-limits.js';

export interface EncryptionOptions {
  readonly encryptionConfig?: string | undefined;
}

export interface StoreEncryption {
  /** The limits to open the store with. */
  readonly limits: Partial<StoreLimits>;
  /**
   * Wraps the store with encryption. If encryption is neither configured nor in use, returns the store itself and loads
   * no more code. Idempotent. Throws StoreUnusableError.
   */
  wrap<S extends SnapshotStore>(store: S, ports: EncryptionPorts): Promise<S>;
}

/** Validates the file first, so that no store is opened if it is invalid. */
export async function loadEncryption({ encryptionConfig }: EncryptionOptions): Promise<StoreEncryption> {
  const opening = () => import('../../runtime/snapshots/encryption/open-encryption.js');
  if (encryptionConfig === undefined)
    return {
      limits: {},
      wrap: async (store, ports) =>
        (await isEncrypted(store)) ? (await opening()).openEncryption(store, undefined, ports) : store,
    };
  const file = (await import('./encryption-file.js')).encryptionFile(encryptionConfig);
  file.parse(file.read());
  return {
    limits: encryptedLimits,
    wrap: async (store, ports) => (await opening()).openEncryption(store, file, ports),
  };
}
