/** Finds built-in claims that have outgrown their request or their node, and those that were lost to the trash. Pure. */
import { BACKUP_METHOD } from '../../../schemas/backups/volume-backup.js';
import { describeDeletion } from '../../../schemas/kinds/storage/deletion-reasons.js';
import { TRASH_RETENTION_MS, type TrashItem } from '../../../schemas/messages/deleted-volumes.js';
import type { DiskAmount } from '../../../schemas/messages/volume-usage.js';
import type { PersistentVolumeClaim } from '../../../schemas/meta/object.js';
import { valueOf } from '../../../schemas/meta/quantity.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { DEFAULT_SIZE } from '../../../schemas/stacks/default-size.js';
import { stackOf } from '../../../schemas/stacks/stack-labels.js';
import { formatBytes } from '../../../schemas/text/format-bytes.js';
import { shellWord } from '../../../schemas/text/shell-word.js';
import { type Finding, MINUTE, SECOND } from './finding.js';

export interface MeasuredClaim {
  readonly claim: PersistentVolumeClaim;
  readonly node: string;
  readonly used: DiskAmount;
  /** The node's room for a copy. */
  readonly spare: DiskAmount | undefined;
}

/** The most that the method `Pause` copies at once: `ENTRIES_MAX` of copy-volumes.pl. */
export const PAUSE_FILES_MAX = 2_000_000;
const PAUSE_FILES_WARNING_FRACTION = 0.8;
/** Growth also shrinks the room, so at this share of it a claim can still grow by a quarter. */
const ROOM_WARNING_FRACTION = 2 / 3;
/** A smaller claim lacks room only on a disk that is about to report pressure, and is not the cause. */
const NEGLIGIBLE: DiskAmount = { bytes: 32 * 1024 ** 2, files: 10_000 };

const methodOf = ({ claim }: MeasuredClaim): string => claim.metadata.annotations?.[BACKUP_METHOD] ?? 'Pause';
const listCommand = ({ metadata }: PersistentVolumeClaim): string => `troupe volume list -n ${metadata.namespace}`;
const formatFiles = (count: number): string => `${Math.floor(count).toLocaleString('en')} files`;

export function findOverRequest({ claim, node, used }: MeasuredClaim, nowMs: number): Finding[] {
  const request = claim.spec.resources?.requests?.['storage'];
  // A Compose file names no size, unless it has `x-storage-size`.
  const isChosen = request !== undefined && !(stackOf(claim) !== undefined && request === DEFAULT_SIZE);
  if (!isChosen || used.bytes <= valueOf(request)) return [];
  return [
    {
      reason: 'ClaimOverRequest',
      sinceMs: nowMs,
      cause: `The claim uses ${formatBytes(used.bytes)}, but requests ${request}. Nothing stops it from filling the disk of node ${node}.`,
      advice: 'Delete data, or raise the request. That needs allowVolumeExpansion: true on its StorageClass.',
      command: listCommand(claim),
    },
  ];
}

/** `partners` share a pod with the claim, so they are copied with it. The largest of them gets the finding. */
export function findTooLarge(own: MeasuredClaim, partners: readonly MeasuredClaim[], nowMs: number): Finding[] {
  if (methodOf(own) === 'Skip') return [];
  const group = [own, ...partners.filter((one) => methodOf(one) !== 'Skip')];
  const shortage = findLackOfRoom(own, group) ?? findTooManyFiles(own, group);
  return shortage ? [{ reason: 'ClaimTooLarge', sinceMs: nowMs, command: listCommand(own.claim), ...shortage }] : [];
}

type Shortage = Pick<Finding, 'cause' | 'advice'>;

/** Zero unless the claim is the group's largest. */
function sumAtLargest(own: MeasuredClaim, group: readonly MeasuredClaim[], unit: keyof DiskAmount): number {
  const amounts = group.map(({ used }) => used[unit]);
  return own.used[unit] < Math.max(...amounts) ? 0 : amounts.reduce((sum, amount) => sum + amount, 0);
}

function subjectOf([, ...partners]: readonly MeasuredClaim[]): string {
  const names = partners.map(({ claim }) => claim.metadata.name).join(', ');
  return names ? `Together with ${names} of the same pod, the claim` : 'The claim';
}

function findLackOfRoom(own: MeasuredClaim, group: readonly MeasuredClaim[]): Shortage | undefined {
  const { node, spare } = own;
  if (!spare) return undefined;
  for (const [unit, format] of [['bytes', formatBytes] as const, ['files', formatFiles] as const]) {
    const needed = sumAtLargest(own, group, unit);
    if (needed < NEGLIGIBLE[unit] || needed <= spare[unit] * ROOM_WARNING_FRACTION) continue;
    const work = methodOf(own) === 'Pause' ? 'A restore, and on most file systems a backup,' : 'A restore';
    const verdict = needed > spare[unit] ? 'does not fit' : 'will soon not fit';
    return {
      cause: `${subjectOf(group)} holds ${format(needed)}, and node ${node} can spare ${format(spare[unit])}. ${work} needs a second copy, which ${verdict}.`,
      advice: 'Delete data, free or enlarge the disk, or move the claim to another node with troupe volume move.',
    };
  }
  return undefined;
}

function findTooManyFiles(own: MeasuredClaim, group: readonly MeasuredClaim[]): Shortage | undefined {
  if (methodOf(own) !== 'Pause') return undefined;
  const paused = group.filter((one) => methodOf(one) === 'Pause');
  const files = sumAtLargest(own, paused, 'files');
  if (files <= PAUSE_FILES_MAX * PAUSE_FILES_WARNING_FRACTION) return undefined;
  return {
    cause: `${subjectOf(paused)} holds ${formatFiles(files)}. A backup with the method Pause fails above ${formatFiles(PAUSE_FILES_MAX)}.`,
    advice: `Delete files, or select the method Command or Live with the claim's annotation ${BACKUP_METHOD}.`,
  };
}

/** The node's clock may be wrong, so only the time that remains is taken from it. */
export function findLostClaim(lost: TrashItem, node: string, nowMs: number): Finding {
  const { namespace, claim, volume, used, remainingSeconds = 0 } = lost;
  const erasedMs = nowMs + Math.min(Math.max(0, remainingSeconds) * SECOND, TRASH_RETENTION_MS);
  const data = used ? `its ${formatBytes(used.bytes)} of data` : 'its data';
  return {
    reason: 'ClaimInTrash',
    sinceMs: erasedMs - TRASH_RETENTION_MS,
    cause: `The claim was ${describeDeletion(lost) ?? 'deleted'}. Node ${node} will erase ${data} at about ${formatTime(erasedMs - (erasedMs % MINUTE))}, or earlier under disk pressure.`,
    advice:
      'To keep the data, undelete the claim, and undo the change that deleted it. Otherwise wait, or have an administrator run troupe volume purge.',
    command: `troupe volume undelete ${shellWord(`${namespace}/${claim}`)} --volume ${shellWord(volume)}`,
  };
}
