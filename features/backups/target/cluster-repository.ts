/** Reads and extends the order of the cluster's repository: its snapshots, and the records between them. */
import { Readable } from 'node:stream';
import { withUnorderedFirst } from '../../../migrations/readers/features/backups/target/unordered-snapshots.js';
import type { ObjectsSnapshot, Position } from '../../../schemas/backups/backup-policy.js';
import { comparePositions, inOrder } from '../../../schemas/backups/snapshot-order.js';
import type { TargetEntry } from '../../../schemas/messages/backup-jobs.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import { CLUSTER_REPOSITORY } from '../restic/repository-access.js';
import type { ListedSnapshot, Restic } from '../restic/restic.js';
import { formatLabels, formatPosition, type Labels, parseLabels, parsePosition } from './labels.js';

export interface ClusterHistory {
  /** The oldest first. */
  readonly snapshots: readonly ObjectsSnapshot[];
  readonly newest: TargetEntry | undefined;
  /** The record that backups went to another target after the newest entry. Its file has that target's address. */
  readonly move: { readonly id: string; readonly path: string; readonly time: string } | undefined;
}

type RecordKind = 'takeover' | 'move';

/** A record has no tag, which tells it from a snapshot, and this time, so that restic's `latest` ignores it. */
const RECORD_TIME = '2000-01-01T00:00:00Z';

export async function readClusterHistory(restic: Restic, targetId: string): Promise<ClusterHistory> {
  const listed = (await restic.snapshots()).sort((a, b) => parseTime(a.time) - parseTime(b.time));
  const entries = listed.flatMap((one) => (labelsOf(one)['record'] === 'move' ? [] : (entryOf(one) ?? [])));
  const newest = inAgreedOrder(entries).at(-1);
  const tagged = listed.filter(({ tags }) => tags.length > 0).map((one) => snapshotOf(one, targetId));
  const move = listed.findLast(
    (one) => labelsOf(one)['record'] === 'move' && comparePositions(entryOf(one)?.position, newest?.position) >= 0,
  );
  return {
    snapshots: withUnorderedFirst(tagged, inAgreedOrder),
    newest,
    move: move && { id: move.id, path: move.paths[0]!, time: entryOf(move)!.time },
  };
}

/** Two copies of a cluster can take the same position. Every reader must then agree on the newer one. */
const inAgreedOrder = <T extends Pick<ObjectsSnapshot, 'tag' | 'position'>>(entries: readonly T[]): T[] =>
  inOrder(entries.toSorted((a, b) => a.tag.localeCompare(b.tag)));

/** A record has its labels in the name of its only file. */
const labelsOf = ({ tags, paths: [path = ''] }: ListedSnapshot): Labels =>
  parseLabels(tags.length > 0 ? tags : path.slice(1).split(','));

function entryOf(listed: ListedSnapshot): TargetEntry | undefined {
  const { position: text, installation = '', tag = listed.tags[0] ?? '', time = listed.time } = labelsOf(listed);
  const position = parsePosition(text);
  return position && { position, tag, installation, time: formatTime(parseTime(time)) };
}

function snapshotOf(listed: ListedSnapshot, targetId: string): ObjectsSnapshot {
  const { position, namespace } = labelsOf(listed);
  return {
    id: listed.id,
    bytes: listed.bytes,
    tag: listed.tags[0]!,
    targetId,
    repository: CLUSTER_REPOSITORY,
    time: formatTime(parseTime(listed.time)),
    position: parsePosition(position),
    namespace,
  };
}

export const snapshotLabels = (position: Position, installation: string, namespace: string | undefined): string[] =>
  formatLabels({ position: formatPosition(position), installation, namespace });

/** Records are never removed. Each is a snapshot of one small file. */
export async function writeRecord(restic: Restic, record: RecordKind, entry: TargetEntry, text: string): Promise<void> {
  const name = formatLabels({ record, ...entry, position: formatPosition(entry.position) }).join();
  await restic.backUpStream(name, Readable.from([text]), { tag: undefined, time: RECORD_TIME });
}
