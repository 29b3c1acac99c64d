/** Finds out what a backup has of each thing that its workloads need, by looking into the target. */
import { ResticError } from '../../../features/backups/restic/restic-error.js';
import {
  type InventoryItem,
  type InventorySource,
  labelOf,
  takeInventory,
} from '../../../schemas/backups/inventory.js';
import type { VolumeSnapshot } from '../../../schemas/backups/volume-backup.js';
import { keyOf, keyOfObject } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { formatBytes } from '../../../schemas/text/format-bytes.js';
import { columnsOf } from '../../output/table.js';
import { progressPrinter } from './follow-request.js';
import type { OpenTarget } from './open-target.js';

export interface BackupItem extends InventoryItem {
  /** What a restore uses. The target has it. */
  readonly snapshot?: VolumeSnapshot | undefined;
  /** Why there is no snapshot, or why it is not of the last backup. */
  readonly flaw?: string | undefined;
}

const HOUR_MS = 3_600_000;

export async function checkContents(source: InventorySource, target: OpenTarget): Promise<BackupItem[]> {
  const records = new Map(source.records.map((record) => [keyOfObject(record), record.status?.snapshots]));
  const uids = new Map(source.claims.map((claim) => [keyOfObject(claim), claim.metadata.uid]));
  const items: BackupItem[] = [];
  const show = progressPrinter();
  for (const item of takeInventory(source)) {
    const named = records.get(keyOf(item.namespace, item.name))?.findLast(({ targetId }) => targetId === target.id);
    // A snapshot of release 0.2.0 does not say whose it is.
    const uid = uids.get(keyOf(item.namespace, item.name));
    const ofClaim = (named?.claimUid ?? uid) === uid ? named : undefined;
    const wanted = item.state === 'Accepted' ? undefined : item.kind === 'Claim' ? ofClaim : item.last;
    if (wanted) show(`Looking for the snapshot of ${labelOf(item)}`);
    if (wanted && !(await isInTarget(wanted, target)))
      items.push({ ...item, flaw: `its snapshot from ${wanted.time} is missing in the target` });
    else if (item.state === 'Failed')
      items.push({ ...item, snapshot: wanted, flaw: `its last backup failed: ${item.message}` });
    else items.push({ ...item, snapshot: wanted, flaw: item.message });
  }
  return items;
}

async function isInTarget({ repository, id }: VolumeSnapshot, target: OpenTarget): Promise<boolean> {
  try {
    return (await target.open(repository).snapshots()).some((one) => one.id === id);
  } catch (error) {
    // A damaged repository must not prevent the recovery of the others.
    if (error instanceof ResticError && error.reason !== 'unreachable') return false;
    throw error;
  }
}

function ageOf(time: string, nowMs: number): string {
  const hours = Math.max(0, nowMs - parseTime(time)) / HOUR_MS;
  if (hours < 2) return `${Math.floor(hours * 60)} min`;
  return hours < 48 ? `${Math.floor(hours)} hours` : `${Math.floor(hours / 24)} days`;
}

export function describeContents(items: readonly BackupItem[], nowMs: number): string[] {
  const rows = items.map(({ snapshot, flaw = '', ...item }) => {
    const copy = snapshot
      ? [snapshot.time, ageOf(snapshot.time, nowMs), formatBytes(snapshot.bytes)]
      : ['none', '-', '-'];
    return [labelOf(item), ...copy, flaw || (snapshot?.method === 'Command' ? 'a dump, which you must load' : '')];
  });
  if (rows.length === 0) return [];
  return columnsOf([['DATA', 'BACKUP', 'AGE', 'SIZE', 'NOTE'], ...rows]).map((line) => `  ${line}`);
}
