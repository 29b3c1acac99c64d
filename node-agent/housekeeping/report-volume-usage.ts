/** Answers the query `volume-usage`. The gateway filters the answer for its user. */
import { isUnrequested } from '../../schemas/kinds/storage/deletion-reasons.js';
import type { VolumeUsageItem, VolumeUsageRequest } from '../../schemas/messages/volume-usage.js';
import type { PodVolumes } from '../volumes/pod-volumes.js';
import { disksOf, readRoomForCopy } from './room-for-copy.js';

interface DiskSettings {
  readonly imageDirectory: string | undefined;
  readonly evictionHard: Readonly<Record<string, string>> | undefined;
}

export async function reportVolumeUsage(
  { sizes, trash, builtIn }: PodVolumes,
  { withLost }: VolumeUsageRequest,
  { imageDirectory, evictionHard }: DiskSettings,
): Promise<VolumeUsageItem[]> {
  const measured = (await sizes?.list()) ?? [];
  const items: VolumeUsageItem[] = [];
  for (const { volume, size, isDeleted } of measured) if (!isDeleted) items.push({ kind: 'volume', volume, size });
  if (builtIn && items.length > 0) {
    const { root } = builtIn.directories;
    const { bytes, inodes } = await readRoomForCopy(root, await disksOf(root, imageDirectory), evictionHard);
    const files = Math.min(Math.max(0, inodes), Number.MAX_SAFE_INTEGER); // JSON has no infinity.
    items.push({ kind: 'spare', spare: { bytes: Math.max(0, bytes), files } });
  }
  const deleted = (withLost && (await trash?.openIfUsed())?.list()) || [];
  for (const { metadata: _, ...lost } of deleted.filter(isUnrequested)) {
    const size = measured.find(({ volume, isDeleted }) => isDeleted && volume === lost.volume)?.size;
    // Without a directory, it has been undeleted.
    if (size) items.push({ kind: 'lost', lost: { ...lost, used: size.used } });
  }
  return items;
}
