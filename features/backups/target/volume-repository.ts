/** What a volume's repository says about its snapshots, without any catalog. */
import { hasPositionProof } from '../../../migrations/readers/features/backups/target/position-proof.js';
import type { Position } from '../../../schemas/backups/backup-policy.js';
import { inOrder } from '../../../schemas/backups/snapshot-order.js';
import { type BackupMethod, backupMethods, type VolumeSnapshot } from '../../../schemas/backups/volume-backup.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import type { ListedSnapshot } from '../restic/restic.js';
import { formatLabels, formatPosition, type Labels, parseLabels, parsePosition } from './labels.js';
import { proveOrigin } from './proofs.js';

export interface VolumeRepository {
  readonly recoveryKey: string;
  readonly targetId: string;
  readonly repository: string;
}

export interface SnapshotOrigin {
  readonly position: Position;
  readonly time: string;
  readonly method: BackupMethod;
  readonly node: string;
  readonly claimUid: string;
}

export function volumeLabels(recoveryKey: string, repository: string, origin: SnapshotOrigin): string[] {
  const labels = { ...origin, position: formatPosition(origin.position) };
  return formatLabels({ ...labels, proof: proveOrigin(recoveryKey, repository, labels) });
}

const hasProof = (labels: Labels, { recoveryKey, repository }: VolumeRepository): boolean =>
  labels['proof'] === proveOrigin(recoveryKey, repository, labels) || hasPositionProof(recoveryKey, repository, labels);

/** A snapshot without a proven position may be forged, so it gets no position and the weakest method. */
export function describeSnapshot(listed: ListedSnapshot, place: VolumeRepository): VolumeSnapshot {
  const { targetId, repository } = place;
  const labels = parseLabels(listed.tags);
  const position = parsePosition(labels['position']);
  const isProven = position !== undefined && hasProof(labels, place);
  const { method, time = listed.time, node = '', claimUid } = isProven ? labels : {};
  const isDump = listed.paths[0] === '/dump';
  return {
    id: listed.id,
    bytes: listed.bytes,
    tag: listed.tags[0] ?? '',
    targetId,
    repository,
    time: formatTime(parseTime(time) || parseTime(listed.time) || 0),
    position: isProven ? position : undefined,
    method: isDump ? 'Command' : (backupMethods.find((one) => one === method) ?? 'Live'),
    node,
    claimUid,
  };
}

/** The oldest first. Only the snapshots without a position are ordered by their times. */
export const orderSnapshots = (snapshots: readonly VolumeSnapshot[]): VolumeSnapshot[] =>
  inOrder([...snapshots].sort((a, b) => parseTime(a.time) - parseTime(b.time)));
