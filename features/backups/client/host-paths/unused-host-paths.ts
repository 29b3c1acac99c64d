/** The host paths that a backup has although none of its workloads mounts them, as after `stack down`. Pure. */
import { overlaps, recordNameOf } from '../../../../schemas/backups/host-paths.js';
import type { InventoryItem, InventorySource } from '../../../../schemas/backups/inventory.js';
import { nameInAdvice } from '../../../../schemas/text/advice-text.js';
import type { BackupItem } from '../target/backup-contents.js';

/** `used` is the inventory of `source`. */
export function findUnusedHostPaths(source: InventorySource, used: readonly InventoryItem[]): InventoryItem[] {
  return source.records.flatMap(({ metadata: { namespace = '', name: record }, status }): InventoryItem[] => {
    const last = status?.snapshots?.findLast(({ targetId }) => targetId === source.policy?.spec.targetId);
    const name = last?.hostPath;
    if (!last || name === undefined || recordNameOf(name) !== record) return [];
    if (used.some((item) => item.kind === 'HostPath' && item.namespace === namespace && item.name === name)) return [];
    const [description, objects] = [`the unused host path ${nameInAdvice(name)}`, [`VolumeBackup/${record}`]];
    return [
      { kind: 'HostPath', namespace, name, description, objects, record, nodes: [last.node], state: 'Covered', last },
    ];
  });
}

export interface UnusedPathFacts {
  /** Both used and unused. */
  readonly items: readonly BackupItem[];
  /** Whether this machine takes the place of the node. */
  readonly isReplaced: (node: string) => boolean;
  readonly hasData: (path: string) => boolean;
}

/** The snapshot of an unused path may be old. Returns why only the user can decide to restore it. */
export function findReasonToLeave(
  item: BackupItem,
  { items, isReplaced, hasData }: UnusedPathFacts,
): string | undefined {
  const { node } = item.last!;
  if (!isReplaced(node)) return `it was on node ${node}`;
  const other = items.find((one) => one !== item && one.kind === 'HostPath' && overlaps(one.name, item.name));
  if (other) return `it overlaps ${nameInAdvice(other.name)} of namespace ${other.namespace}`;
  return hasData(item.name) ? 'it has files' : undefined;
}

export const describeUnused = ({ name, last }: InventoryItem, reason: string, command: string): string =>
  `${nameInAdvice(name)} is not restored, because ${reason}. To restore its backup from ${last!.time}, run ${command}.`;
