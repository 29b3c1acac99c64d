/**
 * Decides whether NetworkPolicies are enforced. Older versions only stored them, and enforcing existing ones after an
 * upgrade could cut off traffic, so the administrator must opt in.
 */
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import type { NetworkSwitch } from '../node/machine-network.js';
import type { Progress } from '../process/progress.js';

export const POLICIES_RECORD = 'cluster/network-policies';
const NAMES_MAX = 10;

export interface PolicySwitchOptions {
  readonly store: Pick<SnapshotStore, 'getRecord' | 'putRecord'>;
  /** The value of `--network`. */
  readonly requested: NetworkSwitch | undefined;
  /** Returns the keys of the existing NetworkPolicies. */
  readonly stored: () => Promise<readonly string[]>;
  readonly progress: Pick<Progress, 'print'>;
}

export async function resolvePolicyEnforcement({
  store,
  requested,
  stored,
  progress,
}: PolicySwitchOptions): Promise<boolean> {
  if (await store.getRecord(POLICIES_RECORD)) return true;
  const names = requested === 'on' ? [] : await stored();
  if (names.length === 0) {
    await store.putRecord(POLICIES_RECORD, Buffer.from('on'));
    return true;
  }
  progress.print(
    `These NetworkPolicies are not enforced, because an older version created this cluster: ${formatNames(names)}. Start with --network on to enforce them.`,
  );
  return false;
}

export function formatNames(names: readonly string[]): string {
  const rest = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '';
  return `${names.slice(0, NAMES_MAX).join(', ')}${rest}`;
}
