/** Finds out what a backup has of each thing that its workloads need, by looking into the target. */
import type { ListedSnapshot } from '../../restic/restic.js';
import { ResticError } from '../../restic/restic-error.js';
import {
  type InventoryItem,
  type InventorySource,
  labelOf,
  takeInventory,
} from '../../../../schemas/backups/inventory.js';
import type { VolumeSnapshot } from '../../../../schemas/backups/volume-backup.js';
import { keyOf, keyOfObject } from '../../../../schemas/meta/object.js';
import { parseTime } from '../../../../schemas/meta/time.js';
import { formatBytes } from '../../../../schemas/text/format-bytes.js';
import { columnsOf } from '../../../../server/process/table.js';
import { progressPrinter } from '../cluster/follow-request.js';
import type { OpenTarget } from './open-target.js';

export interface BackupItem extends InventoryItem {
  /** What a restore uses. The target has it. */
  readonly snapshot?: VolumeSnapshot | undefined;
  /** Why there is no snapshot, or why it is not of the last backup. */
  readonly flaw?: string | undefined;
  /** Its repository has snapshots that the backup does not know. A move to another node leaves such ones. */
  readonly mayHaveMoved?: boolean;
}

const HOUR_MS = 3_600_000;

export async function checkContents(
  source: InventorySource,
  target: OpenTarget,
  inventory: readonly InventoryItem[] = takeInventory(source),
): Promise<BackupItem[]> {
  const records = new Map(source.records.map((record) => [keyOfObject(record), record.status]));
  const uids = new Map(source.claims.map((claim) => [keyOfObject(claim), claim.metadata.uid]));
  const items: BackupItem[] = [];
  const show = progressPrinter();
  let count = 0;
  for (const item of inventory) {
    const { snapshots = [], expired = [] } = records.get(keyOf(item.namespace, item.name)) ?? {};
    const named = snapshots.findLast(({ targetId }) => targetId === target.id);
    // A snapshot of release 0.2.0 does not say whose it is.
    const uid = uids.get(keyOf(item.namespace, item.name));
    const ofClaim = (named?.claimUid ?? uid) === uid ? named : undefined;
    const wanted = item.state === 'Accepted' ? undefined : item.kind === 'Claim' ? ofClaim : item.last;
    if (wanted) show(`Looking for snapshot ${++count} in the target`);
    const stored = wanted ? await listRepository(wanted, target) : [];
    const known = new Set([...snapshots, ...expired].map(({ tag }) => tag));
    const mayHaveMoved = item.kind === 'Claim' && stored.some(({ tags: [tag = ''] }) => !known.has(tag));
    const flaw = item.state === 'Failed' ? `its last backup failed: ${item.message}` : item.message;
    if (wanted && !stored.some(({ id }) => id === wanted.id))
      items.push({ ...item, mayHaveMoved, flaw: `its snapshot from ${wanted.time} is missing in the target` });
    else items.push({ ...item, mayHaveMoved, snapshot: wanted, flaw });
  }
  return items;
}

async function listRepository({ repository }: VolumeSnapshot, target: OpenTarget): Promise<ListedSnapshot[]> {
  try {
    return await target.open(repository).snapshots();
  } catch (error) {
    // A damaged repository must not prevent the recovery of the others.
    if (error instanceof ResticError && error.reason !== 'unreachable') return [];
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
