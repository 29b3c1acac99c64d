/** Wraps any store in encryption for the contract tests. Everything that the suite writes is encrypted. */
import type { ProviderKind } from '../../runtime/snapshots/encryption/encryption-configuration.js';
import { encryptedStore, type KeySource } from '../../runtime/snapshots/encryption/encrypted-store.js';
import { KeyRing } from '../../runtime/snapshots/encryption/key-ring.js';
import { SystemRandom } from '../../runtime/process/random.js';
import type { OpenStage, StoreStage } from './snapshot-store.js';

export const aKey = (name: string, byte = name.length) => ({ name, secret: Buffer.alloc(32, byte) });

export function ringWith(kind: ProviderKind, resources = ['*.*'], ...names: string[]): Promise<KeyRing> {
  const keys = (names.length > 0 ? names : ['key1']).map((name) => aKey(name));
  return KeyRing.of([{ resources, providers: [{ kind, keys }] }], new SystemRandom());
}

export function keysOf(ring: KeyRing): KeySource {
  return {
    ring,
    reportUnreadable(error) {
      throw error;
    },
    close() {},
  };
}

export function openEncrypted(open: OpenStage, kind: ProviderKind): OpenStage {
  return async (limits) => {
    const keys = keysOf(await ringWith(kind));
    const behind = (stage: StoreStage): StoreStage => ({
      ...stage,
      store: encryptedStore(stage.store, keys),
      reopen: async () => behind(await stage.reopen()),
      ...(stage.reopenUnraised && { reopenUnraised: async () => behind(await stage.reopenUnraised!()) }),
    });
    const { stage, end } = await open(limits);
    return { stage: behind(stage), end };
  };
}
