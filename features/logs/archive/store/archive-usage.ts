/** What all runs of an archive add up to. */
import type { GapReason } from '../../../../schemas/logs/log-run.js';

const BLOCK_BYTES = 4096;

/** The space that a file of this length takes on a typical file system. */
export const onDisk = (bytes: number): number => Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;

export class ArchiveUsage {
  diskBytes = 0;
  archivedLines = 0;
  archivedBytes = 0;
  readonly droppedLines: Partial<Record<GapReason, number>> = {};
  readonly gaps: Partial<Record<GapReason, number>> = {};
  /** The IDs of the runs that have changed since readers were last notified. */
  readonly changed = new Set<string>();

  countLoss(reason: GapReason, lines: number | undefined): void {
    this.gaps[reason] = (this.gaps[reason] ?? 0) + 1;
    if (lines) this.droppedLines[reason] = (this.droppedLines[reason] ?? 0) + lines;
  }
}
