/** The cluster-wide `--fast-replacement` setting. An upgraded cluster keeps Kubernetes' timing until it is set. */
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import type { FastReplacement } from '../../schemas/kinds/core/node-failure.js';
import { isInitialized } from './ingress-proxy-switch.js';

const RECORD = 'cluster/fast-replacement';

/**
 * Stores the requested value, and returns the one in effect, which is undefined if the cluster never had one. Call this
 * before the CA is created. Idempotent.
 */
export async function resolveFastReplacement(
  store: Pick<SnapshotStore, 'getRecord' | 'putRecord'>,
  requested: FastReplacement | undefined,
): Promise<FastReplacement | undefined> {
  // In this order, because another host may store the value and create the CA between the two reads.
  const isNew = !(await isInitialized(store));
  const record = await store.getRecord(RECORD);
  const stored = record && (Buffer.from(record).toString() as FastReplacement);
  const value = requested ?? stored ?? (isNew ? 'on' : undefined);
  if (value !== undefined && value !== stored) await store.putRecord(RECORD, Buffer.from(value));
  return value;
}
