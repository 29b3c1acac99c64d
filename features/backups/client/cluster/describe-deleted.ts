/** Describes a volume in the trash of a node. */
import { describeDeletion } from '../../../../schemas/kinds/storage/deletion-reasons.js';
import type { DeletedVolume } from '../../../../schemas/messages/deleted-volumes.js';
import { formatBytes } from '../../../../schemas/text/format-bytes.js';

/** Tells a volume from its namesakes. */
export function describeState(item: DeletedVolume): string {
  const size = item.used ? formatBytes(item.used.bytes) : 'size unknown';
  if (item.isUnknown) return `unknown to the control plane, ${size}`;
  return `deleted ${item.deletedAt}, ${size}, reason: ${describeDeletion(item) ?? 'unknown'}`;
}
