/** Checks that an encryption configuration opens a copy of a store, as a start or a restore will. */
import { SystemRandom } from '../../runtime/process/random.js';
import type { EncryptionRule } from '../../runtime/snapshots/encryption/encryption-configuration.js';
import { KeyRing } from '../../runtime/snapshots/encryption/key-ring.js';
import { assertDecryptsAll, isSame, readRecordedKeys } from '../../runtime/snapshots/encryption/recorded-keys.js';
import { storeKeyRule } from '../../runtime/snapshots/encryption/store-key.js';
import type { AnyMetadata } from './backup-file.js';
import { withStoreCopy } from './store-copy.js';

/**
 * Throws StoreUnusableError if the LMDB file needs a key that the rules lack. `fileName` is for the message. A KMS that
 * the rules list is assumed to have its keys, because a backup must work without the plugin.
 */
export async function checkCopyKeys(
  storeFile: string,
  { storeKey }: AnyMetadata,
  rules: readonly EncryptionRule[],
  fileName: string,
): Promise<void> {
  const storeKeyRules = storeKey === undefined ? [] : [storeKeyRule(Buffer.from(storeKey, 'base64'))];
  const ring = await KeyRing.of([...rules, ...storeKeyRules], new SystemRandom());
  const services = rules.flatMap(({ providers }) => providers.flatMap(({ service }) => service ?? []));
  const isOfListedKms = (start: string): boolean =>
    services.some(({ name }) => start.startsWith(`k8s:enc:kms:v2:${name}:`));
  const missingKey: KeyRing['missingKey'] = (type, bytes, context) =>
    isOfListedKms(Buffer.from(bytes.subarray(0, 512)).toString()) ? undefined : ring.missingKey(type, bytes, context);
  await withStoreCopy(storeFile, async (store) => {
    const recorded = (await readRecordedKeys(store)).filter(({ prefix }) => !isOfListedKms(prefix));
    if (recorded.every((key) => ring.identities.some((known) => isSame(key, known)))) return;
    await assertDecryptsAll(store, { missingKey }, fileName);
  });
}
