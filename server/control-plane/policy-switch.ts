/** Whether network policies hold anything back. Earlier versions only stored them, and where there are some they would begin to cut with an update: their owner says when. */
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import type { NetworkSwitch } from '../node/machine-network.js';
import type { Progress } from '../process/progress.js';

export const POLICIES_RECORD = 'cluster/network-policies';
const NAMES_MAX = 10;

export interface PolicySwitchParts {
  readonly store: Pick<SnapshotStore, 'getRecord' | 'putRecord'>;
  /** The `--network` of this start. */
  readonly asked: NetworkSwitch | undefined;
  /** Keys of those that there are. */
  readonly stored: () => Promise<readonly string[]>;
  readonly progress: Pick<Progress, 'say'>;
}

export async function policiesAreOn({ store, asked, stored, progress }: PolicySwitchParts): Promise<boolean> {
  if (await store.getRecord(POLICIES_RECORD)) return true;
  const names = asked === 'on' ? [] : await stored();
  if (names.length === 0) {
    await store.putRecord(POLICIES_RECORD, Buffer.from('on'));
    return true;
  }
  progress.say(
    `Network policies hold nothing back, as an earlier version only stored them: ${shownNames(names)}. --network on changes that.`,
  );
  return false;
}

export function shownNames(names: readonly string[]): string {
  const rest = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '';
  return `${names.slice(0, NAMES_MAX).join(', ')}${rest}`;
}
