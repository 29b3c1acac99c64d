/** Protects the store key file of a host or a gateway. */
import { sleep } from '../../runtime/process/clock.js';
import { ADOPTION_POLL_MS } from '../../runtime/snapshots/encryption/open-encryption.js';
import { hasAdoptedKey, type StoreKey } from '../../runtime/snapshots/encryption/store-key.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { keepStoreKey } from '../control-plane/keep-store-key.js';
import type { ProcessContext } from '../process/process-ports.js';

/** Waits for the store to adopt the key, because until then an administrator may choose another. Never rejects. */
export async function keepKeyOnceAdopted(
  store: Pick<SnapshotStore, 'getRecord'>,
  key: StoreKey,
  context: Pick<ProcessContext, 'clock' | 'logger' | 'cleanups'>,
): Promise<void> {
  if (!key.secret) return;
  const stopped = new AbortController();
  let stopKeeping: (() => void) | undefined;
  context.cleanups.push(() => {
    stopped.abort();
    stopKeeping?.();
  });
  while (!stopped.signal.aborted && !(await hasAdoptedKey(store, key).catch(() => false)))
    await sleep(context.clock, ADOPTION_POLL_MS, stopped.signal).catch(() => {});
  if (!stopped.signal.aborted) stopKeeping = keepStoreKey(key.file, key.secret, context);
}
