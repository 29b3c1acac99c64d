/** Reads a run's records from a cursor. */
import type { LogGap } from '../../../../schemas/logs/log-run.js';
import { type Extent, NEWLINE } from '../../../../node-agent/log-files/cri-text.js';
import { compileScanner } from '../line-scanner.js';
import type { LogBatch, ReadOptions } from '../log-archive.js';
import { overlaps } from '../select-runs.js';
import { readFrame, readRange } from './segment-file.js';
import type { StoredRun } from './stored-run.js';

/** A frame, or the records of the open file. */
export interface Block extends Extent {
  readonly offset: number;
  /** Returns the text from `skip` bytes on, or undefined if it is damaged or has been deleted. */
  load(skip: number): Buffer | undefined;
}

/** A reader with small batches asks for the same frame many times. */
let lastFrame: { readonly frame: object; readonly text: Buffer | undefined } | undefined;

/** Yields the blocks that end after `from`, oldest first. */
export function* blocksOf(stored: StoredRun, from = 0): Generator<Block> {
  for (const { file, frames } of stored.segments) {
    if (frames.at(-1)!.offset + frames.at(-1)!.bytes <= from) continue;
    for (const frame of frames) {
      if (frame.offset + frame.bytes <= from) continue;
      const load = (skip: number) => {
        if (lastFrame?.frame !== frame) lastFrame = { frame, text: readFrame(file, frame) };
        return lastFrame.text?.subarray(skip);
      };
      yield { ...frame, load };
    }
  }
  const { open, sealedOffset: offset, openFile } = stored;
  if (!open || offset + open.bytes <= from) return;
  const load = (skip: number) => {
    if (stored.sealedOffset === offset) return readRange(openFile, skip, open.bytes - skip);
    const [sealed] = blocksOf(stored, offset); // A search has paused, and the records have been compressed since.
    return sealed?.offset === offset ? sealed.load(0)?.subarray(skip, open.bytes) : undefined;
  };
  yield { ...open, offset, load };
}

export const damageOf = ({ offset, since, until, lines }: Block): LogGap => ({
  offset,
  reason: 'damaged',
  since,
  until,
  lines,
});

export function readRun(stored: StoredRun, from: number, { bytesMax, filter }: ReadOptions = {}): LogBatch {
  const batch = (next: number, records: LogBatch['records'], more: readonly LogGap[] = []): LogBatch => {
    const { dropped, gaps } = stored.metadata;
    const between = gaps.filter(({ offset }) => offset >= from && offset < next);
    const all = [...(dropped && from < dropped.offset ? [dropped] : []), ...between, ...more];
    return { records, gaps: filter ? all.filter((gap) => overlaps(gap, filter)) : all, next };
  };
  for (const block of blocksOf(stored, from)) {
    if (filter && !overlaps(block, filter)) continue;
    const start = Math.max(from, block.offset);
    const rest = block.load(start - block.offset);
    if (!rest) return batch(block.offset + block.bytes, [], [damageOf(block)]);
    const isCut = bytesMax !== undefined && rest.length > bytesMax;
    const text = isCut
      ? rest.subarray(0, rest.lastIndexOf(NEWLINE, bytesMax - 1) + 1 || rest.indexOf(NEWLINE) + 1)
      : rest;
    return batch(start + text.length, compileScanner(filter)(text, start));
  }
  return batch(Math.max(from, stored.describe().endOffset), []);
}
