/**
 * The store key, which Troupe generates and keeps in a file outside the store. Once a store has adopted it, it encrypts
 * the sensitive types for which `--encryption-config` has no key, and no process starts without it.
 */
import { PLACEMENT_TYPE } from '../../../schemas/federation/placement.js';
import { WORK_TYPE } from '../../../schemas/federation/work.js';
import { HELM_CHART_TYPE } from '../../../schemas/helm/helm-chart.js';
import { ALERT_RECEIVER_TYPE } from '../../../schemas/monitoring/alert-receiver.js';
import { type KeyIdentity, type SnapshotStore, StoreUnusableError } from '../snapshot-store.js';
import type { EncryptionRule } from './encryption-configuration.js';
import { identifyKey } from './key-ring.js';
import { matchesResource } from './resource-names.js';
import { STORE_KEY_RECORD } from './is-encrypted.js';

export interface StoreKey {
  /** Where the key is, or should be. */
  readonly file: string;
  /** Undefined if the file does not exist. */
  readonly secret: Buffer | undefined;
}

/** A Work has copies of Secrets, a Placement can override their data, and a receiver's URL is a credential. */
export const SENSITIVE_TYPES = ['secrets', HELM_CHART_TYPE, WORK_TYPE, PLACEMENT_TYPE, ALERT_RECEIVER_TYPE] as const;

const KEY_NAME = 'troupe-store-key';

export const storeKeyRule = (secret: Buffer): EncryptionRule => ({
  resources: SENSITIVE_TYPES,
  providers: [{ kind: 'aesgcm', keys: [{ name: KEY_NAME, secret }] }],
});

/** Adds the store key for each sensitive type that the rules would leave in plain text. */
export function withStoreKey(rules: readonly EncryptionRule[], secret: Buffer): readonly EncryptionRule[] {
  const isPlain = (type: string): boolean => {
    const rule = rules.find(({ resources }) => resources.some((name) => matchesResource(type, name)));
    return (rule?.providers[0]?.kind ?? 'identity') === 'identity';
  };
  return [{ ...storeKeyRule(secret), resources: SENSITIVE_TYPES.filter(isPlain) }, ...rules];
}

export const identifyStoreKey = (secret: Buffer): KeyIdentity => identifyKey('aesgcm', { name: KEY_NAME, secret });

/** Throws StoreUnusableError if the store has adopted a key that this process lacks. */
export async function hasAdoptedKey(store: Pick<SnapshotStore, 'getRecord'>, key: StoreKey): Promise<boolean> {
  const recorded = await store.getRecord(STORE_KEY_RECORD);
  if (!recorded) return false;
  if (key.secret && Buffer.from(recorded).toString() === identifyStoreKey(key.secret).fingerprint) return true;
  const cause = key.secret ? 'has another key' : 'is missing';
  throw new StoreUnusableError(
    `cannot decrypt the store, because ${key.file} ${cause}: put this cluster's store.key there (in a fleet, into /etc/troupe), or restore a backup (see docs/security/hardening.md#the-store-key)`,
  );
}

/** Does nothing if the store has a key already. The key's file must be durable before this call. */
export async function adoptStoreKey(store: Pick<SnapshotStore, 'putRecordIfAbsent'>, secret: Buffer): Promise<void> {
  await store.putRecordIfAbsent(STORE_KEY_RECORD, Buffer.from(identifyStoreKey(secret).fingerprint));
}
